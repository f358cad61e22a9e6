package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import at.favre.lib.crypto.bcrypt.BCrypt;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What an upgrade keeps, changes and refuses, where Helm sees what is installed. */
class UpgradeTest {

    @AfterEach
    void uninstall() {
        FakeCluster.clear();
    }

    private static Manifests install(String values) {
        Manifests installed = Chart.render(values);
        FakeCluster.install(installed);
        return installed;
    }

    private static boolean isPassword(Manifests manifests, String user, String password) {
        String hash = Arrays.stream(manifests.secret("passwords").split("\n"))
                .filter(line -> line.startsWith(user + ":"))
                .map(line -> line.substring(user.length() + 1))
                .findFirst()
                .orElseThrow();
        return BCrypt.verifyer().verify(password.toCharArray(), hash.toCharArray()).verified;
    }

    @Test
    void generatedPasswordIsLongAndItsHashIsInThePasswordFile() {
        Manifests first = Chart.render("{}");

        assertThat(first.secret("password")).matches("[A-Za-z0-9]{24}");
        assertThat(isPassword(first, "covey", first.secret("password"))).isTrue();
        assertThat(Chart.render("{}").secret("password")).isNotEqualTo(first.secret("password"));
    }

    @Test
    void generatedPasswordAndItsHashSurviveAnUpgrade() {
        Manifests first = install("{}");

        Manifests second = Chart.render("commonLabels: {upgraded: again}");

        assertThat(second.secret("password")).isEqualTo(first.secret("password"));
        assertThat(second.secret("passwords")).isEqualTo(first.secret("passwords"));
        assertThat(second.secret("username")).isEqualTo("covey");
    }

    @Test
    void passwordOutlivesTheReleaseIfTheVolumesDo() {
        String policy = "metadata.annotations.helm\\.sh/resource-policy";

        assertThat(Manifests.at(Chart.render("{}").get("Secret", Chart.NAME + "-auth"), policy))
                .isEqualTo("keep");
        assertThat(Manifests.at(
                        Chart.render("persistence: {retention: {whenDeleted: Delete}}")
                                .get("Secret", Chart.NAME + "-auth"),
                        policy))
                .isNull();
    }

    @Test
    void newPasswordOfTheOperatorReplacesTheOldOne() {
        install("{}");

        Manifests second = Chart.render("auth: {password: \"new: pass\\\"word\"}");

        assertThat(second.secret("password")).isEqualTo("new: pass\"word");
        assertThat(isPassword(second, "covey", "new: pass\"word")).isTrue();
    }

    @Test
    void passwordsOfTheOperatorKeepTheirHashWhileTheyAreTheSame() {
        Manifests first = install("auth: {username: ann, password: secret}");

        assertThat(Chart.render("auth: {username: ann, password: secret}").secret("passwords"))
                .isEqualTo(first.secret("passwords"));
        assertThat(isPassword(Chart.render("auth: {username: bob}"), "bob", "secret"))
                .as("another name keeps the password")
                .isTrue();
    }

    @Test
    void usersComeAndGoBesideTheGeneratedOne() {
        String hash = "$2y$10$abcdefghijklmnopqrstuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuuu";
        Manifests first = install("auth: {users: {meter: \"" + hash + "\"}}");

        assertThat(first.secret("passwords")).endsWith("\nmeter:" + hash + "\n");
        assertThat(Chart.render("{}").secret("passwords"))
                .isEqualTo(first.secret("passwords").replace("meter:" + hash + "\n", ""));
    }

    @Test
    void changedUsersDoNotRestartNodesButChangedConfigurationDoes() {
        Object before = checksum(Chart.render("{}"));

        assertThat(checksum(Chart.render("auth: {password: other}"))).isEqualTo(before);
        assertThat(checksum(Chart.render("commonLabels: {a: b}"))).isEqualTo(before);
        assertThat(checksum(Chart.render("config: {node: {event-loops: 2}}"))).isNotEqualTo(before);
    }

    private static Object checksum(Manifests manifests) {
        return Manifests.at(manifests.pod(), "metadata.annotations.checksum/config");
    }

    private static String clusterSecret(Manifests manifests) {
        return String.valueOf(Manifests.at(manifests.get("Secret", Chart.NAME + "-cluster"), "data.secret"));
    }

    private static String required(Manifests manifests) {
        return Manifests.maps(Manifests.at(manifests.container(), "env")).stream()
                .filter(variable -> "COVEY_CLUSTER__SECRET_REQUIRED".equals(variable.get("name")))
                .map(variable -> String.valueOf(variable.get("value")))
                .findFirst()
                .orElse("none");
    }

    @Test
    void theClustersSecretSurvivesAnUpgrade() {
        Manifests first = install("{}");
        assertThat(required(first)).isEqualTo("true");

        Manifests second = Chart.render("commonLabels: {upgraded: again}");

        assertThat(clusterSecret(second)).isEqualTo(clusterSecret(first)).hasSizeGreaterThan(40);
        assertThat(required(second)).isEqualTo("true");
        assertThat(Manifests.at(second.pod(), "spec")).isEqualTo(Manifests.at(first.pod(), "spec"));
    }

    /** Nodes of a rolling update work with those that do not have the secret yet. */
    @Test
    void nodesWithoutASecretGetItInTwoUpgrades() {
        install("clusterSecret: {enabled: false}");

        Manifests first = Chart.render("{}");
        assertThat(required(first)).isEqualTo("false");

        FakeCluster.install(first);
        assertThat(required(Chart.render("{}")))
                .as("some nodes may not have it yet")
                .isEqualTo("false");

        first.statefulSet().put("status", Map.of("currentRevision", "b", "updateRevision", "b", "readyReplicas", 3));
        FakeCluster.install(first);
        assertThat(required(Chart.render("{}"))).isEqualTo("true");
    }

    @Test
    void anotherSecretWouldPartTheCluster() {
        install("{}");

        assertThat(Chart.refusal("clusterSecret: {existingSecret: other}"))
                .contains("the running nodes use the secret in demo-covey-cluster");
        assertThat(Chart.refusal("clusterSecret: {enabled: false}")).contains("the running nodes require the secret");

        Manifests optional = Chart.render("clusterSecret: {required: false}");
        optional.statefulSet().put("status", Map.of("currentRevision", "b", "updateRevision", "b", "readyReplicas", 3));
        FakeCluster.install(optional);
        assertThat(required(Chart.render("clusterSecret: {enabled: false}"))).isEqualTo("false");
    }

    @Test
    void nodesThatKnowTheFormerSecretTooChangeItOneAfterTheOther() {
        Manifests first = install("{}");

        Manifests changed = Chart.render("clusterSecret: {existingSecret: other, formerSecret: demo-covey-cluster}");

        assertThat(Manifests.maps(Manifests.at(changed.container(), "env")))
                .contains(Map.of(
                        "name", "COVEY_CLUSTER__FORMER_SECRET_FILE", "value", "/etc/covey/cluster-former/secret"));
        assertThat(clusterSecret(changed)).isEqualTo(clusterSecret(first));
    }

    @Test
    void nodesWithAndWithoutTlsWouldNotUnderstandEachOther() {
        install("{}");

        assertThat(Chart.refusal("clusterTls: {existingSecret: node-tls}"))
                .contains("clusterTls.existingSecret: a rolling upgrade cannot enable or disable TLS between nodes");
    }

    @Test
    void nodesLeaveInStepsOfAsManyAsThereAreCopies() {
        install("{replicaCount: 5, replicaWatch: false}");

        assertThat(Chart.refusal("replicaCount: 3"))
                .contains("replicaCount: cannot scale down from 5 nodes to 3 in one step; at most 1,");
        assertThat(Manifests.at(Chart.render("replicaCount: 4").statefulSet(), "spec.replicas"))
                .isEqualTo(4);
        assertThat(Manifests.at(Chart.render("replicaCount: 9").statefulSet(), "spec.replicas"))
                .isEqualTo(9);
    }

    /** The cluster counts its nodes itself, so none is restarted because others come. */
    @Test
    void moreNodesDoNotRestartThoseThatAreThere() {
        Object before = checksum(install("{}"));

        Manifests five = Chart.render("replicaCount: 5");

        assertThat(checksum(five)).isEqualTo(before);
        assertThat(five.configuration()).contains("minimum-members: 2\n");
    }

    @Test
    void nodeAloneDoesNotBecomeAClusterByAnUpgrade() {
        install("replicaCount: 1");

        assertThat(Chart.refusal("replicaCount: 3")).contains("replicaCount: this release is a standalone node");
    }

    @Test
    void whatMustBeEqualOnAllNodesDoesNotChangeWhileTheyRun() {
        install("config: {cluster: {backup-count: 1}}");

        Chart.render("{}"); // the default adopts the running nodes' count
        assertThat(Chart.refusal("config: {cluster: {backup-count: 2}}"))
                .contains("config.cluster.backup-count: the running nodes use 1, and a rolling upgrade cannot");
        assertThat(Chart.refusal("config: {cluster: {lease: 4000}}"))
                .contains("config.cluster.lease: the running nodes use 5000");
        assertThat(Chart.refusal("config: {cluster: {name: other}}"))
                .contains("config.cluster.name: the running nodes use demo-covey");
        Chart.render("config: {cluster: {backup-count: 1, lease: 5000}}");
    }

    @Test
    void leasesAreComparedAsDurations() {
        install("config: {cluster: {lease: 4.5s}}");

        Chart.render("config: {cluster: {lease: 4500}}");
        Chart.render("config: {cluster: {lease: 4500ms}}");
        assertThat(Chart.refusal("config: {cluster: {lease: 5s}}"))
                .contains("the running nodes use 4500, and a rolling upgrade cannot change it to 5000");
    }

    @Test
    void stoppedNodesMayBeChangedAsOneLikes() {
        Manifests installed = Chart.render("{}");
        Manifests.map(installed.statefulSet().get("spec")).put("replicas", 0);
        FakeCluster.install(installed);

        assertThat(Chart.render("config: {cluster: {backup-count: 2}}").configuration())
                .contains("backup-count: 2");
    }
}
