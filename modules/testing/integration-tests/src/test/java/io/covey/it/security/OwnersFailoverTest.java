package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.Packet;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The owners of client ids and groups, and the topics that subscriptions were never allowed, survive a failover. */
@Tag("faults")
@Timeout(300)
class OwnersFailoverTest {
    private static final int NOT_AUTHORIZED = 0x87;
    private static final int VICTIM = 2;

    /** Enough of each kind that the victim owns some. */
    private static final int COUNT = 8;

    private ClusterProcesses nodes;

    private static ConnectBytes as(String user, String clientId) {
        return new ConnectBytes(Mqtt.V5, clientId).userName(Bytes.utf8(user)).password(Bytes.utf8("secret"));
    }

    private String covey(int status, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--set", "management.port=" + nodes.node(0).managementPort()));
        all.addAll(List.of("--set", "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(status, "", all);
    }

    private static String group(int number) {
        return "$share/g" + number + "/jobs";
    }

    @Test
    void nothingPassesToAnotherUser() throws Exception {
        String rules = "allow user shop publish #; allow subscribe jobs";
        try (ClusterProcesses started =
                        ClusterProcesses.start(3, List.of("auth.allow-anonymous=false", "access.rules=" + rules));
                Probe stays = started.probe(1, Mqtt.V5);
                Probe doomed = started.probe(VICTIM, Mqtt.V5)) {
            nodes = started;
            nodes.awaitCopied();
            for (String user : List.of("shop", "ann", "bob")) {
                assertThat(nodes.node(0).put("/api/v1/users/" + user, "{\"password\": \"secret\"}"))
                        .doesNotContain("error");
            }
            covey(
                    0,
                    "users",
                    "change",
                    "bob",
                    "--rule",
                    "deny subscribe plant/secret",
                    "--rule",
                    "allow subscribe plant/#");
            covey(0, "roles", "set", "device", "--rule", "allow subscribe commands/%c"); // any rule reserves all ids
            Wire worker = doomed.accepted(as("ann", "worker"));
            for (int i = 0; i < COUNT; i++) {
                doomed.accepted(as("ann", "door" + i));
                doomed.accepted(as("bob", "reader" + i).persistent()).subscribe("plant/#", 1);
                worker.subscribe(group(i), 1);
            }
            Wire shop =
                    stays.accepted(as("shop", "shop")).publish("jobs", "job", 1).publish("plant/secret", "1", 1);

            nodes.node(VICTIM).kill();
            Waiting.untilDone("the jobs are dead letters", () -> {
                String letters = covey(0, "dead-letters");
                for (int i = 0; i < COUNT; i++) {
                    assertThat(letters).contains(group(i));
                }
            });

            checkClientIds(stays);
            checkGroups(stays);
            checkScopes(stays, shop);
        }
    }

    private void checkClientIds(Probe probe) throws IOException, InterruptedException {
        for (int i = 0; i < COUNT; i++) {
            String id = "door" + i;
            Waiting.until(id + " is offline", () -> nodes.node(0).isAway(id));
            probe.send(as("bob", id)).connectRefused(NOT_AUTHORIZED);
        }
        assertThat(covey(0, "client", "door0")).containsPattern("owner +ann");
        probe.accepted(as("ann", "door0"));
        covey(0, "client", "door1", "--owner", "bob");
        probe.send(as("ann", "door1")).connectRefused(NOT_AUTHORIZED);
        probe.accepted(as("bob", "door1"));

        assertThat(covey(2, "sessions", "new", "--create", "--subscribe", "commands/new"))
                .contains("--first-user");
        covey(0, "sessions", "new", "--create", "--subscribe", "commands/new", "--first-user");
    }

    private void checkGroups(Probe probe) throws IOException {
        Wire reader = probe.accepted(as("bob", "spy"));
        for (int i = 0; i < COUNT; i++) {
            assertThat(reader.subscribeFor(group(i), 1)).isEqualTo(NOT_AUTHORIZED);
        }
        assertThat(covey(0, "groups", group(0))).contains("ann");
        Wire worker = probe.accepted(as("ann", "worker")).subscribe(group(0), 1);
        covey(0, "dead-letters", "backlogs." + group(0), "--replay");
        worker.receive("jobs", "job");

        assertThat(covey(0, "groups", group(1), "--owner", "bob")).contains("bob");
        assertThat(worker.subscribeFor(group(1), 1)).isEqualTo(NOT_AUTHORIZED);
        reader.subscribe(group(1), 1);
        covey(0, "dead-letters", "backlogs." + group(1), "--replay");
        reader.receive("jobs", "job");
    }

    private void checkScopes(Probe probe, Wire shop) throws IOException, InterruptedException {
        shop.publish("plant/secret", "2", 1);
        assertThat(covey(0, "users", "change", "bob", "--rule", "allow subscribe plant/#"))
                .doesNotContain("withheld");
        Waiting.untilDone(
                "the grant has reached the sessions",
                () -> assertThat(nodes.node(0).log() + nodes.node(1).log())
                        .contains("now queue the topics that the ACL has granted"));
        shop.publish("plant/secret", "3", 1);
        List<Wire> readers = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            readers.add(probe.accepted(as("bob", "reader" + i).persistent(), true));
            readers.getLast().receive("plant/secret", "3");
            readers.getLast().quiet();
        }

        readers.removeLast().disconnect();
        covey(0, "users", "change", "bob", "--rule", "allow subscribe plant/open");
        shop.publish("plant/secret", "4", 1);
        Waiting.until("the messages are withheld", () -> withheld() == readers.size());
        assertThat(covey(0, "users", "change", "bob", "--rule", "allow subscribe plant/#", "--dry-run"))
                .contains("up to 7 withheld messages of 7 sessions", "1 offline session, such as reader7");
        assertThat(covey(2, "users", "change", "bob", "--rule", "allow subscribe plant/#", "--discard-withheld"))
                .contains("was not made", "covey recall")
                .doesNotContain("discarded");
        covey(0, "recall", "--filter", "plant/secret", "--client", "reader7");
        assertThat(covey(0, "users", "change", "bob", "--rule", "allow subscribe plant/#", "--discard-withheld"))
                .contains("discarded the withheld messages of 7 sessions");
        shop.publish("plant/secret", "5", 1);
        readers.add(probe.accepted(as("bob", "reader7").persistent(), true));
        for (Wire reader : readers) {
            assertThat(reader.next(Packet.PUBLISH).text()).isEqualTo("5");
        }
    }

    private double withheld() {
        return NodeMetrics.of(nodes.node(0)).sum("mqtt_withheld_messages")
                + NodeMetrics.of(nodes.node(1)).sum("mqtt_withheld_messages");
    }
}
