package io.covey.sink;

import io.covey.bucket.tenant.RequeuedLetter;
import io.covey.deadletter.DeadLetter;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.targets.SinkRecord;

/** Encodes and decodes the dead letters of sinks. */
public final class SinkLetters {
    /** The next free version is 3, because {@link RequeuedLetter} uses 2. */
    private static final int VERSION = 1;

    private SinkLetters() {}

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
    static Message unwrap(Message stored) {
        Message letter = RequeuedLetter.unwrap(stored);
        ByteReader in = new ByteReader(letter.payload());
        if (in.u8() != VERSION) {
            return letter;
        }
        in.string();
        return QueuedRow.withPayload(letter, in.raw(in.remaining()));
    }

    public static DeadLetter ofSink(Message stored) {
        Message letter = RequeuedLetter.unwrap(stored);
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
                    new DeadLetter.Content(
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
