package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.it.messaging.PreparedFleet;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Sends commands to devices that have never connected, and kills a node before they do. */
@NullMarked
final class SoakPreparedSessions {
    private static final PreparedFleet FLEET = new PreparedFleet("prepared-", 2_000);
    private static final String ALL = "/api/v1/sessions?match=prepared-*";
    private static final int EVERY = 100;

    private SoakPreparedSessions() {}

    static void commandNewDevices(SoakSite site) throws IOException, InterruptedException {
        if (site.options.distribution != null) {
            site.log("  skipped, because the run has its own distribution");
            return;
        }
        int first = site.drawNode();
        // A node under memory pressure rejects new sessions until it has spilled its backlog.
        site.tasks.await(
                "the sessions are prepared",
                () -> FLEET.importThrough(site.cluster.node(first)).getInteger("skipped", 0) == FLEET.size());
        try (Wire backend = connect(site, site.drawNode(), "prepared-backend")) {
            for (int i = 0; i < FLEET.size(); i += EVERY) {
                backend.publish(FLEET.topic(i), "first", 1).publish(FLEET.topic(i), "second", 1);
            }
            backend.disconnect();
        }
        SoakNodeActions.kill(site, 1);
        site.cluster.awaitHealthy();
        int node = site.drawNode();
        assertThat(FLEET.prepare(site.cluster.node(node)))
                .as("sessions that were lost")
                .isZero();
        for (int i = 0; i < FLEET.size(); i += EVERY) {
            try (Wire device = connect(site, node, FLEET.clientId(i))) {
                device.receive(FLEET.topic(i), "first");
                device.receive(FLEET.topic(i), "second");
                device.disconnect();
            }
        }
        site.tasks.await("the prepared sessions are deleted", () -> {
            site.cluster.node(node).delete(ALL);
            return new JsonObject(site.cluster.node(node).get(ALL)).getInteger("selected", -1) == 0;
        });
    }

    /** Connects with a persistent session, as the user of the workload. */
    static Wire connect(SoakSite site, int node, String clientId) throws IOException {
        Wire wire = site.cluster
                .processes()
                .wire(node, Mqtt.V5, clientId)
                .send(new ConnectBytes(Mqtt.V5, clientId)
                        .persistent()
                        .userName(Bytes.utf8(SoakClients.USER.user()))
                        .password(Bytes.utf8(SoakClients.USER.password()))
                        .bytes());
        assertThat(wire.next(Packet.CONNACK).code())
                .as("CONNACK of %s", clientId)
                .isZero();
        return wire;
    }
}
