package io.covey.sink;

import io.covey.broker.sink.SinkPort;
import io.covey.broker.sink.SinkQueueReader;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.Issuer;
import io.covey.protocol.Message;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The entries that a reader has received and not yet acknowledged, oldest first. Confined to its event loop. */
final class QueueEntries implements Iterable<QueueEntries.Entry> {
    private final ArrayDeque<Entry> entries = new ArrayDeque<>();

    record Entry(long sequence, Message message) {
        long position() {
            return QueuedRow.position(message.publishedAtMillis(), sequence);
        }
    }

    /** What one entry is copied to: any number of messages for one queue. */
    record Append(String queue, List<Message> messages) {}

    /** Receives the outcome of {@link #copy}. */
    interface CopyCallback {
        /** @param rejection the quota that rejected the entry after the first {@code copied} ones, or null */
        void done(int copied, @Nullable QuotaReason rejection);
    }

    /** The progress of one {@link #copy}. */
    private static final class Copy {
        private int outstanding;
        private int copied;
        private @Nullable QuotaReason rejection;

        void confirmed(int index, @Nullable QuotaReason rejected, CopyCallback callback) {
            if (rejected != null && index < copied) {
                copied = index;
                rejection = rejected;
            }
            if (--outstanding == 0) {
                callback.done(copied, rejection);
            }
        }
    }

    void add(long sequence, Message message) {
        entries.add(new Entry(sequence, message));
    }

    int size() {
        return entries.size();
    }

    Entry first() {
        return entries.element();
    }

    @Override
    public Iterator<Entry> iterator() {
        return entries.iterator();
    }

    /** Removes the first entries, here and from their queue. */
    void acknowledge(int count, SinkQueueReader reader) {
        if (count > 0) {
            long first = first().sequence();
            for (int i = 0; i < count; i++) {
                entries.remove();
            }
            reader.acknowledge(first, first + count - 1);
        }
    }

    /**
     * Appends the first entries to other queues. Those deduplicate by position, so a reader that takes over before the
     * acknowledgement can copy the entries again [exactly once].
     *
     * @param source the identity of the queue that these entries are from
     */
    void copy(int count, SinkPort port, String source, Function<Message, Append> convert, CopyCallback callback) {
        Copy copy = new Copy();
        copy.outstanding = count;
        copy.copied = count;
        long floor = first().position();
        Iterator<Entry> remaining = entries.iterator();
        for (int i = 0; i < count; i++) {
            int index = i;
            Entry entry = remaining.next();
            Append converted = convert.apply(entry.message());
            if (converted.messages().isEmpty()) {
                port.loop().submit(() -> copy.confirmed(index, null, callback));
                continue;
            }
            port.append(
                    converted.queue(),
                    converted.messages(),
                    new DeduplicationId(Issuer.QUEUE.source(source), 0, entry.position(), floor),
                    rejected -> copy.confirmed(index, rejected, callback));
        }
    }
}
