package io.covey.testkit.client;

import io.covey.broker.Node;
import io.covey.broker.operator.PreparationOutcome;
import io.covey.broker.operator.PreparedSession;
import io.covey.bucket.command.Command;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Devices whose sessions an operator creates in advance, by importing a growing list again and again through any node. A
 * backend sends a device's commands as soon as its session is reported. The device first connects after that, and must
 * receive them in order.
 */
public final class SimulatedFleet implements SimulatedFeature {
    private static final int DEVICES = 24;
    private static final int COMMANDS = 3;
    private static final int LATEST_NODES = 6;

    private final SimulatedClient.Environment world;
    private final EventQueue events;
    private final Tampering tampering;
    private final Backend backend;
    private final List<Device> devices = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();

    public SimulatedFleet(SimulatedClient.Environment world, Tampering tampering) {
        this.world = world;
        this.events = world.events();
        this.tampering = tampering;
        this.backend = new Backend(world);
    }

    /** Returns whether a run has the fleet. Its check does not allow for full queues. */
    public static boolean isPartOf(long seed, Tampering tampering, Scenario scenario) {
        return !scenario.has(Scenario.Feature.SMALL_QUEUES)
                && (tampering == Tampering.NONE
                        ? Math.floorMod(seed, 5) == 3
                        : tampering == Tampering.PREPARED_UNSUBSCRIBED);
    }

    @Override
    public void start() {
        events.after(events.between(0, 500_000), backend::connect);
        events.after(events.between(0, 500_000), this::importDevices);
    }

    private void importDevices() {
        if (devices.size() < DEVICES) {
            devices.add(new Device(world, "fleet" + devices.size()));
        }
        List<Device> listed = List.copyOf(devices);
        List<PreparedSession> sessions = listed.stream()
                .map(device ->
                        new PreparedSession(device.id, List.of("$fleet/${clientid}"), QoS.AT_LEAST_ONCE, null, ""))
                .toList();
        // The node may be starting, isolated or dead.
        Node node = nodes.get((int) events.between(Math.max(0, nodes.size() - LATEST_NODES), nodes.size() - 1));
        node.prepareSessions(sessions, false, outcomes -> {
            for (int i = 0; i < listed.size(); i++) {
                reported(listed.get(i), outcomes.get(i));
            }
        });
        if (devices.size() < DEVICES || !devices.stream().allMatch(device -> device.prepared)) {
            events.after(events.between(200_000, 3_000_000), this::importDevices);
        }
    }

    private void reported(Device device, PreparationOutcome outcome) {
        PreparationOutcome.Kind kind = outcome.kind();
        if (kind == PreparationOutcome.Kind.DIFFERS || kind == PreparationOutcome.Kind.INVALID) {
            throw new InvariantViolated("[prepared sessions] " + device.id + ": " + outcome);
        }
        if (!device.prepared && (kind == PreparationOutcome.Kind.CREATED || kind == PreparationOutcome.Kind.EXISTS)) {
            device.prepared = true;
            events.after(0, () -> backend.command(device));
        }
    }

    @Override
    public Incarnation attach(Node node) {
        nodes.add(node);
        return new Incarnation() {};
    }

    @Override
    public Command tamper(Command command) {
        return tampering == Tampering.PREPARED_UNSUBSCRIBED && command instanceof Command.PrepareSession prepare
                ? new Command.PrepareSession(prepare.clientId(), prepare.expirySeconds(), prepare.user(), List.of())
                : command;
    }

    @Override
    public String unsettled() {
        return devices.stream()
                .filter(device -> !device.isIdle())
                .findFirst()
                .map(device ->
                        device.id + (device.prepared ? " has " + device.received + " commands" : " has no session"))
                .orElse(devices.size() < DEVICES ? "the fleet is incomplete" : "");
    }

    /** Publishes the commands of one device after another, one at a time. */
    private static final class Backend extends SimulatedClient {
        private final Queue<Device> waiting = new ArrayDeque<>();
        private @Nullable Publish inFlight;
        private int acknowledged;

        Backend(Environment world) {
            super(world, "fleet-backend", true);
        }

        void command(Device device) {
            waiting.add(device);
            publishNext();
        }

        private void publishNext() {
            if (inFlight == null && isConnected() && !waiting.isEmpty()) {
                byte[] number = Integer.toString(acknowledged % COMMANDS + 1).getBytes(StandardCharsets.UTF_8);
                String topic = "$fleet/" + waiting.element().id;
                inFlight =
                        new Publish(false, QoS.AT_LEAST_ONCE, false, topic, acknowledged + 1, Properties.EMPTY, number);
                send(inFlight);
            }
        }

        @Override
        protected void connected(boolean sessionPresent) {
            inFlight = null;
            publishNext();
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof PubAck ack) {
                inFlight = null;
                if (!ack.reason().isError() && ++acknowledged % COMMANDS == 0) {
                    events.after(events.between(0, 10_000_000), waiting.remove()::connect);
                }
                publishNext();
            }
        }

        @Override
        public boolean isIdle() {
            return waiting.isEmpty();
        }
    }

    /** Never subscribes. */
    private static final class Device extends SimulatedClient {
        private boolean prepared;
        private int received;

        Device(Environment world, String id) {
            super(world, id, false);
        }

        @Override
        protected void connected(boolean sessionPresent) {
            if (!sessionPresent) {
                throw new InvariantViolated("[prepared sessions] " + id + " found no session");
            }
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof Publish publish) {
                int number = Integer.parseInt(new String(publish.payload(), StandardCharsets.UTF_8));
                if (number > received + 1 || !publish.topic().equals("$fleet/" + id)) {
                    throw new InvariantViolated("[prepared sessions] " + id + " received command " + number + " on "
                            + publish.topic() + " after " + received);
                }
                received = Math.max(received, number);
                send(new PubAck(publish.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
            }
        }

        @Override
        public boolean isIdle() {
            return received == COMMANDS;
        }
    }
}
