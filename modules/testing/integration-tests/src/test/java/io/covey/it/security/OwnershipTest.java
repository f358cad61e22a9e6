package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hivemq.client.mqtt.mqtt5.exceptions.Mqtt5ConnAckException;
import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.NamedClient;
import io.covey.it.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** With passwords, roles and default settings, no user takes another's messages on either of two nodes. */
@Timeout(180)
@BesideOthers
class OwnershipTest {
    @TempDir
    static Path directory;

    private static ClusterProcesses nodes;

    @BeforeAll
    static void start() throws Exception {
        Path passwords = NamedClient.passwords(
                directory.resolve("passwords"), "ann", "bob", "shop", "worker", "colleague", "panel", "forgotten");
        nodes = ClusterProcesses.start(
                2, List.of("auth.password-file=" + passwords, "mqtt.receipt-topics=lights/hall"));
        assertThat(covey(
                        "roles",
                        "set",
                        "reader",
                        "--rule",
                        "allow subscribe commands/%c, orders/#, jobs, lights/#, $events/delivery_dropped"))
                .contains("clients without a role or rule are now disconnected and refused");
        covey("roles", "set", "billing", "--rule", "allow subscribe orders/#, jobs");
        covey("users", "change", "shop", "--rule", "allow publish #");
        for (String user : List.of("ann", "bob")) {
            covey("users", "change", user, "--role", "reader");
        }
        for (String user : List.of("worker", "colleague")) {
            covey("users", "change", user, "--role", "billing");
        }
    }

    @AfterAll
    static void stop() {
        if (nodes != null) {
            nodes.close();
        }
    }

    private static String covey(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of(
                "--set",
                "management.port=" + nodes.node(0).managementPort(),
                "--set",
                "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(0, "", all);
    }

    private static NamedClient connect(int node, String clientId, String user, boolean persistent) {
        return NamedClient.connect(nodes.node(node).mqttPort(), clientId, user, persistent);
    }

    private static void assertRefused(String clientId, String user, boolean persistent) {
        assertThatThrownBy(() -> connect(1, clientId, user, persistent))
                .isInstanceOfSatisfying(
                        Mqtt5ConnAckException.class,
                        refused -> assertThat(
                                        refused.getMqttMessage().getReasonCode().getCode())
                                .isEqualTo(0x87));
    }

    private static void publish(String... topics) {
        try (NamedClient shop = connect(0, "shop", "shop", false)) {
            for (String topic : topics) {
                assertThat(shop.publish(topic, false)).isTrue();
            }
        }
    }

    @Test
    void aQueueStaysWithItsUserUntilAnOperatorRebindsIt() throws Exception {
        try (NamedClient ann = connect(0, "door", "ann", true)) {
            ann.subscribe("commands/door");
        }
        publish("commands/door");

        assertRefused("door", "bob", true);
        assertRefused("door", "bob", false);
        assertThat(covey("client", "door")).containsPattern("owner +ann");
        assertThat(covey("rejections", "door")).contains("belongs to another user", "--owner USER");

        assertThat(covey("client", "door", "--owner", "bob")).contains("now belongs to bob");
        assertRefused("door", "ann", true);
        try (NamedClient bob = connect(1, "door", "bob", true)) {
            assertThat(bob.topicsUntil("commands/door")).isEmpty();
        }
    }

    @Test
    void aGroupAdmitsItsOwnersRoleButNoOtherReader() throws Exception {
        String group = "$share/billing/orders/#";
        try (NamedClient worker = connect(0, "worker", "worker", true)) {
            assertThat(worker.subscribe(group)).isTrue();
        }
        publish("orders/1", "orders/end");

        try (NamedClient reader = connect(1, "reader", "ann", true);
                NamedClient colleague = connect(1, "colleague", "colleague", false)) {
            assertThat(reader.subscribe(group)).isFalse();
            assertThat(reader.subscribe("$share/own/orders/#")).isTrue();
            assertThat(colleague.subscribe(group)).isTrue();
            assertThat(colleague.topicsUntil("orders/end")).containsExactly("orders/1");
        }
        Waiting.untilDone(
                "the denial is logged",
                () -> assertThat(nodes.node(1).log()).contains("allow user ann subscribe $share/billing/#"));
    }

    @Test
    void aDeclaredGroupNeedsARule() throws Exception {
        assertThat(covey("groups", "declare", "jobs", "--filter", "jobs"))
                .contains("allow user WORKER subscribe $share/jobs/#");
        publish("jobs");
        try (NamedClient reader = connect(1, "early", "bob", false)) {
            assertThat(reader.subscribe("$share/jobs/jobs")).isFalse();
        }

        covey("users", "change", "panel", "--rule", "allow subscribe jobs, $share/jobs/#");
        try (NamedClient worker = connect(1, "resizer", "panel", false)) {
            assertThat(worker.subscribe("$share/jobs/jobs")).isTrue();
            assertThat(worker.topicsUntil("jobs")).isEmpty();
        }
    }

    @Test
    void aUserWithoutARoleIsRefusedWithTheRemedy() {
        assertRefused("forgotten", "forgotten", false);

        assertThat(covey("rejections", "forgotten")).contains("covey users change USER --role ROLE");
        assertThat(covey("users", "--role", "billing"))
                .contains("worker", "colleague")
                .doesNotContain("shop");
    }

    @Test
    void aDelayedMessageIsDroppedIfItsUserHasLostTheTopic() throws Exception {
        covey("users", "change", "panel", "--rule", "allow publish lights/#");
        try (NamedClient lamp = connect(1, "lamp", "bob", false);
                NamedClient ledger = connect(0, "ledger", "bob", false)) {
            ledger.subscribe("$events/delivery_dropped");
            lamp.subscribe("lights/#");
            try (NamedClient panel = connect(0, "panel", "panel", false)) {
                assertThat(panel.publish("$delayed/5/lights/hall", false)).isTrue();
                assertThat(panel.publish("$delayed/5/lights/end", false)).isTrue();
            }
            covey("users", "change", "panel", "--rule", "allow publish lights/end");

            assertThat(lamp.topicsUntil("lights/end")).isEmpty();
            assertThat(ledger.topicsUntil("$events/delivery_dropped")).isEmpty();
        }
    }
}
