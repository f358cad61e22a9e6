package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientBehavior;
import io.covey.benchmarks.client.Connection;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.DriverFailure;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One short connection of a registered device, which registers it or checks its session. */
abstract class DeviceVisit implements ClientBehavior {
    enum Outcome {
        COMPLETE,
        SESSION_MISSING,
        SUBSCRIPTION_MISSING,
        /** A queued message was missing, duplicated, out of order or for another device. */
        BACKLOG_WRONG,
        /** The connection was refused, closed or too slow, so the visit must be retried. */
        INTERRUPTED
    }

    final RegisteredDevice device;
    private final Consumer<Outcome> whenClosed;
    private @Nullable Connection connection;
    private Outcome outcome = Outcome.INTERRUPTED;

    private DeviceVisit(RegisteredDevice device, Consumer<Outcome> whenClosed) {
        this.device = device;
        this.whenClosed = whenClosed;
    }

    abstract void begin(boolean sessionPresent);

    /** Called before the connection is closed for taking too long. */
    void onTimeout(long nowNanos) {}

    final Connection connection() {
        return Objects.requireNonNull(connection);
    }

    final void publish(PublishTemplate message, int packetId) {
        message.write(connection().reserve(message.bytes()), packetId, 0, 0);
    }

    final boolean isFinished() {
        return outcome != Outcome.INTERRUPTED;
    }

    /** Sends DISCONNECT. The first outcome counts. */
    final void finish(Outcome result) {
        if (!isFinished()) {
            outcome = result;
            connection().disconnect();
        }
    }

    @Override
    public final void onReady(Connection opened, boolean sessionPresent, int receiveMaximum) {
        connection = opened;
        begin(sessionPresent);
    }

    @Override
    public final void onClosed() {
        whenClosed.accept(outcome);
    }

    @Override
    public final int keepAliveSeconds() {
        return 60;
    }

    @Override
    public final void onReadEnd() {}

    @Override
    public final void onWritable() {}

    /** Creates the session with its subscriptions, and publishes the retained status. */
    static final class Registration extends DeviceVisit {
        private static final int RETAIN = 1;
        private int awaitedAcks = 2;

        Registration(RegisteredDevice device, Consumer<Outcome> whenClosed) {
            super(device, whenClosed);
        }

        @Override
        void begin(boolean sessionPresent) {
            byte[] subscribe = WireFormat.subscribe(1, device.filters(), 1, RegisteredDevice.VERSION);
            PublishTemplate status =
                    PublishTemplate.constant(device.statusTopic(), 1, device.status(), RegisteredDevice.VERSION);
            ByteBuffer out = connection().reserve(subscribe.length + status.bytes());
            int start = out.put(subscribe).position();
            status.write(out, 2, 0, 0);
            out.put(start, (byte) (out.get(start) | RETAIN));
        }

        @Override
        public void onSubAck() {
            countAck();
        }

        @Override
        public void onAck(int type, int packetId, int reason) {
            countAck();
        }

        private void countAck() {
            if (--awaitedAcks == 0) {
                finish(Outcome.COMPLETE);
            }
        }

        @Override
        public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
            throw new DriverFailure("registered device " + device.id() + " received a command that no client has sent");
        }
    }

    /**
     * Resumes the session without subscribing, and publishes a QoS 1 probe to each of its own subscriptions. Receiving
     * them proves that the subscriptions are stored, and that this node has their routes. The queued messages
     * precede the probes.
     */
    static final class Check extends DeviceVisit {
        /** A visit whose PUBACKs came later than this before its timeout is retried, because the broker has stalled. */
        static final long DELIVERY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(25);

        private static final int DUP = 8;

        private final FleetBacklog backlog;

        /** The messages of earlier visits, whose PUBACKs may have been lost. */
        private final int receivedBefore;

        private final List<String> topics = device.probeTopics();
        private int acknowledged;
        private long lastAckNanos;

        /** One bit per probe, because a retried visit also receives the probes of the earlier one. */
        private int received;

        Check(RegisteredDevice device, FleetBacklog backlog, Consumer<Outcome> whenClosed) {
            super(device, whenClosed);
            this.backlog = backlog;
            this.receivedBefore = backlog.received(device.id());
        }

        @Override
        void begin(boolean sessionPresent) {
            if (!sessionPresent) {
                finish(Outcome.SESSION_MISSING);
                return;
            }
            for (int i = 0; i < topics.size(); i++) {
                byte[] payload = {(byte) i};
                publish(PublishTemplate.constant(topics.get(i), 1, payload, RegisteredDevice.VERSION), i + 1);
            }
        }

        @Override
        public void onAck(int type, int packetId, int reason) {
            acknowledged++;
            lastAckNanos = System.nanoTime();
        }

        @Override
        public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
            if (packetId == 0) {
                return; // QoS 0 does not prove a QoS 1 subscription
            }
            if (isFinished()) {
                return;
            }
            WireFormat.writeAck(connection().reserve(WireFormat.ACK_BYTES), WireFormat.PUBACK, packetId);
            if (payloadBytes != FleetBacklog.PAYLOAD_BYTES) {
                received |= 1 << in.get(payloadAt);
            } else if (!backlog.receive(device.id(), in, payloadAt, (flags & DUP) == 0 ? 0 : receivedBefore)) {
                finish(Outcome.BACKLOG_WRONG);
            }
            if (hasAllProbes() && backlog.hasAll(device.id())) {
                finish(Outcome.COMPLETE);
            }
        }

        private boolean hasAllProbes() {
            return received == (1 << topics.size()) - 1;
        }

        @Override
        void onTimeout(long nowNanos) {
            if (acknowledged == topics.size() && nowNanos - lastAckNanos >= DELIVERY_TIMEOUT_NANOS) {
                finish(backlog.hasAll(device.id()) ? Outcome.SUBSCRIPTION_MISSING : Outcome.BACKLOG_WRONG);
            }
        }
    }
}
