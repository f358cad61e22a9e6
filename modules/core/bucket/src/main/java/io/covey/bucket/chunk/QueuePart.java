package io.covey.bucket.chunk;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;

/**
 * The outcome of a {@link QueueRead}: the messages at the front of a run that are dropped, and those that are kept.
 * It carries the kept messages, so replicas and recovery apply it without reading a disk.
 *
 * @param from the position of the first message. The bucket ignores the part unless the run starts there
 * @param size the size of all these messages
 * @param next the message that follows them
 * @param rewrite whether the kept messages are written to disk again, instead of staying in memory
 */
public record QueuePart(
        QueueName queue,
        RunId run,
        long from,
        List<Drop> drops,
        List<SpilledEntry> kept,
        RunSize size,
        RunFront next,
        boolean rewrite) {
    /** Why spilled messages are dropped. The ordinals are serialized, so do not reorder the constants. */
    public enum Reason {
        MESSAGE_EXPIRED(DropReport.Cause.MESSAGE_EXPIRED),
        QUEUE_EXPIRED(DropReport.Cause.QUEUE_EXPIRED),
        QUEUE_MESSAGES(DropReport.Cause.QUEUE_MESSAGES),
        QUEUE_BYTES(DropReport.Cause.QUEUE_BYTES),
        EVICTED(DropReport.Cause.EVICTED_FOR_DISK),
        UNREADABLE(DropReport.Cause.UNREADABLE),
        TENANT_QUOTA(DropReport.Cause.TENANT_QUOTA);

        private final DropReport.Cause cause;

        Reason(DropReport.Cause cause) {
            this.cause = cause;
        }
    }

    /** Messages that are dropped for one reason. The other fields are those of a {@link DropReport}. */
    public record Drop(Reason reason, long limit, String topic, long count) {
        public DropReport report(QueueName queue) {
            return new DropReport(queue.name(), reason.cause, limit, topic, count);
        }

        private static void write(ByteWriter out, Drop drop) {
            out.u8(drop.reason.ordinal()).varLong(drop.limit).string(drop.topic).varLong(drop.count);
        }

        private static Drop read(ByteReader in) {
            return new Drop(Reason.values()[in.u8()], in.varLong(), in.string(), in.varLong());
        }
    }

    /** Returns the number of messages that the part removes from the run. */
    public long messages() {
        return kept.size() + drops.stream().mapToLong(Drop::count).sum();
    }

    /** Returns the size of the kept messages in memory. */
    public long keptBytes() {
        long bytes = 0;
        for (SpilledEntry entry : kept) {
            bytes += entry.queueBytes();
        }
        return bytes;
    }

    public static void write(ByteWriter out, QueuePart part) {
        part.queue.write(out);
        part.run.write(out);
        ListCodec.write(part.drops, Drop::write, out.varLong(part.from));
        ListCodec.write(part.kept, (to, entry) -> entry.write(to), out);
        part.size.write(out);
        part.next.write(out);
        out.bool(part.rewrite);
    }

    public static QueuePart read(ByteReader in) {
        return new QueuePart(
                QueueName.read(in),
                RunId.read(in),
                in.varLong(),
                ListCodec.read(in, Drop::read),
                ListCodec.read(in, SpilledEntry::read),
                RunSize.read(in),
                RunFront.read(in),
                in.bool());
    }
}
