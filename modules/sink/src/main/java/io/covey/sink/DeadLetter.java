package io.covey.sink;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.targets.SinkRecord;
import org.jspecify.annotations.Nullable;

/**
 * A row that the target of a sink did not accept.
 *
 * @param failedAtMillis when it became a dead letter, in cluster time
 * @param record the row and its source, with the position 0; null if this release cannot read it
 */
public record DeadLetter(long failedAtMillis, String reason, @Nullable SinkRecord record) {
    private static final int VERSION = 1;

    /** Returns the entry for the dead-letter queue, which contains the entry of the sink's queue unchanged. */
    static Message wrap(Message entry, String reason) {
        ByteWriter out = new ByteWriter(entry.payload().length + reason.length() + 8);
        return QueuedRow.withPayload(
                entry, out.u8(VERSION).string(reason).raw(entry.payload()).toByteArray());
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

    static DeadLetter read(Message letter) {
        ByteReader in = new ByteReader(letter.payload());
        String reason = in.u8() == VERSION ? in.string() : "the dead letter has an unknown format version";
        try {
            return new DeadLetter(
                    letter.publishedAtMillis(),
                    reason,
                    QueuedRow.decode(0, unwrap(letter)).record());
        } catch (IllegalArgumentException unreadable) {
            return new DeadLetter(letter.publishedAtMillis(), reason, null);
        }
    }
}
