package io.covey.bucket.command;

import io.covey.bucket.tenant.SharedBacklog;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication id of a publish. A bucket uses it to detect a duplicate in another batch, even one from another
 * node.
 *
 * @param source the issuer of the number: {@code c:} and the client id of a persistent session, or {@code o:} and the
 *     partition of an outbox
 * @param incarnation the session's incarnation, since a new session may restart at 1; 0 for an outbox
 * @param number the publish's sequence number, which grows with gaps
 * @param floor the low watermark: the lowest unfinished number. No publish below it will be retried
 */
public record DeduplicationId(String source, long incarnation, long number, long floor) {
    /** The same publish may also arrive as a {@link Command.Append}, so sinks deduplicate under another source. */
    public static final String SINK_PREFIX = "s";

    /** The prefix of the source of a republish sink's messages. */
    public static final String REPUBLISH_PREFIX = "r:";

    /** The prefix of the source of messages that were read from Kafka. */
    public static final String SOURCE_PREFIX = "k:";

    public static final String EVENT_PREFIX = "e:";

    /** See {@link #rejection}. */
    public static final String REJECTION_SUFFIX = "!";

    /** Exceeds every outbox and QoS 2 number that a bucket assigns without {@link #timedNumber}. */
    private static final long TIMED_NUMBER_MIN = 1L << 48;

    /**
     * Exceeds the average rate at which one partition assigns numbers. A much larger value would overflow where a number
     * is multiplied by the partition count, or by the size of a page of events.
     */
    private static final int NUMBERS_PER_MILLISECOND = 256;

    private static final String CLIENT_PREFIX = "c:";
    private static final String LOCK_SOURCE = "a:";
    private static final String RECEIPT_PREFIX = EVENT_PREFIX + "r";

    private static final String DEFERRED_PREFIX = REPUBLISH_PREFIX + SharedBacklog.DEFERRED_PREFIX;

    /** What a bucket records about a publish that may be deferred, each under its own source. */
    public enum Deferral {
        CHOSEN_DIRECT("d="),
        CHOSEN_DEFERRED("d>"),
        REJECTED("d-"),
        QUEUED("d+");

        private final String prefix;

        Deferral(String prefix) {
            this.prefix = prefix;
        }

        public String of(String source) {
            return prefix + source;
        }

        public DeduplicationId of(DeduplicationId id) {
            return new DeduplicationId(of(id.source), id.incarnation, id.number, id.floor);
        }
    }

    /** Returns a number above all that a partition has assigned before this cluster time. Replay depends on the value. */
    public static long timedNumber(long nowMillis) {
        return TIMED_NUMBER_MIN + nowMillis * NUMBERS_PER_MILLISECOND;
    }

    /** Returns whether an outbox or QoS 2 number continues from a {@link #timedNumber}. */
    public static boolean isTimed(long number) {
        return number >= TIMED_NUMBER_MIN;
    }

    /**
     * Returns whether this publish comes from a session that has replaced the one in a target's record. That session has a
     * lower incarnation if its partition has lost batches. A late publish of an earlier session has a lower number too.
     *
     * @param recordedEnd the lowest number above all that the record covers
     */
    public boolean replaces(long recordedIncarnation, long recordedEnd) {
        return incarnation > recordedIncarnation
                || (incarnation < recordedIncarnation && number >= recordedEnd && isOrderedAcrossSessions());
    }

    /** Returns whether this is a client's publish whose number exceeds all earlier ones of its client id, in any session. */
    public boolean isOrderedAcrossSessions() {
        if (!isTimed(number)) {
            return false;
        }
        int at = source.startsWith(SINK_PREFIX) ? SINK_PREFIX.length() : 0;
        for (Deferral deferral : Deferral.values()) {
            at += source.startsWith(deferral.prefix, at) ? deferral.prefix.length() : 0;
        }
        return source.startsWith(CLIENT_PREFIX, at);
    }

    /** Returns the origin of a QoS 2 publish of a persistent session. */
    public static DeduplicationId ofClient(String clientId, long incarnation, long number, long floor) {
        return new DeduplicationId(CLIENT_PREFIX + clientId, incarnation, number, floor);
    }

    /** Returns the origin of a REST publish whose message id this partition has numbered. */
    public static DeduplicationId ofMessageId(int partition, long number, long floor) {
        return new DeduplicationId("i:" + partition, 0, number, floor);
    }

    /**
     * Returns the origin of an administrative record that was written under the lock with this fencing token, or null
     * for the token 0. Needs {@code FormatVersion.FENCED_RECORDS}.
     */
    public static @Nullable DeduplicationId ofLock(long token) {
        return token == 0 ? null : new DeduplicationId(LOCK_SOURCE, token, 1, 1);
    }

    /** Returns whether this id carries a fencing token instead of identifying a publish. */
    public boolean isOfLock() {
        return source.equals(LOCK_SOURCE);
    }

    /** Returns whether the publish is an outbox entry, such as a will or an event. */
    public boolean isOfOutbox() {
        return source.startsWith("o:") || source.startsWith(EVENT_PREFIX);
    }

    /** Returns the origin of an outbox entry of a partition. */
    public static DeduplicationId ofOutbox(int partition, OutboxEntry entry) {
        return ofOutbox(partition, entry.number(), entry.lowest());
    }

    /**
     * Returns the origin of the outbox entry with this number; {@code lowest} is the lowest unfinished number in the
     * outbox.
     */
    public static DeduplicationId ofOutbox(int partition, long number, long lowest) {
        return new DeduplicationId("o:" + partition, 0, number, lowest);
    }

    /**
     * Returns the origin of a client event. Its low watermark is its own number, so a target that has it also drops
     * every earlier event of the partition, and a late second attempt cannot reorder them [ordered events]. The time
     * keeps the ids growing when the partition is restored from an older state.
     */
    public static DeduplicationId ofEvent(int partition, long timeMillis, long number) {
        return new DeduplicationId(EVENT_PREFIX + partition, timeMillis, number, number);
    }

    /** Returns whether the publish is a client event, or a republished message, which a rule may have made of one. */
    public static boolean mayStemFromEvent(@Nullable DeduplicationId origin) {
        return origin != null && (origin.source.startsWith(EVENT_PREFIX) || origin.source.startsWith(REPUBLISH_PREFIX));
    }

    /** Returns the origin of the first delivery receipt of a page. Any of the page's receipts may be retried. */
    public static DeduplicationId ofReceipts(int partition, long timeMillis, long firstNumber) {
        return new DeduplicationId(RECEIPT_PREFIX + partition, timeMillis, firstNumber, firstNumber);
    }

    public static boolean isOfReceipt(@Nullable DeduplicationId origin) {
        return origin != null && origin.source.startsWith(RECEIPT_PREFIX);
    }

    public DeduplicationId withNumber(long other) {
        return new DeduplicationId(source, incarnation, other, floor);
    }

    /** Returns whether the publish was read from Kafka. The prefixes of sinks and republishing may precede that of sources. */
    public boolean isOfSource() {
        int at = source.startsWith(SINK_PREFIX) ? SINK_PREFIX.length() : 0;
        return source.startsWith(
                SOURCE_PREFIX, source.startsWith(REPUBLISH_PREFIX, at) ? at + REPUBLISH_PREFIX.length() : at);
    }

    /** Returns whether the publish is the output of a republish sink, or comes from a deferred queue. */
    public boolean isRepublished() {
        return source.startsWith(REPUBLISH_PREFIX, source.startsWith(SINK_PREFIX) ? SINK_PREFIX.length() : 0);
    }

    /** Returns whether the publish comes from a tenant's deferred queue. */
    public boolean isDeferred() {
        return source.startsWith(DEFERRED_PREFIX, source.startsWith(SINK_PREFIX) ? SINK_PREFIX.length() : 0);
    }

    /** Serializes an origin, which may be null. */
    public static void write(@Nullable DeduplicationId origin, ByteWriter out) {
        out.bool(origin != null);
        if (origin != null) {
            out.string(origin.source)
                    .varLong(origin.incarnation)
                    .varLong(origin.number)
                    .varLong(origin.floor);
        }
    }

    public static @Nullable DeduplicationId read(ByteReader in) {
        return in.bool() ? new DeduplicationId(in.string(), in.varLong(), in.varLong(), in.varLong()) : null;
    }

    /** Returns the id under which a bucket records that it has rejected the transfer with this id. */
    public DeduplicationId rejection() {
        return new DeduplicationId(source + REJECTION_SUFFIX, incarnation, number, floor);
    }

    /** Returns the id of the outcome that says that this publish was rejected. The same bucket may also have queued it. */
    public DeduplicationId loss() {
        return new DeduplicationId(source + "?", incarnation, number, floor);
    }
}
