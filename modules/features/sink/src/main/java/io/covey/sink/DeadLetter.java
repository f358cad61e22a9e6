package io.covey.sink;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.targets.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * A row or message that the target of a sink or the remote broker of a bridge did not accept.
 *
 * @param failedAtMillis when it became a dead letter, in cluster time, or {@link #UNKNOWN_TIME}
 * @param content null if this release cannot read it
 */
public record DeadLetter(long failedAtMillis, String reason, @Nullable Content content) {
    /** A bridge stores its messages unchanged, so only its log has the time and the reason. */
    public static final long UNKNOWN_TIME = -1;

    private static final int VERSION = 1;

    /**
     * What was rejected.
     *
     * @param clientId the publisher, or the empty string if it is unknown
     * @param timestamp when the broker received the message, in milliseconds since 1970
     * @param original whether the body is the payload of the message, and not the output of a rule
     */
    @SuppressWarnings("ArrayRecordComponent") // the body is never changed or compared
    public record Content(String clientId, String topic, long timestamp, byte[] body, boolean original) {}

    static DeadLetter ofBridge(Message message) {
        return new DeadLetter(
                UNKNOWN_TIME,
                "see the bridge's log",
                new Content("", message.topic(), message.publishedAtMillis(), message.payload(), true));
    }

    /** Returns the entry for the dead-letter queue, which contains the entry of the sink's queue unchanged. */
    static Message wrap(Message entry, String reason) {
        ByteWriter out = new ByteWriter(entry.payload().length + reason.length() + 8);
        return QueuedRow.withPayload(
                entry, out.u8(VERSION).string(reason).raw(entry.payload()).toByteArray());
    }

    /** Returns the dead letter for a message on which a rule has failed. The entry has a pass-through row. */
    static Message ofRuleFailure(Message entry, RuntimeException failure) {
        return wrap(entry, "the rule failed: " + failure.getMessage());
    }

    /** Returns the entry that {@link #wrap} was called with, or the letter itself if its format is unknown. */
    static Message unwrap(Message letter) {
        ByteReader in = new ByteReader(letter.payload());
        if (in.u8() != VERSION) {
            return letter;
        }
        in.string();
        return QueuedRow.withPayload(letter, in.raw(in.remaining()));
    }

    static DeadLetter ofSink(Message letter) {
        ByteReader in = new ByteReader(letter.payload());
        String reason = in.u8() == VERSION ? in.string() : "the dead letter has an unknown format version";
        return ofEntry(letter.publishedAtMillis(), reason, unwrap(letter));
    }

    /** Describes an entry of a sink's queue. */
    static DeadLetter ofEntry(long failedAtMillis, String reason, Message entry) {
        try {
            SinkRecord row = QueuedRow.decode(0, entry).record();
            return new DeadLetter(
                    failedAtMillis,
                    reason,
                    new Content(
                            row.clientId(),
                            row.topic(),
                            row.timestamp(),
                            row.row().body(),
                            row.row().isPassThrough()));
        } catch (IllegalArgumentException unreadable) {
            return new DeadLetter(failedAtMillis, reason, null);
        }
    }
}
