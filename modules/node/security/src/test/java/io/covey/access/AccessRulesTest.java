package io.covey.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Where rules come from, and what happens when they change. */
class AccessRulesTest {
    private static final ClientIdentity ANN = new ClientIdentity("c", "ann", "10.0.0.1", Map.of());

    @TempDir
    Path directory;

    private Path file = Path.of("");
    private final List<String> refusals = new ArrayList<>();
    private final AclHistory recorded = AclHistory.inMemory();
    private final List<Runnable> checks = new ArrayList<>();
    private final List<Runnable> duringNextRead = new ArrayList<>();

    @BeforeEach
    void nameFile() {
        file = directory.resolve("acl");
    }

    private static Configuration configuration(String... assignments) {
        return ConfigurationLoader.load(null, Map.of(), List.of(assignments));
    }

    private AccessControl open(String... assignments) {
        return AccessRules.open(
                configuration(assignments),
                (client, action, topic, rule) -> refusals.add(action + " " + topic + " by " + rule));
    }

    /** As the log-in does every second. */
    private static void lookTwice(AccessControl rules) {
        rules.refresh();
        rules.refresh();
    }

    @Test
    void clientEventsCanBeHiddenWithoutAnAcl() {
        assertThat(permissions(open(), ANN).mayReceive("$events/client_connected"))
                .isTrue();

        AccessControl rules = open("access.open-events=false");
        Permissions ann = permissions(rules, ANN);

        assertThat(ann.maySubscribe("$events/#", QoS.AT_MOST_ONCE, false)).isFalse();
        assertThat(refusals).containsExactly("subscribe $events/# by " + WithoutRules.EVENTS_HIDDEN);
        assertThat(ann.maySubscribe("$SYS/#", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThat(ann.mayReceive("$SYS/brokers/n1/clients/c/connected")).isFalse();
        assertThat(List.of("$SYS/broker/uptime", "$aws/things/a", "a")).allMatch(ann::mayReceive);
        assertThat(rules.test(ANN, false, "$share/g/$events/#", QoS.AT_MOST_ONCE, false)
                        .allowed())
                .isFalse();
    }

    @Test
    void changedRulesHoldForClientsThatAreConnected() {
        AccessControl rules = open("access.rules=allow publish a");
        Permissions ann = permissions(rules, ANN);
        assertThat(ann.mayPublish("a", QoS.AT_MOST_ONCE, false)).isTrue();

        rules.change(configuration("access.rules=allow publish b"));

        assertThat(ann.mayPublish("a", QoS.AT_MOST_ONCE, false)).isFalse();
        assertThat(ann.mayPublish("b", QoS.AT_MOST_ONCE, false)).isTrue();
        assertThatThrownBy(() -> rules.change(configuration("access.rules=permit a")))
                .isInstanceOf(ConfigurationException.class);
        assertThat(ann.mayPublish("b", QoS.AT_MOST_ONCE, false)).isTrue();
    }

    /** A new record in the history makes the node check its connected clients immediately. */
    @ParameterizedTest
    @ValueSource(strings = {"access.rules=allow all b", "access.http.url=http://127.0.0.1:1/"})
    void addingTheFirstRulesDisconnectsNobody(String assignment) {
        AccessControl rules = openWithChecks(configuration());
        checks.add(() -> assertThat(rules.refusal(ANN, "tcp", "")).isNull());

        rules.change(configuration(assignment));
        rules.prepareSources(configuration(assignment)).apply();

        assertThat(recorded.hasHadRules(AclHistory.ALL_CLIENTS)).isTrue();
        rules.prepareSources(configuration()).apply(); // closes the service
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replacingTheRulesWithAServiceLeavesNoGap(boolean allowsWithoutRules) {
        AccessControl rules = open("access.rules=allow all b");
        Permissions ann = permissions(rules, ANN);
        Configuration next = configuration(
                "access.http.url=http://127.0.0.1:1/", "access.allow-without-rules=" + allowsWithoutRules);

        rules.change(next);

        assertThat(rules.refusal(ANN, "tcp", "")).isNull();
        assertThat(rights(ann, "a")).containsOnly(false);

        rules.prepareSources(next).apply();

        assertThat(rights(ann, "b")).containsOnly(false);
        rules.prepareSources(configuration()).apply(); // closes the service
    }

    @Test
    void replacingAnOverrideWithAnEmptyListLeavesNobodyUnrestricted() {
        AccessControl rules = openWithChecks(configuration().withOverrides(Map.of("access.rules", "allow all b")));
        Permissions ann = permissions(rules, ANN);
        checks.add(() -> assertThat(rights(ann, "a")).containsOnly(false));

        rules.change(configuration("access.rules="));

        assertThat(recorded.hasHadRules(AclHistory.ALL_CLIENTS)).isTrue();
        assertThat(rights(ann, "a")).containsOnly(false);
    }

    @Test
    void anEmptyListThatAllowsClientsWithoutRulesDisconnectsNobody() {
        AccessControl rules = openWithChecks(configuration());
        checks.add(() -> assertThat(rules.refusal(ANN, "tcp", "")).isNull());

        rules.change(configuration("access.rules=", "access.allow-without-rules=true"));

        assertThat(recorded.hasHadRules(AclHistory.ALL_CLIENTS)).isTrue();
    }

    @Test
    void rulesThatReturnDuringACheckApplyToIt() {
        AccessControl rules = openWithChecks(configuration("access.rules=allow all b"));
        Permissions ann = permissions(rules, ANN);
        rules.change(configuration());
        duringNextRead.add(() -> rules.change(configuration("access.rules=allow all c")));

        assertThat(publishes(ann, "a")).isFalse();
        assertThat(duringNextRead).isEmpty();
    }

    /** Opens rules whose history runs {@link #checks} before and after each record. */
    private AccessControl openWithChecks(Configuration configuration) {
        return AccessRules.open(configuration, DenialListener.NONE, new AclHistory() {
            @Override
            public boolean hasHadRules(String scope) {
                if (!duringNextRead.isEmpty()) {
                    duringNextRead.removeFirst().run();
                }
                return recorded.hasHadRules(scope);
            }

            @Override
            public void recordRules(String scope) {
                checks.forEach(Runnable::run);
                recorded.recordRules(scope);
                checks.forEach(Runnable::run);
            }
        });
    }

    @Test
    void theFirstRuleAndTheRemovalOfTheLastApplyToConnectedClients() {
        AccessControl rules = open();
        Permissions ann = permissions(rules, ANN);
        assertThat(rights(ann, "a")).containsOnly(true);

        rules.change(configuration("access.rules=allow all b"));

        assertThat(rights(ann, "a")).containsOnly(false);
        assertThat(rights(ann, "b")).containsOnly(true);

        rules.change(configuration());

        assertThat(rights(ann, "a")).containsOnly(false);
        assertThat(rules.refusesWithoutRules()).isTrue();

        rules.change(configuration("access.allow-without-rules=true"));

        assertThat(rights(ann, "a")).containsOnly(true);
    }

    @Test
    void anEmptyFileSetAtRunTimeDeniesEverything() throws IOException {
        AccessControl rules = open();
        Permissions ann = permissions(rules, ANN);

        rules.change(configuration("access.file=" + Files.writeString(file, "")));

        assertThat(rights(ann, "a")).containsOnly(false);
    }

    private static List<Boolean> rights(Permissions permissions, String topic) {
        return List.of(
                publishes(permissions, topic),
                permissions.maySubscribe(topic, QoS.AT_MOST_ONCE, false),
                permissions.mayReceive(topic),
                permissions.whyNotSubscribe(topic) == null,
                permissions.whyNotReceive(topic) == null);
    }

    private static Permissions permissions(AccessControl rules, ClientIdentity client) {
        @Nullable Permissions[] found = {null};
        rules.permit(client, permissions -> found[0] = permissions);
        return Objects.requireNonNull(found[0]);
    }

    private static boolean publishes(Permissions permissions, String topic) {
        return permissions.mayPublish(topic, QoS.AT_LEAST_ONCE, false);
    }

    @Test
    void rulesOfTheConfigurationComeBeforeThoseOfTheFile() throws IOException {
        Files.writeString(file, "user ann\ntopic readwrite a/#\n");

        Permissions ann =
                permissions(open("access.file=" + file, "access.rules=deny publish a/b; allow publish b"), ANN);

        assertThat(List.of("a/b", "c")).noneMatch(topic -> publishes(ann, topic));
        assertThat(List.of("a/c", "b")).allMatch(topic -> publishes(ann, topic));
        assertThat(refusals)
                .containsExactly("publish a/b by rule 1 of access.rules (--set): deny publish a/b", "publish c by ");
    }

    @Test
    void aFileMayHaveRulesInCoveysForm() throws IOException {
        Files.writeString(file, "# our rules\n\nallow user ann publish a/#\ndeny all\n");

        Permissions ann = permissions(open("access.file=" + file), ANN);

        assertThat(publishes(ann, "a/b")).isTrue();
        assertThat(publishes(ann, "b")).isFalse();
        assertThat(refusals).containsExactly("publish b by " + file + " line 4: deny all");
    }

    /** The two forms do not go together: their order means different things. */
    @Test
    void aMistakeAtTheStartStopsIt() throws IOException {
        Files.writeString(file, "allow user ann publish a/#\nuser ann\n");

        assertThatThrownBy(() -> open("access.file=" + file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("access.file: '" + file + "' (from --set) cannot be used: " + file
                        + " line 2: not an ACL rule; expected allow or deny");
        assertThatThrownBy(() -> open("access.file=" + directory.resolve("none")))
                .hasMessageEndingWith(
                        "cannot be used: cannot read the ACL file " + directory.resolve("none") + ": no such file");
        assertThatThrownBy(() -> open("access.rules=allow publish a; permit b"))
                .hasMessageStartingWith("rule 2 of access.rules (--set): 'permit b' is not allowed");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, ''", "UTF-8, \uFEFF"})
    void filesWorkAsEditorsSaveThem(String charset, String mark) throws IOException {
        String text = mark + "user Jürgen\r\ntopic readwrite räume/#\r\n";
        Files.write(file, text.getBytes(Charset.forName(charset)));

        Permissions permissions =
                permissions(open("access.file=" + file), new ClientIdentity("c", "Jürgen", "10.0.0.1", Map.of()));

        assertThat(publishes(permissions, "räume/1")).isTrue();
    }

    /** A connected client need not do anything for it. */
    @Test
    void aChangedFileIsInForceForClientsThatAreThere() throws IOException {
        Files.writeString(file, "user ann\ntopic readwrite a\n");
        AccessControl rules = open("access.file=" + file);
        Permissions ann = permissions(rules, ANN);
        assertThat(publishes(ann, "a") && ann.mayReceive("a")).isTrue();

        replace("user ann\ntopic readwrite bb\n");
        rules.refresh();
        assertThat(publishes(ann, "a")).as("the file may still be written").isTrue();
        rules.refresh();

        assertThat(publishes(ann, "a") || ann.mayReceive("a")).isFalse();
        assertThat(publishes(ann, "bb") && ann.mayReceive("bb")).isTrue();
    }

    private void replace(String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        Files.move(next, file, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void aMistakeInAChangedFileKeepsTheOldRules() throws IOException {
        Files.writeString(file, "user ann\ntopic readwrite a\n");
        AccessControl rules = open("access.file=" + file);
        Permissions ann = permissions(rules, ANN);

        replace("user ann\ntopic reedwrite b\n");
        lookTwice(rules);
        assertThat(publishes(ann, "a")).isTrue();
        Files.delete(file);
        lookTwice(rules);
        assertThat(publishes(ann, "a")).isTrue();
        replace("user ann\ntopic readwrite b\n");
        lookTwice(rules);

        assertThat(publishes(ann, "a")).isFalse();
    }

    /** Kubernetes mounts a ConfigMap as a link to a directory, which it replaces. */
    @Test
    void aLinkThatLeadsElsewhereIsAChange() throws IOException {
        Path old = Files.createDirectory(directory.resolve("..1"));
        Path now = Files.createDirectory(directory.resolve("..2"));
        Files.writeString(old.resolve("acl"), "user ann\ntopic readwrite a\n");
        Files.writeString(now.resolve("acl"), "user ann\ntopic readwrite b\n");
        Path data = Files.createSymbolicLink(directory.resolve("..data"), old);
        Files.createSymbolicLink(file, Path.of("..data", "acl"));
        AccessControl rules = open("access.file=" + file);

        Files.move(
                Files.createSymbolicLink(directory.resolve("..tmp"), now), data, StandardCopyOption.REPLACE_EXISTING);
        lookTwice(rules);

        assertThat(publishes(permissions(rules, ANN), "b")).isTrue();
    }

    @Test
    void hundredThousandUsersAreReadInTime() throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (int i = 0; i < 100_000; i++) {
            text.writeBytes(
                    ("user u" + i + "\ntopic readwrite devices/" + i + "/#\n").getBytes(StandardCharsets.UTF_8));
        }
        Files.write(file, text.toByteArray());

        AccessControl rules = open("access.file=" + file);

        Permissions one = permissions(rules, new ClientIdentity("c", "u77777", "10.0.0.1", Map.of()));
        assertThat(publishes(one, "devices/77777/up")).isTrue();
        assertThat(publishes(one, "devices/7/up")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "hidden",
                "ann:$7$hidden",
                "allowance=hidden",
                "\"hidden",
                "allow all\nhidden",
                "user = ann\npassword = hidden",
                "{\"hidden\": \"hidden\"}",
                "{key \"hidden\"}",
                "{password, \"hidden\"}.",
                "% comment\nhidden hidden"
            })
    void aLineThatIsNoRuleIsNotQuoted(String content) {
        assertThatThrownBy(() -> AccessRules.rulesOf(content.lines().toList(), "secrets"))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith("secrets line " + content.lines().count())
                .hasMessageNotContaining("hidden");
    }
}
