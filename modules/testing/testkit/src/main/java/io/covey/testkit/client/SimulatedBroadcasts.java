package io.covey.testkit.client;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.check.History;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A mostly offline fleet, to which two backends send broadcasts and commands. Each device must receive the messages of
 * a backend once and in the order of their acknowledgements, whether a broadcast log or its own queue has stored them.
 */
public final class SimulatedBroadcasts implements SimulatedFeature {
    private static final String EVERYONE = "$notices/all";
    private static final int REGIONS = 2;

    /** The pause between publishes grows with the fleet, so that all runs have about equally many deliveries. */
    private static final long PAUSE_MICROS_PER_DEVICE = 20_000;

    private final SimulatedClient.Environment world;
    private final EventQueue events;
    private final Tampering tampering;
    private final int size;
    private final boolean rejects;
    private final List<BroadcastDevice> devices = new ArrayList<>();
    private final List<Backend> backends = new ArrayList<>();
    private final List<Notice> notices = new ArrayList<>();
    private @Nullable Message previousBroadcast;
    private final @Nullable SimulatedRecalls recalls;

    /** A published message. Its number counts the messages of all backends. */
    static final class Notice {
        final int number;
        final String backend;
        final String topic;
        final QoS qos;
        final boolean expires;
        int transmissions;

        /** Whether a transmission may have been rejected, so that the next counts as a new message. */
        boolean rejectable;

        boolean rejected;

        /** Whether its only transmission was rejected before the fan-out, so that no device may get it. */
        boolean unsent;

        boolean acknowledged;

        /** Whether an operator has begun to recall it. */
        boolean recalled;

        /** How many more devices may get it, as far as a recall has promised that. */
        long arrivalsLeft = Long.MAX_VALUE;

        private Notice(int number, String backend, String topic, QoS qos, boolean expires) {
            this.number = number;
            this.backend = backend;
            this.topic = topic;
            this.qos = qos;
            this.expires = expires;
        }

        /** Returns whether a device may never get it. */
        boolean isOptional() {
            return expires || recalled;
        }

        @Override
        public String toString() {
            return "message " + number + " of " + backend + " on " + topic + " at " + qos;
        }
    }

    public SimulatedBroadcasts(SimulatedClient.Environment world, Scenario scenario, Tampering tampering, long seed) {
        this.world = world;
        this.recalls = tampering == Tampering.NONE && Math.floorMod(seed, 10) == 9
                ? new SimulatedRecalls(world.events(), notices)
                : null;
        this.events = world.events();
        this.tampering = tampering;
        this.rejects = scenario.rejectsPublishes();
        this.size = Scenario.PARTITIONS * (scenario.audienceMin() + 3);
    }

    /** Returns whether a run has the fleet. Its check does not allow for queues that drop messages. */
    public static boolean arePartOf(long seed, Tampering tampering, Scenario scenario) {
        if (scenario.rejectsPublishes()) {
            return tampering == Tampering.NONE;
        }
        int digit = Math.floorMod(seed, 10);
        return !scenario.has(Scenario.Feature.SMALL_QUEUES)
                && (tampering == Tampering.NONE ? digit == 2 || digit == 9 : tampering == Tampering.BROADCAST_REPLACED);
    }

    /** Returns whether the faults of a run with the fleet include restores from a backup. */
    public static boolean hasRestores(long seed) {
        return Math.floorMod(seed, 3) != 1;
    }

    @Override
    public void start() {
        for (int i = 0; i < size; i++) {
            String id = "meter" + i;
            List<String> filters = new ArrayList<>(List.of(EVERYONE, commandTopic(id)));
            if (events.chance(0.5)) {
                filters.add("$notices/" + i % REGIONS);
            }
            if (events.chance(0.2)) {
                filters.add("$notices/+"); // overlaps the others
            }
            BroadcastDevice device = new BroadcastDevice(world, id, filters, notices);
            devices.add(device);
            events.after(events.between(0, events.chance(0.9) ? 500_000 : 30_000_000), device::connect);
        }
        for (int i = 0; i < 2; i++) {
            Backend backend = new Backend("notifier" + i);
            backends.add(backend);
            backend.connect();
            backend.publishLater();
        }
        if (recalls != null) {
            recalls.recallLater();
        }
    }

    @Override
    public Incarnation attach(Node node) {
        return new Incarnation() {
            @Override
            public void serving() {
                if (recalls != null) {
                    recalls.use(node);
                }
            }
        };
    }

    private static String commandTopic(String clientId) {
        return "$commands/" + clientId;
    }

    private Notice nextNotice(String backend) {
        String topic = events.chance(0.5)
                ? commandTopic(devices.get((int) events.between(0, size - 1)).id)
                : events.chance(0.7) ? EVERYONE : "$notices/" + events.between(0, REGIONS - 1);
        QoS qos = events.chance(0.5) ? QoS.AT_LEAST_ONCE : QoS.EXACTLY_ONCE;
        Notice notice = new Notice(notices.size(), backend, topic, qos, events.chance(0.1));
        notice.rejectable = rejects;
        notices.add(notice);
        devices.forEach(device -> device.expect(notice));
        return notice;
    }

    @Override
    public void stopActivity() {
        backends.forEach(Backend::stop);
        devices.forEach(BroadcastDevice::stop);
        if (recalls != null) {
            recalls.stop();
        }
    }

    @Override
    public Command tamper(Command command) {
        if (tampering != Tampering.BROADCAST_REPLACED
                || !(command instanceof Command.Append append)
                || !append.message().topic().equals(EVERYONE)) {
            return command;
        }
        Message queued = Objects.requireNonNullElse(previousBroadcast, append.message());
        previousBroadcast = append.message();
        return new Command.Append(queued, append.publisher(), append.origin(), append.shared());
    }

    @Override
    public String unsettled() {
        return devices.stream()
                .filter(device -> !device.isIdle())
                .findFirst()
                .map(BroadcastDevice::describeWait)
                .orElse(backends.stream().allMatch(Backend::isIdle) ? "" : "a backend of the offline fleet is busy");
    }

    /** Publishes one message at a time, so that its messages have one order across topics and QoS levels. */
    private final class Backend extends SimulatedClient {
        private @Nullable Notice inFlight;
        private boolean released;

        Backend(String id) {
            super(world, id, true);
        }

        void publishLater() {
            events.after(events.chance(0.3) ? 0 : events.between(0, size * PAUSE_MICROS_PER_DEVICE), () -> {
                if (!isStopped()) {
                    inFlight = nextNotice(id);
                    released = false;
                    transmit();
                }
            });
        }

        private void transmit() {
            Notice notice = inFlight;
            if (notice == null || !isConnected()) {
                return;
            }
            int packetId = notice.number + 1;
            if (released) {
                send(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
                return;
            }
            Properties.Builder properties = Properties.builder();
            if (notice.expires) {
                properties.add(Property.MESSAGE_EXPIRY_INTERVAL, 3);
            }
            if (recalls != null) {
                properties.addUserProperty(Message.ID_PROPERTY, SimulatedRecalls.idOf(notice));
            }
            History.PublishKey key = new History.PublishKey(id, notice.topic, notice.number);
            history.sent(key, notice.qos, notice.expires, true);
            byte[] payload = key.payload().getBytes(StandardCharsets.UTF_8);
            send(new Publish(
                    notice.transmissions++ > 0,
                    notice.qos,
                    false,
                    notice.topic,
                    packetId,
                    properties.build(),
                    payload));
        }

        @Override
        protected void connected(boolean sessionPresent) {
            transmit();
        }

        @Override
        protected void packet(ControlPacket packet) {
            if (packet instanceof PubAck ack && ack.reason().isError()) {
                rejected(ack.properties());
            } else if (packet instanceof PubRec rec && rec.reason().isError()) {
                rejected(rec.properties());
            } else if (packet instanceof PubRec) {
                released = true;
                transmit();
            } else if (packet instanceof PubAck || packet instanceof PubComp) {
                if (inFlight != null) {
                    inFlight.acknowledged = true;
                }
                inFlight = null;
                publishLater();
            }
        }

        private void rejected(Properties response) {
            Notice notice = Objects.requireNonNull(inFlight);
            String cause = Objects.requireNonNullElse(response.string(Property.REASON_STRING), "");
            if (!rejects) {
                throw new History.InvariantViolated("[broadcasts] " + notice + " was rejected: " + cause);
            }
            notice.rejected = true;
            notice.unsent = notice.transmissions == 1 && cause.contains("fair share");
            devices.forEach(device -> device.rejected(notice));
            inFlight = null;
            publishLater();
        }

        @Override
        public boolean isIdle() {
            return isStopped() && inFlight == null;
        }
    }
}
