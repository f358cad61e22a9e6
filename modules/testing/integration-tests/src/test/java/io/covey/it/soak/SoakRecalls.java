package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeProcess;
import io.covey.it.Wire;
import io.covey.it.messaging.FirmwareRollout;
import io.covey.it.messaging.PreparedFleet;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/** Recalls a firmware command from an offline fleet, and kills a node before the devices return. */
@NullMarked
final class SoakRecalls {
    private static final FirmwareRollout ROLLOUT = new FirmwareRollout(new PreparedFleet("recalled-", 2_000), 200);
    private static final String ALL = "/api/v1/sessions?match=recalled-*";

    private SoakRecalls() {}

    static void abortRollout(SoakSite site) throws IOException, InterruptedException {
        if (site.options.distribution != null) {
            site.log("  skipped, because the run has its own distribution");
            return;
        }
        NodeProcess first = site.cluster.node(site.drawNode());
        site.tasks.await("the sessions are prepared", () -> ROLLOUT.prepare(first));
        try (Wire backend = SoakPreparedSessions.connect(site, site.drawNode(), "rollout-backend")) {
            ROLLOUT.publish(backend);
            backend.disconnect();
        }
        site.ledger.purging(ROLLOUT.fleet().size() + ROLLOUT.commanded());
        assertThat(recall(first, true)).isEqualTo(ROLLOUT.fleet().size());
        assertThat(recall(first, false)).isEqualTo(ROLLOUT.commanded());
        SoakNodeActions.kill(site, 1);
        site.cluster.awaitHealthy();
        int node = site.drawNode();
        for (int i = 0; i < ROLLOUT.fleet().size(); i += ROLLOUT.every()) {
            try (Wire device =
                    SoakPreparedSessions.connect(site, node, ROLLOUT.fleet().clientId(i))) {
                ROLLOUT.receiveOthers(i, device);
                device.disconnect();
            }
        }
        site.ledger.purging(2 * (ROLLOUT.fleet().size() - ROLLOUT.commanded())); // the other broadcasts
        site.tasks.await("the sessions are deleted", () -> {
            site.cluster.node(node).delete(ALL);
            return new JsonObject(site.cluster.node(node).get(ALL)).getInteger("selected", -1) == 0;
        });
    }

    private static int recall(NodeProcess node, boolean ofBroadcast) {
        String filter = URLEncoder.encode(ROLLOUT.filter(ofBroadcast), StandardCharsets.UTF_8);
        JsonObject result = new JsonObject(node.post("/api/v1/recall?filter=" + filter, ""));
        assertThat(result.getString("error")).isNull();
        return result.getInteger("recalled");
    }
}
