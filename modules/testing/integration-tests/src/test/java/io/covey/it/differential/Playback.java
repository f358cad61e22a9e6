package io.covey.it.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.DeliveryBudget;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import io.covey.it.differential.Script.Action;
import io.covey.it.differential.Script.Burst;
import io.covey.it.differential.Script.Ending;
import io.covey.it.differential.Script.Join;
import io.covey.it.differential.Script.Leave;
import io.covey.it.differential.Script.Options;
import io.covey.it.differential.Script.SessionKind;
import io.covey.it.differential.Script.Step;
import io.covey.it.ledger.PublishBooks;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/** Plays one script against one broker, with client ids and topics that no other playback uses. */
@NullMarked
final class Playback implements AutoCloseable {
    private static final int WITNESS = Script.CLIENTS;
    private static final int RESET_BURST = 1_500;

    /** Covey's default for mqtt.max-inflight. */
    private static final int MQTT_3_WINDOW = 128;

    /** An eighth of the default memory limit of a test node. */
    private static final DeliveryBudget BUDGET = new DeliveryBudget(32 << 20, 0);

    private static final AtomicInteger PLAYBACKS = new AtomicInteger();

    private final String prefix = "p" + PLAYBACKS.incrementAndGet();
    private final List<Integer> ports;
    private final List<NodeProcess> nodes;
    private final Duration timeout;
    private final Map<Integer, Online> online = new TreeMap<>();
    private final List<PipeliningClient> opened = new ArrayList<>();
    private final Map<String, Join> subscribed = new HashMap<>();
    private List<PipeliningClient> reading = List.of();
    private PublishBooks books;
    private int published;
    private int lastPacketId;

    private record Online(PipeliningClient client, Options options) {
        boolean isPersistent() {
            return options.session() != SessionKind.TRANSIENT;
        }
    }

    /** @param nodes Covey's nodes, whose metrics must match what was sent; none for Mosquitto */
    Playback(List<Integer> ports, List<NodeProcess> nodes, Duration timeout) {
        this.ports = ports;
        this.nodes = nodes;
        this.timeout = timeout;
        Waiting.atMost(Duration.ofSeconds(Waiting.PATIENCE_SECONDS))
                .alias("the publishes of the previous playback have outcomes")
                .until(() -> PublishBooks.of(nodes).isBalanced());
        books = PublishBooks.of(nodes);
    }

    /** Adds a witness of the wills, and steps that reveal each session's queue and subscriptions and what is retained. */
    static List<Step> withAudit(Script script) {
        List<Step> steps = new ArrayList<>();
        steps.add(witness(List.of(new Join("will", 2)), Ending.STAY));
        steps.addAll(script.steps());
        script.steps().stream()
                .map(Step::client)
                .distinct()
                .forEach(client -> steps.add(
                        new Step(client, Options.of(SessionKind.PERSISTENT), true, List.of(), Ending.STAY, false)));
        List<String> trees = new ArrayList<>(Script.TREES);
        trees.addAll(List.of(Script.LATE_TREE, "will"));
        steps.add(witness(
                trees.stream()
                        .<Action>map(tree -> new Burst(tree, 1, 1, List.of(2), false, 1))
                        .toList(),
                Ending.STAY));
        steps.add(witness(trees.stream().<Action>map(tree -> new Join(tree, 2)).toList(), Ending.STAY));
        steps.add(witness(List.of(), Ending.DISCONNECT));
        return steps;
    }

    private static Step witness(List<Action> actions, Ending ending) {
        return new Step(WITNESS, Options.of(SessionKind.TRANSIENT), false, actions, ending, false);
    }

    /** Plays a step, waits until the clients have at least this many packets, and returns all that they received. */
    Observation play(Step step, int expectedPackets) throws IOException {
        Online previous = online.get(step.client());
        if (nodes.isEmpty()
                && previous != null
                && step.takesOver()
                && previous.options.session() != SessionKind.TRANSIENT) {
            // Mosquitto 2.0 omits the will when a persistent session is taken over, so it gets a close first.
            leave(step.client(), previous.client, Ending.HALF_CLOSE);
        }
        PipeliningClient client = previous == null || step.takesOver() ? connect(step) : previous.client;
        reading = step.slowReaders() ? List.of(client) : clients();
        if (!step.ending().awaitsResponses()) {
            client.stopAcknowledging(); // its session then keeps the same messages, however many it still receives
        }
        if (step.options().awaitsConnAck() && (previous == null || step.takesOver())) {
            await("CONNACK", () -> !client.received.isEmpty());
        }
        step.actions().forEach(action -> perform(step.client(), client, action));
        if (step.ending().awaitsResponses()) {
            publish(client, "unheard", 1, 1, false); // acknowledged after all earlier publishes are complete
            await("the responses", client::isIdle);
        } else {
            leave(step.client(), client, step.ending());
        }
        if (previous != null && step.takesOver()) {
            reading = List.of(previous.client);
            await("the close of the previous connection", previous.client::isClosedByServer);
        }
        return observe(expectedPackets);
    }

    /** Resets a client's connection within a burst. Like {@link #play}, it returns what the clients received. */
    Observation reset(int number) throws IOException {
        Online leaving = Objects.requireNonNull(online.remove(number));
        PipeliningClient client = leaving.client;
        // Mosquitto gets no burst, because nothing shows when it has read it.
        for (int i = 0; i < RESET_BURST && !nodes.isEmpty(); i++) {
            client.publish(prefix + "/unheard/" + i, "", 0, true);
        }
        client.poll();
        client.reset();
        reading = clients();
        awaitOffline(number);
        PublishBooks after = PublishBooks.of(nodes);
        if (!nodes.isEmpty()) {
            assertThat(after.arrived())
                    .as("publishes after a reset")
                    .isBetween(books.arrived(), books.arrived() + RESET_BURST);
        }
        books = books.plusAccepted(after.arrived() - books.arrived());
        return observe(leaving.options.willQos() < 0 ? 0 : 1);
    }

    private PipeliningClient connect(Step step) throws IOException {
        Options options = step.options();
        Properties.Builder properties = Properties.builder();
        if (options.version().isV5()) {
            properties.add(Property.RECEIVE_MAXIMUM, options.receiveMaximum());
            properties.add(Property.SESSION_EXPIRY_INTERVAL, options.session() == SessionKind.TRANSIENT ? 0 : 3_600);
        }
        // Each will has its own topic, and every other one is retained.
        Connect.Will will = options.willQos() < 0
                ? null
                : new Connect.Will(
                        prefix + "/will/" + opened.size(),
                        "gone".getBytes(UTF_8),
                        QoS.of(options.willQos()),
                        opened.size() % 2 == 0,
                        Properties.EMPTY);
        PipeliningClient client = new PipeliningClient(
                ports.get(options.node() % ports.size()),
                new Connect(
                        options.version(),
                        false,
                        options.session() != SessionKind.PERSISTENT,
                        600,
                        properties.build(),
                        clientId(step.client()),
                        will,
                        null,
                        null),
                () -> ++lastPacketId);
        opened.add(client);
        online.put(step.client(), new Online(client, options));
        return client;
    }

    private String clientId(int number) {
        return prefix + "c" + number;
    }

    private String filter(String tree) {
        return prefix + "/" + tree + (tree.equals("a") ? "/+" : "/#");
    }

    private void perform(int number, PipeliningClient client, Action action) {
        if (action instanceof Burst burst) {
            for (int i = 0; i < burst.count(); i++) {
                int qos = burst.qos().get(i / burst.topics() % burst.qos().size());
                publish(client, burst.tree() + "/" + i % burst.topics(), burst.bytes(), qos, burst.retain());
            }
        } else if (action instanceof Join asked) {
            Join join = client.version.isV5() ? asked : new Join(asked.tree(), asked.qos());
            Join before = subscribed.put(number + join.tree(), join);
            if (before != null
                    && (before.noLocal() != join.noLocal() || before.retainAsPublished() != join.retainAsPublished())) {
                perform(number, client, new Leave(join.tree())); // Mosquitto 2.0 would keep the previous options
            }
            client.request(new Subscribe(
                    client.nextPacketId(),
                    Properties.EMPTY,
                    List.of(new SubscriptionRequest(
                            filter(join.tree()),
                            QoS.of(join.qos()),
                            join.noLocal(),
                            join.retainAsPublished(),
                            join.retainHandling()))));
        } else if (action instanceof Leave leave) {
            client.request(new Unsubscribe(client.nextPacketId(), Properties.EMPTY, List.of(filter(leave.tree()))));
        }
    }

    private void publish(PipeliningClient client, String topic, int bytes, int qos, boolean retain) {
        published++;
        books = books.plusAccepted(1);
        client.publish(prefix + "/" + topic, bytes == 0 ? "" : published + " ".repeat(bytes - 1), qos, retain);
    }

    private void leave(int number, PipeliningClient client, Ending ending) throws IOException {
        if (ending == Ending.DISCONNECT || ending == Ending.DISCONNECT_AND_CLOSE) {
            client.send(new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
        } else {
            client.send(new PingReq()); // a client that closes after only CONNECT has given up, and may get no session
        }
        await("the server to read", client::isFlushed);
        if (ending == Ending.HALF_CLOSE_WITHIN_PACKET) {
            client.sendIncompletePacket();
            await("the server to read", client::isFlushed);
        }
        if (ending != Ending.DISCONNECT) {
            client.halfClose();
        }
        await("the server to close", client::isClosedByServer);
        online.remove(number);
        awaitOffline(number);
        if (!nodes.isEmpty()) {
            assertThat(PublishBooks.of(nodes))
                    .as("the metrics, compared with what was sent")
                    .isEqualTo(books);
        }
    }

    /** Waits for the work that Covey does after a close, which Mosquitto has finished by then. */
    private void awaitOffline(int number) {
        if (!nodes.isEmpty()) {
            Waiting.atMost(timeout)
                    .alias("the session is offline")
                    .until(() -> nodes.get(0).isAway(clientId(number)));
            Waiting.atMost(timeout)
                    .alias("every publish has an outcome")
                    .until(() -> PublishBooks.of(nodes), PublishBooks::isBalanced);
        }
    }

    private Observation observe(int expectedPackets) throws IOException {
        reading = clients();
        pollUntil(() -> receivedPackets() >= expectedPackets); // after a timeout, the comparison names what is missing
        for (int quietRounds = 0; quietRounds < 2; ) {
            int before = receivedPackets();
            reading.forEach(client -> client.request(new PingReq()));
            await("PINGRESP", () -> reading.stream().allMatch(PipeliningClient::isIdle));
            quietRounds = receivedPackets() == before ? quietRounds + 1 : 0;
        }
        long inFlightBytes = online.values().stream()
                .filter(Online::isPersistent)
                .mapToLong(each -> Observation.inFlightBytes(each.client.received))
                .sum();
        Observation observation = new Observation();
        online.forEach((number, each) -> {
            observation.add(
                    "client " + number,
                    each.client.received,
                    each.client.version.isV5() ? each.options.receiveMaximum() : MQTT_3_WINDOW,
                    each.isPersistent() ? BUDGET.sessionBytesMax(inFlightBytes, false) : Long.MAX_VALUE);
            each.client.received.clear();
        });
        return observation;
    }

    private List<PipeliningClient> clients() {
        return online.values().stream().map(Online::client).toList();
    }

    private int receivedPackets() {
        return reading.stream().mapToInt(client -> client.received.size()).sum();
    }

    private void await(String what, BooleanSupplier condition) throws IOException {
        if (!pollUntil(condition)) {
            throw new AssertionError("timed out waiting for " + what);
        }
    }

    /** Returns false if the connections were silent for the timeout. */
    private boolean pollUntil(BooleanSupplier condition) throws IOException {
        long activeNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            boolean active = false;
            for (PipeliningClient client : reading) {
                active |= client.poll();
            }
            if (active) {
                activeNanos = System.nanoTime();
            } else if (System.nanoTime() - activeNanos > timeout.toNanos()) {
                return false;
            } else {
                LockSupport.parkNanos(500_000);
            }
        }
        return true;
    }

    @Override
    public void close() throws IOException {
        for (PipeliningClient client : opened) {
            client.close();
        }
    }
}
