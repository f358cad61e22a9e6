package io.covey.testkit;

import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.testkit.check.History;
import io.covey.testkit.check.SimulatedSocket;
import io.covey.testkit.cluster.SimulatedHosts;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Measures how inter-node traffic grows with the number of nodes. The nodes run the real core without faults. Each
 * device has a persistent session with unique filters, and sends so rarely that nothing can be batched.
 */
public final class ClusterTraffic {
    private static final long SECOND = 1_000_000;
    private static final int DEVICES = 90;
    private static final int FILTERS_EACH = 10;

    /**
     * Large enough that the few publishes which replace a node's periodic message to the same bucket do not skew the
     * result.
     */
    private static final int MESSAGES_EACH = 30;

    private static final int SPREAD_SECONDS = 10;
    private static final int SETTLE_SECONDS = 5;
    private static final int FORMING_SECONDS_MAX = 120;

    private final EventQueue events = new EventQueue(new SplittableRandom(1));
    private final SimulatedNetwork network;
    private final SimulatedHosts hosts;
    private final int nodes;
    private final List<Device> devices = new ArrayList<>();
    private double idle;
    private int done;

    /**
     * Counts of inter-node messages.
     *
     * @param idle per node and second, without clients
     * @param subscription per subscription to a new filter
     * @param publish per QoS 1 message to one device, including both acknowledgements
     */
    record MessageCounts(double idle, double subscription, double publish) {}

    public ClusterTraffic(int nodes, int partitions) {
        this.nodes = nodes;
        Scenario quiet = new Scenario(nodes, 1, 100_000, QueueOverflow.DROP_NEWEST, Set.of(), null);
        network = new SimulatedNetwork(events, nodes, 0, 0);
        hosts = new SimulatedHosts(
                events, network, quiet, Tampering.NONE, new History(events, quiet), line -> {}, partitions);
    }

    /** Prints a table for 3, 10 and 30 nodes. */
    static void printTable(int partitions, PrintStream out) {
        out.printf("messages between nodes, %d partitions%n", partitions);
        out.printf("%8s %22s %22s %22s%n", "nodes", "idle, per node and s", "per subscription", "per publish");
        for (int nodes : new int[] {3, 10, 30}) {
            MessageCounts figures = new ClusterTraffic(nodes, partitions).run();
            out.printf(
                    Locale.ROOT,
                    "%8d %22.1f %22.1f %22.1f%n",
                    nodes,
                    figures.idle,
                    figures.subscription,
                    figures.publish);
        }
    }

    /** Forms the cluster. Returns the number of seconds until all nodes serve clients. */
    int form() {
        hosts.form(nodes);
        for (int seconds = 0; seconds < FORMING_SECONDS_MAX; seconds++) {
            if (hosts.allServe()) {
                return seconds;
            }
            pass(1);
        }
        throw new IllegalStateException(nodes + " nodes are not ready after " + FORMING_SECONDS_MAX + " s");
    }

    MessageCounts run() {
        form();
        idle = messagesOf(SPREAD_SECONDS) / SPREAD_SECONDS;
        double alone = idle / nodes;
        connectDevices();
        idle = messagesOf(SPREAD_SECONDS) / SPREAD_SECONDS; // now including the devices
        return new MessageCounts(alone, each(FILTERS_EACH, Device::subscribe), each(MESSAGES_EACH, Device::publish));
    }

    /** Forms the cluster, and connects the devices. */
    public void connect() {
        form();
        connectDevices();
    }

    private void connectDevices() {
        for (int i = 0; i < DEVICES; i++) {
            devices.add(new Device(i));
        }
        each(1, Device::connect);
    }

    /**
     * Subscribes each device to new filters, and returns the number of subscriptions. The virtual time that passes is
     * the same for any number, including 0.
     */
    public int subscribe(int filtersEach) {
        each(filtersEach, Device::subscribe);
        return done;
    }

    /** Runs an action the given number of times on each device. Returns the inter-node messages per action. */
    private double each(int times, Consumer<Device> action) {
        done = 0;
        long all = (long) times * devices.size();
        for (int i = 0; i < all; i++) {
            Device device = devices.get(i % devices.size());
            events.after(SPREAD_SECONDS * SECOND * i / all, () -> action.accept(device));
        }
        double messages = messagesOf(SPREAD_SECONDS + SETTLE_SECONDS) - idle * (SPREAD_SECONDS + SETTLE_SECONDS);
        if (done != all) {
            throw new IllegalStateException("only " + done + " of " + all + " requests got a response");
        }
        return messages / all;
    }

    private double messagesOf(int seconds) {
        long before = network.messages();
        pass(seconds);
        return network.messages() - before;
    }

    private void pass(int seconds) {
        long until = events.nowMicros() + seconds * SECOND;
        while (events.step(until)) {}
    }

    /** A client that stays connected. */
    private final class Device implements SimulatedSocket.ClientEnd {
        private final int number;
        private int filters;
        private @Nullable SimulatedSocket socket;

        Device(int number) {
            this.number = number;
        }

        void connect() {
            socket = hosts.connect("device" + number, this);
            send(new Connect(
                    ProtocolVersion.V3_1_1, false, false, 0, Properties.EMPTY, "device" + number, null, null, null));
        }

        private void send(ControlPacket packet) {
            SimulatedSocket open = socket;
            if (open == null) {
                throw new IllegalStateException("device" + number + " has no connection");
            }
            open.transmit(packet);
        }

        void subscribe() {
            SubscriptionRequest own =
                    new SubscriptionRequest("device/" + number + "/" + filters++, QoS.AT_LEAST_ONCE, false, false, 0);
            send(new Subscribe(1, Properties.EMPTY, List.of(own)));
        }

        void publish() {
            String topic = "device/" + events.between(0, devices.size() - 1) + "/0";
            byte[] payload = topic.getBytes(StandardCharsets.UTF_8);
            send(new Publish(false, QoS.AT_LEAST_ONCE, false, topic, 2, Properties.EMPTY, payload));
        }

        @Override
        public void arrived(SimulatedSocket from, ControlPacket packet) {
            if (packet instanceof Publish publish) {
                send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            } else if (packet instanceof ConnAck || packet instanceof SubAck || packet instanceof PubAck) {
                done++;
            }
        }

        @Override
        public void closed(SimulatedSocket over) {
            throw new IllegalStateException("device" + number + " was closed");
        }
    }
}
