package io.covey.bucket.chunk;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Executes one {@link QueueRead}. */
final class RunScan {
    /** A scan stops after this many bytes, so that the other queues of the partition do not wait for long. */
    private static final long SCANNED_BYTES_MAX = 32 << 20;

    private static final long READ_BYTES_MAX = 1 << 20;
    /** The outcomes of dropped messages take memory, so a scan stops at this size. One that frees space goes further. */
    private static final long EXPIRED_OUTCOME_BYTES_MAX = 32 << 10;

    private static final long EVICTED_OUTCOME_BYTES_MAX = 512 << 10;

    private final QueueRead read;
    private final ChunkSource source;
    private final Supplier<PayloadReader> payloads;
    private final Map<QueuePart.Reason, QueuePart.Drop> drops = new EnumMap<>(QueuePart.Reason.class);
    private final List<SpilledEntry> kept = new ArrayList<>();
    private final TenantSizes tenants = new TenantSizes();
    private RunSize size = RunSize.ZERO;
    private long dropped;
    private long keptBytes;
    private long outcomeBytes;

    RunScan(QueueRead read, ChunkSource source, Supplier<PayloadReader> payloads) {
        this.read = read;
        this.source = source;
        this.payloads = payloads;
    }

    @Nullable
    QueuePart scan() {
        QueueRead.Excess excess = read.excess();
        long messages = read.range().to() - read.range().from();
        boolean dropsAll = excess.messages() >= messages
                || excess.bytes() > 0 && excess.bytes() >= read.size().queueBytes();
        if (dropsAll && !read.tracked()) {
            tenants.addAll(read.tenants(), 1);
            return dropUnread(excess.reason(), excess.limit(), messages, read.size());
        }
        RunCursor cursor = new RunCursor(read.range(), source, readBytes(), payloads);
        SpilledEntry entry = cursor.next();
        if (entry == null) {
            return null;
        }
        long publishedAtMillis = 0;
        long outcomeBytesMax = excess.isEmpty() ? EXPIRED_OUTCOME_BYTES_MAX : EVICTED_OUTCOME_BYTES_MAX;
        while (entry != null
                && size.queueBytes() < SCANNED_BYTES_MAX
                && outcomeBytes < outcomeBytesMax
                && take(entry)) {
            size = size.plus(entry.message(), entry.queueBytes(), cursor.diskBytes());
            if (!read.tenants().isEmpty()) {
                tenants.add(Namespace.tenantOf(entry.message().topic()), 1, entry.queueBytes());
            }
            publishedAtMillis = entry.message().publishedAtMillis();
            entry = cursor.next();
        }
        return part(
                entry == null
                        ? RunFront.unknown(publishedAtMillis)
                        : RunFront.of(entry.message(), entry.queueBytes(), entry.parkedPacketId() != 0));
    }

    @Nullable
    QueuePart survey(RunSurvey.Request request) {
        ChunkRange range = read.range();
        RunSurvey survey = RunSurvey.of(
                request,
                new RunCursor(range, source, readBytes(), payloads),
                !read.tenants().isEmpty());
        return survey == null
                ? null
                : new QueuePart(
                        read.queue(),
                        range.run(),
                        range.from(),
                        List.of(),
                        List.of(),
                        RunSize.ZERO,
                        RunFront.unknown(0),
                        false,
                        TenantSizes.NONE,
                        survey);
    }

    /** Estimates the encoded size of the messages to drop and to keep. */
    private long readBytes() {
        double ratio =
                (double) read.size().diskBytes() / Math.max(1, read.size().queueBytes());
        long wanted =
                (long) (ratio * (read.keepBytes() + Math.max(0, read.excess().bytes())));
        return Math.max(1, Math.min(READ_BYTES_MAX, wanted));
    }

    /** Drops or keeps an entry. Returns false if it stays on disk. */
    private boolean take(SpilledEntry entry) {
        Message message = entry.message();
        QueueRead.Excess excess = read.excess();
        long expiresAtMillis = read.limits().expiresAtMillis(message);
        if (read.nowMillis() >= expiresAtMillis && entry.parkedPacketId() == 0) { // [MQTT-3.3.2-5] [MQTT-4.3.3-7]
            if (expiresAtMillis < message.expiresAtMillis()) {
                drop(QueuePart.Reason.QUEUE_EXPIRED, read.limits().secondsMax(), entry);
            } else {
                drop(
                        QueuePart.Reason.MESSAGE_EXPIRED,
                        DropReport.expired("", message).limit(),
                        entry);
            }
        } else if (dropped < excess.messages() || size.queueBytes() < excess.bytes()) {
            drop(excess.reason(), excess.limit(), entry);
        } else if (!read.purgedTenant().isEmpty()
                && Namespace.tenantOf(message.topic()).equals(read.purgedTenant())) {
            drop(QueuePart.Reason.DELETED, 0, entry);
        } else if (kept.isEmpty() ? read.keepBytes() > 0 : keptBytes + entry.queueBytes() <= read.keepBytes()) {
            kept.add(entry);
            keptBytes += entry.queueBytes();
        } else {
            return false;
        }
        return true;
    }

    private void drop(QueuePart.Reason reason, long limit, SpilledEntry entry) {
        Message message = entry.message();
        dropped++;
        QueuePart.Drop sum = drops.compute(
                reason,
                (key, first) -> first == null
                        ? new QueuePart.Drop(reason, limit, message.topic(), 1, new ArrayList<>(0))
                        : new QueuePart.Drop(reason, first.limit(), first.topic(), first.count() + 1, first.tracked()));
        if (read.tracked() && message.isTracked() && !entry.isReported()) {
            TrackedMessage tracked = TrackedMessage.of(message)
                    .withSent(message.wasSent() || (read.marksSent() && entry.parkedPacketId() != 0));
            Objects.requireNonNull(sum).tracked().add(tracked);
            outcomeBytes += tracked.bytes();
        }
    }

    /** Finds the next readable position by exponential and then binary search, since chunk boundaries are unknown. */
    @Nullable
    QueuePart skipUnreadable() {
        long from = read.range().from();
        long to = read.range().to();
        if (isReadable(from)) {
            return null;
        }
        long unreadable = from;
        long readable = from + 1;
        while (readable < to && !isReadable(readable)) {
            unreadable = readable;
            readable = Math.min(to, 2 * readable - from);
        }
        while (readable - unreadable > 1) {
            long middle = (unreadable + readable) / 2;
            if (isReadable(middle)) {
                readable = middle;
            } else {
                unreadable = middle;
            }
        }
        long count = readable - from;
        return dropUnread(QueuePart.Reason.UNREADABLE, 0, count, read.size().share(count, to - from));
    }

    private boolean isReadable(long position) {
        return new RunCursor(read.range().startingAt(position), source, 1, payloads).next() != null;
    }

    private QueuePart dropUnread(QueuePart.Reason reason, long limit, long count, RunSize total) {
        drops.put(reason, new QueuePart.Drop(reason, limit, "", count));
        size = total;
        return part(RunFront.unknown(read.nowMillis()));
    }

    private QueuePart part(RunFront next) {
        ChunkRange range = read.range();
        return new QueuePart(
                read.queue(),
                range.run(),
                range.from(),
                List.copyOf(drops.values()),
                kept,
                size,
                next,
                read.rewrite(),
                tenants);
    }
}
