package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.CoveyCommand;
import io.covey.it.Mqtt;
import io.covey.it.Probe;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** At default settings, an ACL mistake destroys no acknowledged message. */
@NullMarked
@Timeout(180)
@BesideOthers
class AclMistakeTest {
    private static final int BACKLOG = 100;

    private static String covey(ClusterProcesses nodes, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--set", "management.port=" + nodes.node(0).managementPort()));
        all.addAll(List.of("--set", "storage.directory=" + nodes.data(0)));
        return CoveyCommand.run(0, "", all);
    }

    private static Wire resume(Probe probe) throws IOException {
        return probe.accepted(probe.connect("billing").persistent(), true);
    }

    @Test
    void theFirstRuleOfAnOpenBrokerWithholdsABacklogUntilItIsReverted() throws Exception {
        try (ClusterProcesses nodes = ClusterProcesses.start(2, List.of());
                Probe probe = nodes.probe(0, Mqtt.V311)) {
            String billing = probe.id("billing");
            probe.accepted(probe.connect("billing").persistent())
                    .subscribe("orders/#", 1)
                    .disconnect();
            Wire shop = probe.client("shop");
            for (int i = 0; i < BACKLOG; i++) {
                shop.publish("orders/1", "before " + i, 1);
            }

            covey(nodes, "acl", "add", "allow subscribe announcements/#");

            shop.publish("orders/1", "during", 1);
            assertThat(covey(nodes, "dead-letters", "denied.$anonymous"))
                    .contains(probe.id("shop"), "the ACL denies the topic");
            Waiting.untilDone(
                    "the verdict has the dead letter",
                    () -> assertThat(nodes.node(0).get("/api/v1/nodes")).contains("1 dead letters wait in denied.*"));
            Wire denied = resume(probe);
            Waiting.untilDone(
                    "the backlog is withheld",
                    () -> assertThat(nodes.node(0).get("/api/v1/explain?client=" + billing))
                            .contains(BACKLOG + " messages for " + billing + " are withheld"));
            assertThat(covey(nodes, "sessions", "$withheld/*")).contains("$withheld/" + billing);
            assertThat(covey(nodes, "queue", "$withheld/" + billing)).contains("orders/1");
            assertThat(covey(nodes, "client", billing)).contains(BACKLOG + " withheld by the ACL");
            Waiting.untilDone(
                    "the verdict warns",
                    () -> assertThat(nodes.node(0).get("/api/v1/nodes")).contains("messages_withheld"));
            assertThat(nodes.node(0).log()).contains("the ACL denied a delivery, which is withheld");
            denied.quiet().disconnect();

            covey(nodes, "acl", "reset");

            assertThat(covey(nodes, "dead-letters", "denied.*", "--replay")).contains("1 queued for delivery");
            Wire allowed = resume(probe);
            for (int i = 0; i < BACKLOG; i++) {
                allowed.receive("orders/1", "before " + i);
            }
            allowed.receive("orders/1", "during");
            allowed.quiet();
        }
    }
}
