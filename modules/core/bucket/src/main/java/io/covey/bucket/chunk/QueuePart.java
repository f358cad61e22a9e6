package io.covey.bucket.chunk;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a {@link QueueRead}: the messages at the front of a run that are dropped, and those that are kept.
 * It carries the kept messages, so replicas and recovery apply it without reading a disk.
 *
 * @param from the position of the first message. The bucket ignores the part unless the run starts there
 * @param size the size of all these messages
 * @param next the message that follows them
 * @param rewrite whether the kept messages are written to disk again, instead of staying in memory
 * @param tenants all these messages by tenant, if the run counts them
 * @param finding null unless the part is the result of a {@link QueueRead.Search}
 */
public record QueuePart(
        QueueName queue,
        RunId run,
        long from,
        List<Drop> drops,
        List<SpilledEntry> kept,
        RunSize size,
        RunFront next,
        boolean rewrite,
        TenantSizes tenants,
        @Nullable Finding finding) {
    private static final int REWRITE = 1;
    private static final int WITH_TENANTS = 2;
    private static final int WITH_SURVEY = 4;
    private static final int WITH_DETAIL = 8;
    private static final int WITH_PROGRESS = 64;

    /** The result of a {@link QueueRead.Search}. */
    public sealed interface Finding permits RunSurvey, HistoryWindow.Progress {
        void write(ByteWriter out);
    }

    /** Creates a part that is removed from its run. */
    public QueuePart(
            QueueName queue,
            RunId run,
            long from,
            List<Drop> drops,
            List<SpilledEntry> kept,
            RunSize size,
            RunFront next,
            boolean rewrite,
            TenantSizes tenants) {
        this(queue, run, from, drops, kept, size, next, rewrite, tenants, null);
    }

    /** Creates a part of a run that does not count its messages by tenant. */
    public QueuePart(
            QueueName queue,
            RunId run,
            long from,
            List<Drop> drops,
            List<SpilledEntry> kept,
            RunSize size,
            RunFront next,
            boolean rewrite) {
        this(queue, run, from, drops, kept, size, next, rewrite, TenantSizes.NONE);
    }

    /** Why spilled messages are dropped. The ordinals are serialized, so do not reorder the constants. */
    public enum Reason {
        MESSAGE_EXPIRED(DropReport.Cause.MESSAGE_EXPIRED),
        QUEUE_EXPIRED(DropReport.Cause.QUEUE_EXPIRED),
        QUEUE_MESSAGES(DropReport.Cause.QUEUE_MESSAGES),
        QUEUE_BYTES(DropReport.Cause.QUEUE_BYTES),
        EVICTED(DropReport.Cause.EVICTED_FOR_DISK),
        UNREADABLE(DropReport.Cause.UNREADABLE),
        TENANT_QUOTA(DropReport.Cause.TENANT_QUOTA),
        DELETED(DropReport.Cause.DELETED);

        private final DropReport.Cause cause;

        Reason(DropReport.Cause cause) {
            this.cause = cause;
        }
    }

    /** Messages that are dropped for one reason. The other fields are those of a {@link DropReport}. */
    public record Drop(Reason reason, long limit, String topic, long count, List<TrackedMessage> tracked) {
        private static final int WITH_TRACKED = 0x80;

        /** Describes messages that need no outcomes. */
        public Drop(Reason reason, long limit, String topic, long count) {
            this(reason, limit, topic, count, List.of());
        }

        public DropReport report(QueueName queue) {
            return new DropReport(queue.name(), reason.cause, limit, topic, count);
        }

        private static void write(ByteWriter out, Drop drop) {
            out.u8(drop.reason.ordinal() | (drop.tracked.isEmpty() ? 0 : WITH_TRACKED));
            out.varLong(drop.limit).string(drop.topic).varLong(drop.count);
            if (!drop.tracked.isEmpty()) {
                ListCodec.write(drop.tracked, TrackedMessage::write, out);
            }
        }

        private static Drop read(ByteReader in) {
            int tag = in.u8();
            return new Drop(
                    Reason.values()[tag & ~WITH_TRACKED],
                    in.varLong(),
                    in.string(),
                    in.varLong(),
                    (tag & WITH_TRACKED) == 0 ? List.of() : ListCodec.read(in, TrackedMessage::read));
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
        out.u8((part.rewrite ? REWRITE : 0)
                | (part.tenants.isEmpty() ? 0 : WITH_TENANTS)
                | switch (part.finding) {
                    case null -> 0;
                    case RunSurvey survey -> WITH_SURVEY | (survey.detail() == null ? 0 : WITH_DETAIL);
                    case HistoryWindow.Progress _ -> WITH_PROGRESS;
                });
        if (!part.tenants.isEmpty()) {
            part.tenants.write(out);
        }
        if (part.finding != null) {
            part.finding.write(out);
        }
    }

    public static QueuePart read(ByteReader in) {
        QueueName queue = QueueName.read(in);
        RunId run = RunId.read(in);
        long from = in.varLong();
        List<Drop> drops = ListCodec.read(in, Drop::read);
        List<SpilledEntry> kept = ListCodec.read(in, SpilledEntry::read);
        RunSize size = RunSize.read(in);
        RunFront next = RunFront.read(in);
        int flags = in.u8();
        TenantSizes tenants = (flags & WITH_TENANTS) == 0 ? TenantSizes.NONE : TenantSizes.read(in);
        Finding finding = null;
        if ((flags & WITH_SURVEY) != 0) {
            finding = RunSurvey.read(in, (flags & WITH_DETAIL) != 0);
        } else if ((flags & WITH_PROGRESS) != 0) {
            finding = HistoryWindow.Progress.read(in);
        }
        return new QueuePart(queue, run, from, drops, kept, size, next, (flags & REWRITE) != 0, tenants, finding);
    }
}
