package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.it.tenant.GreedyTenant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Misbehaving clients in a soak run. The ledger checks the progress of the other clients meanwhile. */
@NullMarked
final class SoakNeighbours implements AutoCloseable {
    private static final int DEVICES = 100;
    private static final int MESSAGES = 40;
    private static final int FLOOD = 1_000;

    /** With this size, the devices' messages in flight are several times the default delivery budget of a soak node. */
    private static final String IMAGE = "x".repeat(20_000);

    private static final int STALLED_MILLIS = 7_000;

    private final SoakSite site;
    private final int node;
    private final List<Wire> wires = new ArrayList<>();
    private final List<String> clientIds = new ArrayList<>();

    private SoakNeighbours(SoakSite site) {
        this.site = site;
        this.node = site.drawNode();
    }

    static void misbehave(SoakSite site) throws IOException, InterruptedException {
        try (SoakNeighbours neighbours = new SoakNeighbours(site)) {
            Wire source = neighbours.connect("source");
            neighbours.holdMessages(source);
            neighbours.acknowledgeBadly(source);
            neighbours.flood();
            site.tasks.sleep(STALLED_MILLIS);
            neighbours.checkWindow(source);
            neighbours.recover();
        }
    }

    /** Lets a tenant exceed all its quotas. The distribution of an earlier release may have no tenants. */
    static void exceedQuotas(SoakSite site) throws IOException, InterruptedException {
        if (site.options.distribution != null) {
            site.log("  skipped, because the run has its own distribution");
            return;
        }
        try (GreedyTenant tenant = new GreedyTenant(site.cluster.node(site.drawNode()))) {
            tenant.exceedQuotas();
            tenant.use(site.cluster.node(site.drawNode()));
            tenant.recover();
            tenant.delete();
        }
    }

    private Wire connect(String role) throws IOException {
        clientIds.add("neighbour-" + role);
        Wire wire = open(new ConnectBytes(Mqtt.V5, "neighbour-" + role).persistent(), "neighbour-" + role);
        wires.add(wire);
        return wire;
    }

    private Wire open(ConnectBytes connect, String clientId) throws IOException {
        Wire wire = site.cluster
                .processes()
                .wire(node, Mqtt.V5, clientId)
                .send(connect.keepAlive(0)
                        .userName(Bytes.utf8(SoakClients.USER.user()))
                        .password(Bytes.utf8(SoakClients.USER.password()))
                        .bytes());
        assertThat(wire.next(Packet.CONNACK).code())
                .as("CONNACK of %s", clientId)
                .isZero();
        return wire;
    }

    /** Broadcasts to devices that acknowledge nothing. Half of them then vanish, and the others never read. */
    private void holdMessages(Wire source) throws IOException {
        List<Wire> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(connect("device" + i).subscribe("neighbours/image", 1));
        }
        for (int i = 0; i < MESSAGES; i++) {
            source.publish("neighbours/image", IMAGE, 1);
        }
        for (Wire device : devices.subList(0, DEVICES / 2)) {
            device.next(Packet.PUBLISH);
            device.drop();
        }
    }

    /** Skips one acknowledgement and sends the others in reverse order, and must still get every message. */
    private void acknowledgeBadly(Wire source) throws IOException, InterruptedException {
        site.tasks.sleep(STALLED_MILLIS);
        // A sticky group is never spread. A spread waits up to the stall timeout for the unacknowledged messages.
        Wire worker = connect("worker").subscribe("$share/sticky/neighbours/jobs", 1);
        for (int round = 0; round < 3; round++) {
            List<Packet> jobs = new ArrayList<>();
            for (int i = 0; i < MESSAGES; i++) {
                source.publish("neighbours/jobs", "job", 1);
                jobs.add(worker.next(Packet.PUBLISH));
            }
            Collections.reverse(jobs);
            for (Packet job : jobs.subList(0, round == 0 ? MESSAGES - 1 : MESSAGES)) {
                worker.accept(job);
            }
        }
    }

    private void flood() throws IOException {
        Wire flooder = connect("flooder");
        for (int i = 0; i < FLOOD; i++) {
            flooder.send(
                    flooder.make.subscribe(flooder.nextId(), "neighbours/leak/" + i, 1),
                    flooder.make.publish("$delayed/2/neighbours/delayed", "later", 0, 0),
                    flooder.make.publish(1, Bytes.text("neighbours/retained/" + i), 0, Bytes.utf8("state")));
        }
        for (int i = 0; i < FLOOD; i++) {
            flooder.next(Packet.SUBACK);
        }
    }

    private void checkWindow(Wire source) throws IOException {
        Wire healthy = connect("healthy").subscribe("neighbours/window", 1);
        for (int i = 0; i < MESSAGES; i++) {
            source.publish("neighbours/window", "unacknowledged", 1);
        }
        for (int i = 0; i < MESSAGES; i++) {
            assertThat(healthy.next(Packet.PUBLISH).text()).isEqualTo("unacknowledged");
        }
    }

    /** Resumes the sessions, each of which must still have all that it has not acknowledged. */
    private void recover() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        consume("worker", 1);
        consume("healthy", MESSAGES);
        for (int i = 0; i < DEVICES; i++) {
            consume("device" + i, MESSAGES);
        }
    }

    private void consume(String role, int messages) throws IOException {
        String clientId = "neighbour-" + role;
        try (Wire wire = open(new ConnectBytes(Mqtt.V5, clientId).persistent(), clientId)) {
            for (int i = 0; i < messages; i++) {
                wire.accept(wire.next(Packet.PUBLISH));
            }
            wire.subscribe("neighbours/none", 1); // the SUBACK follows the acknowledgements
            wire.disconnect();
        }
    }

    /** Deletes the sessions and the retained messages. */
    @Override
    public void close() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
        for (String clientId : clientIds) {
            try (Wire clean = open(new ConnectBytes(Mqtt.V5, clientId), clientId)) {
                for (int i = 0; clientId.endsWith("flooder") && i < FLOOD; i++) {
                    clean.send(clean.make.publish(1, Bytes.text("neighbours/retained/" + i), 0, new byte[0]));
                }
                clean.disconnect();
            }
        }
    }
}
