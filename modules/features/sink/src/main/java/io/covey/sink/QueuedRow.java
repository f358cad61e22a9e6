package io.covey.sink;

import io.covey.broker.publish.SinkInput;
import io.covey.bucket.numbering.TimeScale;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.rules.Row;
import io.covey.rules.expression.RuleInput;
import io.covey.targets.SinkRecord;
import java.util.List;

/**
 * An entry of a sink's queue. It is stored as a message with the topic and properties of its source, whose payload is
 * described in docs/internals/storage-format.md.
 *
 * @param republishedBy the sinks through which the source has been republished
 * @param expiresAtMillis when the source expires, or {@link Message#NEVER}
 */
record QueuedRow(SinkRecord record, List<String> republishedBy, long expiresAtMillis) {
    private static final int VERSION = 1;

    /** The version of a row whose source expires. */
    private static final int EXPIRING_VERSION = 2;

    /**
     * Returns the position of an entry. Both arguments are replicated and never decrease within a queue. The time keeps
     * positions growing even if the queue is rolled back, by a power failure or a volume snapshot, and reuses sequences:
     * a target that skips committed positions would otherwise skip new messages.
     */
    static long position(long millis, long sequence) {
        return TimeScale.POSITION.numberAt(millis) + sequence;
    }

    static Message encode(RuleInput source, List<String> republishedBy, long expiresAtMillis, Row row) {
        Message message = source.message();
        String clientId = source.clientId();
        byte[] encoded = row.encode();
        ByteWriter out = new ByteWriter(encoded.length + clientId.length() + 16);
        boolean expires = expiresAtMillis != Message.NEVER;
        out.u8(expires ? EXPIRING_VERSION : VERSION).string(clientId).varLong(source.timestampMillis());
        if (expires) {
            out.varLong(expiresAtMillis);
        }
        ListCodec.write(republishedBy, ByteWriter::string, out);
        return withPayload(message, out.raw(encoded).toByteArray());
    }

    /** Returns a message to append, with the topic and properties of another. The bucket sets its time. */
    static Message withPayload(Message message, byte[] payload) {
        return new Message(message.topic(), payload, QoS.AT_LEAST_ONCE, false, message.properties(), 0, Message.NEVER);
    }

    /** @throws IllegalArgumentException if the entry has an unknown format */
    static QueuedRow decode(long position, Message stored) {
        try {
            ByteReader in = new ByteReader(stored.payload());
            int version = in.u8();
            if (version != VERSION && version != EXPIRING_VERSION) {
                throw new IllegalArgumentException("the queued row has the unknown format version " + version);
            }
            String clientId = in.string();
            long timestamp = in.varLong();
            long expiresAtMillis = version == EXPIRING_VERSION ? in.varLong() : Message.NEVER;
            List<String> republishedBy = ListCodec.read(in, ByteReader::string);
            Row row = Row.decode(in.raw(in.remaining()));
            return new QueuedRow(
                    new SinkRecord(
                            position,
                            row,
                            stored.topic(),
                            clientId,
                            timestamp,
                            stored.properties(),
                            sourcesIn(republishedBy)),
                    republishedBy,
                    expiresAtMillis);
        } catch (IndexOutOfBoundsException truncated) {
            throw new IllegalArgumentException("the queued row is truncated", truncated);
        }
    }

    private static List<String> sourcesIn(List<String> republishedBy) {
        return republishedBy.isEmpty()
                ? republishedBy
                : republishedBy.stream()
                        .filter(step -> step.startsWith(SinkInput.SOURCE_PREFIX))
                        .toList();
    }
}
