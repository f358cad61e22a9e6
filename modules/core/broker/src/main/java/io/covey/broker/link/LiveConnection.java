package io.covey.broker.link;

import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.DropReason;
import io.covey.connection.ConnectionSnapshot;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.ProtocolVersion;
import io.covey.routing.Subscription;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of a client's connection, for the management API.
 *
 * @param subscriptions those of a transient session; a persistent session's are in its bucket
 * @param drops the number of messages that this connection has dropped, by reason
 * @param sentAtMillis the cluster time of the last QoS 1 or 2 message that was sent, or of CONNACK
 */
public record LiveConnection(
        ConnectionSnapshot view,
        String listener,
        String remoteAddress,
        List<Subscription> subscriptions,
        Map<DropReason, Long> drops,
        long sentAtMillis,
        StuckStatus stuck) {
    // The flags of an encoded StuckStatus.
    private static final int STUCK = 1;
    private static final int WITH_WAIT = 2;

    /** The encoding of the reasons for which a connection drops messages. Earlier releases read these codes. */
    private static final Map<DropReason, Integer> DROP_CODES = Map.of(
            DropReason.NOT_AUTHORIZED,
            4,
            DropReason.SLOW_READER,
            7,
            DropReason.QUEUE_FULL,
            8,
            DropReason.EXPIRED,
            9,
            DropReason.TOO_LARGE,
            10);

    /**
     * Whether queued messages could be sent but are not.
     *
     * @param now whether the session is stuck now
     * @param times how often it was found stuck
     * @param lastAtMillis the cluster time at which it was last found stuck, or -1
     * @param waitsFor why the bucket does not dispatch the next message, or null
     */
    public record StuckStatus(
            boolean now,
            int times,
            long lastAtMillis,
            @Nullable DeliveryWait waitsFor) {
        public static final StuckStatus NEVER = new StuckStatus(false, 0, -1, null);
    }

    public LiveConnection {
        subscriptions = List.copyOf(subscriptions);
        // Sorted, so that the encoding is deterministic.
        EnumMap<DropReason, Long> sorted = new EnumMap<>(DropReason.class);
        sorted.putAll(drops);
        drops = Collections.unmodifiableMap(sorted);
    }

    void write(ByteWriter out) {
        out.string(view.clientId()).u8(view.version().ordinal()).varLong(view.connectedAtMillis());
        out.varInt(view.keepAliveSeconds()).varLong(view.expirySeconds()).varInt(view.receiveMaximum());
        out.varInt(view.inFlight()).varInt(view.waiting()).varInt(view.publishesPending());
        out.bool(view.writable()).string(listener).string(remoteAddress);
        ListCodec.write(subscriptions, (to, subscription) -> subscription.write(to), out);
        out.varInt(drops.size());
        drops.forEach((reason, count) ->
                out.u8(Objects.requireNonNull(DROP_CODES.get(reason))).varLong(count));
        out.i64(sentAtMillis).u8((stuck.now ? STUCK : 0) | (stuck.waitsFor == null ? 0 : WITH_WAIT));
        out.varInt(stuck.times).i64(stuck.lastAtMillis);
        if (stuck.waitsFor != null) {
            stuck.waitsFor.write(out);
        }
    }

    static LiveConnection read(ByteReader in) {
        ConnectionSnapshot view = new ConnectionSnapshot(
                in.string(),
                of(ProtocolVersion.values(), in.u8()),
                in.varLong(),
                in.varInt(),
                in.varLong(),
                in.varInt(),
                in.varInt(),
                in.varInt(),
                in.varInt(),
                in.bool());
        String listener = in.string();
        String remoteAddress = in.string();
        List<Subscription> subscriptions = ListCodec.read(in, Subscription::read);
        Map<DropReason, Long> drops = new EnumMap<>(DropReason.class);
        int reasons = ListCodec.count(in);
        for (int i = 0; i < reasons; i++) {
            drops.put(dropReason(in.u8()), in.varLong());
        }
        long sentAtMillis = in.i64();
        int flags = in.u8();
        StuckStatus stuck = new StuckStatus(
                (flags & STUCK) != 0, in.varInt(), in.i64(), (flags & WITH_WAIT) == 0 ? null : DeliveryWait.read(in));
        return new LiveConnection(view, listener, remoteAddress, subscriptions, drops, sentAtMillis, stuck);
    }

    private static DropReason dropReason(int code) {
        return DROP_CODES.entrySet().stream()
                .filter(each -> each.getValue() == code)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown drop reason in a connection report from another release: " + code));
    }

    private static <E> E of(E[] values, int number) {
        if (number >= values.length) {
            throw new IllegalArgumentException(
                    "unknown enum value in a connection report from another release: " + number);
        }
        return values[number];
    }
}
