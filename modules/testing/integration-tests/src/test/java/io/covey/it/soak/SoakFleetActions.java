package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.RoamingClient;
import io.covey.it.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Reconnect storms and rebalances in a soak run. The ledger checks the other clients meanwhile. */
@NullMarked
final class SoakFleetActions {
    private static final int STORM_DEVICES = 2_000;
    private static final int REBALANCED_DEVICES = 150;

    private SoakFleetActions() {}

    /** Connects many devices to one node concurrently, and then breaks all their connections. */
    static void storm(SoakSite site) throws IOException {
        int node = site.drawNode();
        List<Wire> opened = new ArrayList<>();
        try {
            for (int admitted = 0; admitted < STORM_DEVICES; ) {
                int first = opened.size();
                for (int i = admitted; i < STORM_DEVICES; i++) {
                    opened.add(connect(site, node, "storm-" + opened.size()));
                }
                int added = countAdmitted(opened.subList(first, opened.size()));
                assertThat(added).as("devices admitted in one attempt").isPositive();
                admitted += added;
            }
            site.log("  attempts=" + opened.size());
        } finally {
            for (Wire device : opened) {
                device.close();
            }
        }
    }

    private static Wire connect(SoakSite site, int node, String clientId) throws IOException {
        return site.cluster
                .processes()
                .wire(node, Mqtt.V5, clientId)
                .send(new ConnectBytes(Mqtt.V5, clientId)
                        .keepAlive(0)
                        .will("storm/" + clientId, "offline", 1, false)
                        .userName(Bytes.utf8(SoakClients.USER.user()))
                        .password(Bytes.utf8(SoakClients.USER.password()))
                        .bytes());
    }

    private static int countAdmitted(List<Wire> devices) throws IOException {
        int admitted = 0;
        for (Wire device : devices) {
            Packet connAck = device.nextOrEnd(); // a busy node closes the connection
            if (connAck != null) {
                assertThat(connAck.code()).as("CONNACK in a storm").isZero();
                admitted++;
            }
        }
        return admitted;
    }

    /** Adds devices to one node, and rebalances the cluster, which also moves the workload's clients. */
    static void rebalance(SoakSite site) throws IOException, InterruptedException {
        int crowded = site.drawNode();
        NodeProcess node = site.cluster.node(crowded);
        List<IdleDevice> devices = new ArrayList<>();
        try {
            for (int i = 0; i < REBALANCED_DEVICES; i++) {
                IdleDevice device = new IdleDevice(
                        "rebalanced-" + i, site.cluster.processes().portsFrom(crowded));
                devices.add(device);
                device.enterBy(SoakClients.USER);
                device.begin();
            }
            assertThat(node.post("/api/v1/rebalance", "{}")).contains("\"running\"");
            site.tasks.await(
                    "the rebalance has finished",
                    () -> !node.get("/api/v1/rebalance").contains("\"running\""));
            assertThat(node.get("/api/v1/rebalance")).containsPattern("\"state\" *: *\"balanced\"");
            devices.forEach(device -> device.faults().forEach(site.ledger::violation));
        } finally {
            for (IdleDevice device : devices) {
                device.close();
            }
        }
    }

    private static final class IdleDevice extends RoamingClient {
        IdleDevice(String clientId, List<Integer> ports) {
            super(clientId, Mqtt.V5, ports);
        }

        @Override
        public void connected(Wire connection, boolean sessionPresent) {
            hasBegun();
        }

        @Override
        public void received(Wire connection, Packet packet) {
            if (packet.type() == Packet.PUBLISH) {
                fault("received a message without a subscription: " + packet);
            }
        }

        @Override
        public void disconnected() {}
    }
}
