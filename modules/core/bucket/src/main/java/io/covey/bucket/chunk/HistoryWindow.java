package io.covey.bucket.chunk;

import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.PayloadReader;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns a {@link QueueRead} into a search of a group's history, which removes nothing. The order of each entry there is
 * its stamp, and stamps ascend.
 *
 * @param scan the id of the rewind or count that needs the read
 * @param after the stamp up to which the scan has passed
 * @param last the stamp at which it ends
 * @param filter a Topic Filter, or the empty string for all topics
 * @param recalled the messages that no rewind may deliver
 */
public record HistoryWindow(long scan, long after, long last, String filter, List<Recalled> recalled)
        implements QueueRead.Search {
    /** A read stops after this many bytes, so that the other queues of the partition do not wait for long. */
    private static final long SCANNED_BYTES_MAX = 8 << 20;

    private static final long READ_BYTES_MAX = 1 << 20;

    /**
     * How far a read has taken its scan.
     *
     * @param before the {@link HistoryWindow#after} of the read
     * @param after the stamp up to which the scan has passed now
     * @param position where the next read of this run starts
     */
    public record Progress(long scan, long before, long after, long position, long matched)
            implements QueuePart.Finding {
        @Override
        public void write(ByteWriter out) {
            out.i64(scan).varLong(before).varLong(after).varLong(position).varLong(matched);
        }

        static Progress read(ByteReader in) {
            return new Progress(in.i64(), in.varLong(), in.varLong(), in.varLong(), in.varLong());
        }
    }

    /** The messages after a stamp that a recall has removed from the group's backlog. */
    public record Recalled(long after, RecallRule rule) {
        public static void write(ByteWriter out, Recalled recalled) {
            RecallRule.write(out.varLong(recalled.after), recalled.rule);
        }

        public static Recalled read(ByteReader in) {
            return new Recalled(in.varLong(), RecallRule.read(in));
        }
    }

    /** Creates a window that excludes no message. */
    public HistoryWindow(long scan, long after, long last, String filter) {
        this(scan, after, last, filter, List.of());
    }

    public HistoryWindow excluding(List<Recalled> messages) {
        return new HistoryWindow(scan, after, last, filter, messages);
    }

    /** Returns whether a message within the stamps is selected. An expired one never is [MQTT-3.3.2-5]. */
    public boolean matches(Message message, long stamp, long nowMillis) {
        return !message.isExpired(nowMillis)
                && (filter.isEmpty() || TopicFilters.matches(filter, message.topic()))
                && (recalled.isEmpty()
                        || recalled.stream()
                                .noneMatch(each -> stamp > each.after && each.rule.removes(message, false, stamp)));
    }

    /** Returns the next matches, or only their number if the read keeps nothing. Returns null if they are unavailable. */
    @Nullable
    QueuePart search(QueueRead read, ChunkSource source, Supplier<PayloadReader> payloads) {
        ChunkRange range = read.range();
        long position = seek(range, source, payloads);
        long readBytes = read.keepBytes() > 0 ? Math.min(READ_BYTES_MAX, read.keepBytes()) : READ_BYTES_MAX;
        RunCursor cursor = new RunCursor(range.startingAt(position), source, readBytes, payloads);
        List<SpilledEntry> kept = new ArrayList<>();
        long reached = after;
        long matched = 0;
        long keptBytes = 0;
        long scannedBytes = 0;
        while (reached < last && scannedBytes < SCANNED_BYTES_MAX && (kept.isEmpty() || keptBytes < read.keepBytes())) {
            SpilledEntry entry = cursor.next();
            if (entry == null) {
                break;
            }
            if (entry.order() > after
                    && entry.order() <= last
                    && matches(entry.message(), entry.order(), read.nowMillis())) {
                matched++;
                if (read.keepBytes() > 0) {
                    kept.add(entry);
                    keptBytes += entry.queueBytes();
                }
            }
            reached = Math.clamp(entry.order(), reached, last);
            scannedBytes += entry.queueBytes();
            position++;
        }
        return position == range.from()
                ? null
                : part(read, kept, new Progress(scan, after, reached, position, matched));
    }

    /** Returns a part that passes over messages which no node can read. */
    QueuePart skip(QueueRead read, long messages) {
        return part(
                read, List.of(), new Progress(scan, after, after, read.range().from() + messages, 0));
    }

    /** Finds the first position that the scan has not passed, by binary search. An unavailable one counts as such. */
    private long seek(ChunkRange range, ChunkSource source, Supplier<PayloadReader> payloads) {
        long low = range.from();
        long high = range.to();
        for (long probe = low; low < high; probe = (low + high) / 2) { // a scan that continues needs one probe
            SpilledEntry entry = new RunCursor(range.startingAt(probe), source, 1, payloads).next();
            if (entry != null && entry.order() <= after) {
                low = probe + 1;
            } else {
                high = probe;
            }
        }
        return low;
    }

    private static QueuePart part(QueueRead read, List<SpilledEntry> kept, Progress progress) {
        return new QueuePart(
                read.queue(),
                read.range().run(),
                read.range().from(),
                List.of(),
                kept,
                RunSize.ZERO,
                RunFront.unknown(read.nowMillis()),
                false,
                TenantSizes.NONE,
                progress);
    }
}
