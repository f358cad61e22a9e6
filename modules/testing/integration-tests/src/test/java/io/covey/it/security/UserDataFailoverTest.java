package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ClusterProcesses;
import io.covey.it.ConnectBytes;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.Probe;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A user's denied messages survive a failover, and a deletion during that failover leaves nothing of another user. */
@NullMarked
@Tag("faults")
@Timeout(300)
class UserDataFailoverTest {
    private static final String RULES = "allow user backend #; allow flats/%u/#";
    private static final int VICTIM = 2;

    /** Enough users that the victim owns the queues of some. */
    private static final int NEIGHBOURS = 8;

    private static ConnectBytes as(Probe probe, String clientId, String user) {
        return probe.connect("")
                .clientIdBytes(Bytes.utf8(clientId))
                .userName(Bytes.utf8(user))
                .password(Bytes.utf8("secret"));
    }

    private static void add(ClusterProcesses nodes, String user) {
        assertThat(nodes.node(0).put("/api/v1/users/" + user, "{\"password\": \"secret\"}"))
                .doesNotContain("error");
    }

    private static String covey(int status, ClusterProcesses nodes, String line) {
        List<String> all = new ArrayList<>(List.of(line.split(" ")));
        all.addAll(List.of("--set", "management.port=" + nodes.node(0).managementPort()));
        all.addAll(List.of("--set", "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(status, "", all);
    }

    @Test
    void deniedMessagesSurviveAndADeletedUsersDataDoesNot() throws Exception {
        try (ClusterProcesses nodes =
                        ClusterProcesses.start(3, List.of("auth.allow-anonymous=false", "access.rules=" + RULES));
                Probe stays = nodes.probe(1, Mqtt.V5);
                Probe doomed = nodes.probe(VICTIM, Mqtt.V311)) {
            nodes.awaitCopied();
            add(nodes, "backend");
            add(nodes, "ann");
            Wire backend = stays.accepted(as(stays, "backend", "backend").persistent())
                    .subscribe("flats/+/unlock", 1)
                    .subscribe("hall/#", 1);
            for (int i = 0; i < NEIGHBOURS; i++) {
                add(nodes, "n" + i);
                doomed.accepted(as(doomed, "n" + i, "n" + i).persistent())
                        .publish("hall/" + i, "light", 2)
                        .publish("$delayed/3600/flats/n" + i + "/unlock", "own", 1);
            }
            stays.accepted(as(stays, "phone", "ann")
                            .persistent()
                            .will("flats/ann/unlock", "delayed will", 1, false, Prop.willDelay(3_600)))
                    .subscribe("flats/ann/mail", 1)
                    .drop();
            Waiting.until("the phone is offline", () -> nodes.node(0).isAway("phone"));
            Wire panel = stays.accepted(as(stays, "panel", "ann").will("flats/ann/unlock", "will", 1, false));
            doomed.accepted(as(doomed, "lock", "ann").persistent())
                    .publish("$delayed/3600/flats/ann/unlock", "later", 1)
                    .publish("hall/ann", "denied", 1);
            backend.publish("flats/ann/mail", "letter", 1);
            assertThat(covey(0, nodes, "users delete ann --dry-run"))
                    .contains("session phone", "1 user, 2 sessions, 1 message, 1 delayed message, 1 dead letter");
            assertThat(covey(1, nodes, "dead-letters denied.* --replay")).contains(NEIGHBOURS + 1 + " failed again");

            nodes.node(VICTIM).kill();
            Waiting.untilDone("the user is deleted", () -> covey(0, nodes, "users delete ann"));

            panel.refused(0x87);
            add(nodes, "ann");
            stays.accepted(as(stays, "phone", "ann").persistent(), false).quiet();
            stays.accepted(as(stays, "lock", "ann").persistent(), false).quiet();
            assertThat(covey(0, nodes, "delayed")).contains("flats/n0/unlock").doesNotContain("flats/ann");

            assertThat(nodes.node(0).patch("/api/v1/configuration", "{\"access.rules\": \"allow #\"}"))
                    .doesNotContain("error");
            assertThat(covey(0, nodes, "dead-letters denied.* --replay")).contains(NEIGHBOURS + " queued for delivery");
            for (int i = 0; i < NEIGHBOURS; i++) {
                backend.receive("hall/" + i, "light");
            }
            backend.quiet();
            assertThat(covey(0, nodes, "dead-letters")).doesNotContain("denied.");
        }
    }
}
