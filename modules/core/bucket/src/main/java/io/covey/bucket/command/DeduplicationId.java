package io.covey.bucket.command;

import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.numbering.MessageFingerprint;
import io.covey.bucket.numbering.TimeScale;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication id of a publish. A bucket uses it to detect a duplicate in another batch, even one from another
 * node.
 *
 * @param source the {@link Issuer} of the number and its name, possibly with the affix of a {@link Derivation}
 * @param incarnation the session's incarnation, since a new session may restart at 1; 0 for an outbox
 * @param number the publish's sequence number, which grows with gaps
 * @param floor the low watermark: the lowest unfinished number. No publish below it will be retried
 */
public record DeduplicationId(String source, long incarnation, long number, long floor) {
    private static final String LOCK_SOURCE = Issuer.LOCK.source("");

    /** Bounds the records that {@link #ofQueuedMessage} causes for one session. */
    private static final int QUEUED_SOURCES = 1_024;

    /** Returns whether an outbox or QoS 2 number is on the scale {@link TimeScale#PUBLISH}. */
    public static boolean isTimed(long number) {
        return number >= TimeScale.PUBLISH.numberAt(0);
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
        int at = Derivation.skipQueuePrefix(source);
        for (int i = 0; i < Derivation.DEFERRALS.size(); i++) {
            at = Derivation.DEFERRALS.get(i).skip(source, at);
        }
        return Issuer.at(source, at) == Issuer.CLIENT;
    }

    /** Returns the origin of a QoS 2 publish of a persistent session. */
    public static DeduplicationId ofClient(String clientId, long incarnation, long number, long floor) {
        return new DeduplicationId(Issuer.CLIENT.source(clientId), incarnation, number, floor);
    }

    /** Returns the origin of a REST publish whose message id this partition has numbered. */
    public static DeduplicationId ofMessageId(int partition, long number, long floor) {
        return new DeduplicationId(Issuer.MESSAGE_ID.source(partition), 0, number, floor);
    }

    /**
     * Returns the origin of an administrative record that was written under the lock with this fencing token, or null
     * for the token 0.
     */
    public static @Nullable DeduplicationId ofLock(long token) {
        return token == 0 ? null : new DeduplicationId(LOCK_SOURCE, token, 1, 1);
    }

    /** Returns whether this id carries a fencing token instead of identifying a publish. */
    public boolean isOfLock() {
        return source.equals(LOCK_SOURCE);
    }

    /** Returns the issuer of a publish, or {@link Issuer#NONE} for a null id or one with a derived prefix. */
    public static Issuer issuerOf(@Nullable DeduplicationId origin) {
        return origin == null ? Issuer.NONE : Issuer.at(origin.source, 0);
    }

    /**
     * Returns the id of a message in flight to a session. Its sequence changes when the client reconnects, but its Packet
     * Identifier does not. The incarnation is a hash, so a target compares it only with the latest one of the same source.
     */
    public static DeduplicationId ofQueuedMessage(String clientId, int packetId, Message message) {
        long hash = (MessageFingerprint.of(message) * 31 + message.publishedAtMillis()) * 65_537 + packetId;
        String source = Issuer.QUEUE.source(clientId + "#" + packetId % QUEUED_SOURCES);
        return new DeduplicationId(source, hash & Long.MAX_VALUE, 0, 1);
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
        return new DeduplicationId(Issuer.OUTBOX.source(partition), 0, number, lowest);
    }

    /**
     * Returns the origin of a client event. Its low watermark is its own number, so a target that has it also drops
     * every earlier event of the partition, and a late second attempt cannot reorder them [ordered events]. The time
     * keeps the ids growing when the partition is restored from an older state.
     */
    public static DeduplicationId ofEvent(int partition, long timeMillis, long number) {
        return new DeduplicationId(Issuer.EVENT.source(partition), timeMillis, number, number);
    }

    /** Returns the origin of the first delivery receipt of a page. Any of the page's receipts may be retried. */
    public static DeduplicationId ofReceipts(int partition, long timeMillis, long firstNumber) {
        return new DeduplicationId(Issuer.RECEIPT.source(partition), timeMillis, firstNumber, firstNumber);
    }

    public DeduplicationId withNumber(long other) {
        return new DeduplicationId(source, incarnation, other, floor);
    }

    public DeduplicationId withSource(String other) {
        return new DeduplicationId(other, incarnation, number, floor);
    }

    public DeduplicationId derive(Derivation derivation) {
        return withSource(derivation.of(source));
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
        return derive(Derivation.REJECTION);
    }
}
