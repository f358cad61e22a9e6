package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientSpec;
import io.covey.benchmarks.client.PublishTemplate;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.DriverFailure;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A device with a persistent session, a retained will and status, and a subscription for commands. It publishes one
 * message per period while fewer than ten are unacknowledged, and resends those after a reconnect.
 */
final class Device extends FleetClient {
    static final int WINDOW = 10;
    private static final int STATUS_ID = 65_535;
    private static final int DUP = 8;

    private final PublishTemplate reading;
    private final @Nullable String statusTopic;
    private final long[] sentNanos = new long[WINDOW];
    private int sent;
    private int acknowledged;

    /** The sequence number of the first new message of the current connection. */
    private int firstOfConnection;

    private long dueNanos;
    private long periodNanos;

    Device(Population population, int index, FleetOptions options, byte[] padding) {
        super(population, index, spec(index, options, population.target.version));
        String topic = "data/" + index % options.consumers + "/" + index;
        reading = new PublishTemplate(topic, index, 1, padding, population.target.version);
        statusTopic = options.publishOnly ? null : "status/" + index;
    }

    private static ClientSpec spec(int index, FleetOptions options, int version) {
        return options.publishOnly
                ? ClientSpec.publisher("device" + index, version)
                : new ClientSpec("device" + index, false, true, "command/" + index + "/#", 1, version);
    }

    /** Returns the number of acknowledged messages, which are the first ones. */
    int acknowledged() {
        return acknowledged;
    }

    int unacknowledged() {
        return sent - acknowledged;
    }

    /** Returns whether a message that was first sent before the given time is still unacknowledged. */
    boolean awaitsAckFromBefore(long nanos) {
        return unacknowledged() > 0 && sentNanos[acknowledged % WINDOW] - nanos < 0;
    }

    @Override
    public @Nullable String willTopic() {
        return statusTopic;
    }

    @Override
    long begin(long nowNanos) {
        if (statusTopic != null) {
            PublishTemplate status =
                    PublishTemplate.retained(statusTopic, index, 1, new byte[0], population.target.version);
            status.write(connection().reserve(status.bytes()), STATUS_ID, 0, nowNanos);
        }
        for (int sequence = acknowledged; sequence < sent; sequence++) {
            publish(sequence, statusTopic != null);
        }
        firstOfConnection = sent;
        return startSchedule(nowNanos);
    }

    /** Starts at a random phase, so that the devices do not publish in step. */
    private long startSchedule(long nowNanos) {
        periodNanos = population.periodNanos;
        dueNanos = nowNanos + population.random.nextLong(periodNanos + 1);
        return dueNanos;
    }

    @Override
    long work(long nowNanos) {
        if (population.periodNanos == 0) {
            connection().ping();
            return nowNanos + PING_NANOS;
        }
        if (periodNanos != population.periodNanos) {
            return startSchedule(nowNanos);
        }
        for (int i = 0; i < population.burst && unacknowledged() < WINDOW; i++) {
            sentNanos[sent % WINDOW] = nowNanos;
            publish(sent++, false);
        }
        dueNanos = Math.max(dueNanos + population.periodNanos, nowNanos);
        return dueNanos;
    }

    private void publish(int sequence, boolean duplicate) {
        ByteBuffer out = connection().reserve(reading.bytes());
        int start = out.position();
        reading.write(out, 1 + sequence % (STATUS_ID - 1), sequence, sentNanos[sequence % WINDOW]);
        if (duplicate) {
            out.put(start, (byte) (out.get(start) | DUP));
        }
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        if (type == WireFormat.PUBACK && packetId != STATUS_ID) {
            population.recordAck(sentNanos[acknowledged % WINDOW], System.nanoTime(), acknowledged < firstOfConnection);
            acknowledged++;
        }
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        throw new DriverFailure("device " + index + " received a command that no client has sent");
    }
}
