package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.PendingBroadcasts;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpilledRun;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the {@link Span}s of one session in the order of their messages. It exists while the session is in an audience
 * or has messages in a log.
 */
public final class BroadcastReader implements PendingBroadcasts {
    private final Audiences audiences;
    private final DeliveryQueue queue;

    /** A linked list, because most sessions have one span. */
    private @Nullable Span spans;

    private long offlineSinceMillis;

    /** The messages of a span in one log. */
    record Range(Span span, int index) {
        BroadcastLog log() {
            return span.log(index);
        }

        Bookmark from() {
            return span.from(index);
        }

        Bookmark to() {
            return span.to(index);
        }

        @Nullable
        QueuedMessage first() {
            return log().storage().inMemory(from().position);
        }

        @Nullable
        QueuedMessage last() {
            return log().storage().inMemory(to().position - 1);
        }

        Bookmark second() {
            return from().plus(1, Objects.requireNonNull(first()).queueBytes());
        }
    }

    private BroadcastReader(Audiences audiences, DeliveryQueue queue) {
        this.audiences = audiences;
        this.queue = queue;
    }

    /** Returns the reader of a queue, or null. */
    public static @Nullable BroadcastReader of(DeliveryQueue queue) {
        return (BroadcastReader) queue.backlog().broadcasts();
    }

    /** Returns the reader of a queue, and creates it if necessary. The caller must add a span. */
    static BroadcastReader getOrCreate(Audiences audiences, DeliveryQueue queue, long offlineSinceMillis) {
        BroadcastReader reader = of(queue);
        if (reader == null) {
            reader = new BroadcastReader(audiences, queue);
            queue.backlog().setBroadcasts(reader);
        }
        reader.offlineSinceMillis = offlineSinceMillis;
        return reader;
    }

    /** Returns when the session last disconnected, or {@link Message#NEVER} if it was connected in a snapshot. */
    long offlineSinceMillis() {
        return offlineSinceMillis;
    }

    Audiences audiences() {
        return audiences;
    }

    public DeliveryQueue queue() {
        return queue;
    }

    /** Returns the audiences of which the session is a member. */
    public List<Audience> memberships() {
        return audiencesOf(Span::isOpen);
    }

    /** Returns the logs of the session's audiences whose oldest message it does not wait for. */
    List<BroadcastLog> passedLogs() {
        List<BroadcastLog> passed = new ArrayList<>(0);
        forEachRange(range -> {
            Bookmark front = range.log().front();
            if (range.span.isOpen() && (range.from().position != front.position || range.from().bytes != front.bytes)) {
                passed.add(range.log());
            }
        });
        return passed;
    }

    /** Returns the audience of each span that has messages. */
    public List<Audience> sources() {
        return audiencesOf(span -> span.size() > 0);
    }

    private List<Audience> audiencesOf(Predicate<Span> wanted) {
        List<Audience> found = new ArrayList<>(2);
        for (Span span = spans; span != null; span = span.next) {
            if (wanted.test(span)) {
                found.add(span.audience());
            }
        }
        return found;
    }

    void join(Audience audience) {
        Span span = spans;
        while (span != null && !(span.audience() == audience && span.canReopen())) {
            span = span.next;
        }
        if (span == null) {
            span = Span.open(this, audience);
            add(span);
        } else {
            span.reopen();
        }
        audience.measure(span);
    }

    private void add(Span span) {
        Span last = spans;
        while (last != null && last.next != null) {
            last = last.next;
        }
        if (last == null) {
            spans = span;
        } else {
            last.next = span;
        }
    }

    /** Leaves all audiences. Their messages so far stay queued. */
    public void leave() {
        for (Span span = spans; span != null; span = span.next) {
            if (span.isOpen()) {
                span.close();
            }
        }
        reportDrops();
    }

    /** Reports the messages that have expired or were evicted from the logs. */
    public void reportDrops() {
        forEachRange(range -> range.span.advance(range.index, range.from()));
        releaseFinished();
    }

    /** Returns whether {@link #reportDrops} would change anything. */
    public boolean hasUnreportedDrops() {
        for (Span span = spans; span != null; span = span.next) {
            if (span.hasUnreportedDrops() || (!span.isOpen() && span.size() == 0)) {
                return true;
            }
        }
        return false;
    }

    /** Replaces this reader in its audiences by the slot of its dormant session. Returns whether it needs a read. */
    public boolean detach(int slot) {
        for (Span span = spans; span != null; span = span.next) {
            if (span.isOpen()) {
                span.audience().detach(span, slot);
            }
        }
        return audiences.requests().detach(this, slot);
    }

    /** Reverts {@link #detach} for the decoded reader. */
    public void attach(int slot, boolean requested) {
        for (Span span = spans; span != null; span = span.next) {
            if (span.isOpen()) {
                span.audience().attach(span, slot);
            }
        }
        audiences.requests().attach(this, slot);
        if (requested) {
            requestRead();
        }
    }

    private void forEachRange(Consumer<Range> action) {
        for (Span span = spans; span != null; span = span.next) {
            for (int i = 0; i < span.logs(); i++) {
                action.accept(new Range(span, i));
            }
        }
    }

    /** Returns the ranges that have messages. */
    List<Range> ranges() {
        List<Range> ranges = new ArrayList<>();
        forEachRange(ranges::add);
        ranges.removeIf(range -> range.span.size(range.index) == 0);
        return ranges;
    }

    private void releaseFinished() {
        Span kept = null;
        for (Span span = spans; span != null; span = span.next) {
            if (span.isOpen() || span.size() > 0) {
                kept = span;
                continue;
            }
            span.release();
            if (kept == null) {
                spans = span.next;
            } else {
                kept.next = span.next;
            }
        }
        if (spans == null) {
            queue.backlog().setBroadcasts(null);
            audiences.requests().remove(this);
        }
    }

    @Override
    public int size() {
        long size = 0;
        for (Span span = spans; span != null; span = span.next) {
            size += span.size();
        }
        return (int) size;
    }

    @Override
    public long bytes() {
        long bytes = 0;
        for (Span span = spans; span != null; span = span.next) {
            bytes += span.bytes();
        }
        return bytes;
    }

    @Override
    public long firstOrder() {
        long order = NONE;
        for (Span span = spans; span != null; span = span.next) {
            for (int i = 0; i < span.logs(); i++) {
                order = span.size(i) > 0 ? Math.min(order, span.from(i).order) : order;
            }
        }
        return order;
    }

    private Range oldest() {
        long order = firstOrder();
        for (Span span = spans; span != null; span = span.next) {
            for (int i = 0; i < span.logs(); i++) {
                if (span.size(i) > 0 && span.from(i).order == order) {
                    return new Range(span, i);
                }
            }
        }
        throw new IllegalStateException("no broadcast is queued for " + queue.clientId());
    }

    /** Returns the range with the newest message, or null if that may be on disk. */
    private @Nullable Range newest() {
        List<Range> ranges = ranges();
        return ranges.stream().anyMatch(range -> range.last() == null)
                ? null
                : Collections.max(
                        ranges,
                        Comparator.comparingLong(
                                range -> Objects.requireNonNull(range.last()).order()));
    }

    @Override
    public @Nullable QueuedMessage first() {
        return oldest().first();
    }

    @Override
    public OptionalLong recallOfFirst() {
        Range range = oldest();
        return range.log().recalls().isEmpty()
                ? OptionalLong.empty()
                : range.log().recallOf(Objects.requireNonNull(range.first()), queue.clientId());
    }

    @Override
    public RunFront front() {
        Bookmark from = oldest().from();
        return new RunFront(from.publishedAtMillis, Message.NEVER, from.queueBytes);
    }

    @Override
    public @Nullable QueuedMessage last() {
        Range range = newest();
        return range == null ? null : range.last();
    }

    @Override
    public QueuedMessage removeFirst() {
        Range range = oldest();
        QueuedMessage copy = copy(Objects.requireNonNull(range.first()), range.log());
        range.span.advance(range.index, range.second());
        releaseFinished();
        return copy;
    }

    @Override
    public QueuedMessage removeLast() {
        Range range = Objects.requireNonNull(newest());
        QueuedMessage copy = copy(Objects.requireNonNull(range.last()), range.log());
        range.span.shorten(range.index, copy);
        releaseFinished();
        return copy;
    }

    private QueuedMessage copy(QueuedMessage entry, BroadcastLog log) {
        QueuedMessage copy = new QueuedMessage(entry.held(), entry.qos(), entry.retain(), entry.subscriptionIds());
        if (log.recallOf(entry, queue.clientId()).isPresent()) {
            copy.markRecalled();
        }
        queue.charge(copy);
        return copy;
    }

    /** Returns the log with the oldest message. There must be one. */
    public BroadcastLog firstLog() {
        return oldest().log();
    }

    /** Returns the size of the session's messages in one log. */
    public long bytesIn(BroadcastLog log) {
        long[] bytes = {0};
        forEachRange(range -> bytes[0] += range.log() == log ? range.to().bytes - range.from().bytes : 0);
        return bytes[0];
    }

    /**
     * Evicts the oldest message, which must be in memory, for all sessions: evicting it for one would free nothing.
     * Returns how many messages the sessions have lost together.
     */
    public long evictFirst(DropReport.Cause cause, long limit) {
        Range range = oldest();
        Message message = Objects.requireNonNull(range.first()).held().message();
        return range.log().dropBefore(range.second(), DropReport.of("", cause, limit, message));
    }

    @Override
    public int clear(String reason) {
        int count = size();
        forEachRange(range -> range.span.drop(range.index, range.to(), reason));
        releaseFinished();
        return count;
    }

    @Override
    public void forEachInMemory(Consumer<QueuedMessage> action) {
        forEachRange(range -> range.log()
                .storage()
                .forEachInMemory(range.from().position, range.to().position, entry -> {
                    if (range.log().recallOf(entry, queue.clientId()).isEmpty()) {
                        action.accept(entry);
                    }
                }));
    }

    @Override
    public void follow(QueuedMessage entry) {
        entry.setOrder(firstOrder() == NONE ? 0 : audiences.lastOrder());
        measure();
    }

    private void measure() {
        for (Span span = spans; span != null; span = span.next) {
            if (span.isOpen()) {
                span.audience().measure(span);
            }
        }
    }

    @Override
    public long unreportedDrops(boolean expired) {
        if (!hasUnreportedDrops()) {
            return 0;
        }
        long[] count = {0};
        forEachRange(range -> range.span.forEachUnreportedDrop(
                range.index, drop -> count[0] += drop.isExpiry() == expired ? drop.count() : 0));
        return count[0];
    }

    @Override
    public void requestRead() {
        if (!audiences.runs().isEmpty()) {
            audiences.requests().add(this);
        }
    }

    /** Has the oldest messages loaded although the session has no consumer, so that they can be dropped. */
    public void requestLoad() {
        audiences.requests().force(this);
    }

    /** Returns the read that loads the oldest messages, which must be on disk. It drops none, because others share it. */
    public QueueRead nextRead(long keepBytes) {
        Range range = oldest();
        LogStorage.Run run = range.log().storage().runAt(range.from().position);
        SpilledRun onDisk = run.onDisk();
        return new QueueRead(
                QueueName.ofBroadcastReader(queue.clientId()),
                onDisk.range().startingAt(range.from().position - run.offset()),
                onDisk.size().share(run.end() - range.from().position, onDisk.messages()),
                QueueRead.Excess.NONE,
                Math.max(1, Math.min(keepBytes, range.to().bytes - range.from().bytes)),
                false,
                QueueLimits.BUCKET_DEFAULTS,
                0);
    }

    /** Drops the messages that a salvage has found unreadable, unless the part is stale. */
    public void skipUnreadable(QueuePart part) {
        LogStorage.Run run = audiences.runs().get(part.run());
        if (run == null || size() == 0) {
            return;
        }
        Range range = oldest();
        if (range.log() == run.log() && range.from().position == part.from() + run.offset()) {
            long count = Math.min(part.messages(), range.span.size(range.index));
            long bytes = Math.min(part.size().queueBytes(), range.to().bytes - range.from().bytes);
            range.span.drop(range.index, range.from().plus(count, bytes), DropReport.Cause.UNREADABLE.reason());
            queue.reportDropped(part.drops().get(0).report(part.queue()).forReceiver(queue.clientId(), count));
            releaseFinished();
        }
    }

    /** Writes the spans of a queue, if any. */
    public static void write(DeliveryQueue queue, ByteWriter out) {
        BroadcastReader reader = of(queue);
        for (Span span = reader == null ? null : reader.spans; span != null; span = span.next) {
            span.write(out.bool(true));
        }
        out.bool(false);
    }

    /** Reads what {@link #write} wrote, after the rest of the queue. */
    public static void read(Audiences audiences, DeliveryQueue queue, long offlineSinceMillis, QueueDecoder snapshot) {
        while (snapshot.in().bool()) {
            BroadcastReader reader = getOrCreate(audiences, queue, offlineSinceMillis);
            Span span = Span.read(reader, snapshot.in());
            reader.add(span);
            if (!snapshot.isDormant()) {
                span.restore();
                reader.measure();
            }
        }
    }
}
