package io.covey.bucket.broadcast;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.slot.UnorderedList;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What one session has yet to get from one {@link Audience}: a range in each of its logs, which the methods select by
 * index. The span is open while the session is a member, and its ranges then end where the logs end.
 */
final class Span extends UnorderedList.Element {
    /** The size of a subscription includes an open span, which replaces its entry in the trie. */
    static final int CLOSED_BYTES = 96;

    private static final Bookmark[] NONE = {};

    private final BroadcastReader reader;
    private final Audience audience;

    /** Lacks the logs that were created after the session joined, whose ranges start at 0. */
    private Bookmark[] starts = NONE;

    private Bookmark @Nullable [] ends;

    /** The reader's next span. */
    @Nullable
    Span next;

    private Span(BroadcastReader reader, Audience audience) {
        this.reader = reader;
        this.audience = audience;
    }

    /** Returns an open span that starts with the audience's next message. */
    static Span open(BroadcastReader reader, Audience audience) {
        Span span = new Span(reader, audience);
        audience.spans++;
        span.starts =
                span.bookmarks(span.logs(), log -> log.use(log.end(), 1, 0).awaitedSince(reader.offlineSinceMillis()));
        audience.add(span);
        return span;
    }

    private Bookmark[] bookmarks(int logs, Function<BroadcastLog, Bookmark> ofLog) {
        Bookmark[] bookmarks = logs == 0 ? NONE : new Bookmark[logs];
        Arrays.setAll(bookmarks, index -> ofLog.apply(log(index)));
        return bookmarks;
    }

    BroadcastReader reader() {
        return reader;
    }

    Audience audience() {
        return audience;
    }

    boolean isOpen() {
        return ends == null;
    }

    int logs() {
        return ends == null ? audience.logs().size() : ends.length;
    }

    BroadcastLog log(int index) {
        return audience.logs().get(index);
    }

    private Bookmark start(int index) {
        return index < starts.length ? starts[index] : log(index).bookmarkAt(0);
    }

    /** Returns the start of a range without its dropped messages. */
    Bookmark from(int index) {
        Bookmark start = start(index);
        Bookmark front = log(index).front();
        if (start.position >= front.position) {
            return start;
        }
        return front.position < to(index).position ? front : to(index);
    }

    Bookmark to(int index) {
        return ends == null ? log(index).end() : ends[index];
    }

    long size(int index) {
        return to(index).position - from(index).position;
    }

    long size() {
        long size = 0;
        for (int i = 0; i < logs(); i++) {
            size += size(i);
        }
        return size;
    }

    long bytes() {
        long bytes = 0;
        for (int i = 0; i < logs(); i++) {
            bytes += to(i).bytes - from(i).bytes;
        }
        return bytes;
    }

    boolean hasUnreportedDrops() {
        for (int i = 0; i < logs(); i++) {
            if (start(i).position != from(i).position) {
                return true;
            }
        }
        return false;
    }

    void forEachUnreportedDrop(int index, Consumer<DropReport> action) {
        log(index)
                .forEachDrop(
                        start(index).position,
                        from(index).position,
                        reader.queue().clientId(),
                        action);
    }

    /** Reports the dropped messages of a range, and removes the others before a position. */
    void advance(int index, Bookmark position) {
        Bookmark start = start(index);
        if (start.position == position.position) {
            return;
        }
        forEachUnreportedDrop(index, reader.queue()::reportCounted);
        BroadcastLog log = log(index);
        log.recordDrops(start.position, from(index).position, reader.queue().clientId());
        Bookmark moved = log.use(position, 1, 0).awaitedSince(reader.offlineSinceMillis());
        log.countQueued(from(index), moved, -1);
        if (index >= starts.length) {
            Bookmark[] all = new Bookmark[logs()];
            Arrays.setAll(all, this::start);
            starts = all;
        }
        starts[index] = moved;
        log.use(start, -1, 0);
    }

    /** Like {@link #advance}, and records the outcomes of the tracked messages that it removes. */
    void drop(int index, Bookmark position, String reason) {
        log(index)
                .recordOutcomes(
                        from(index).position, position.position, reader.queue().clientId(), reason);
        advance(index, position);
    }

    /** Moves the messages of a range before a position to a closed span of their own, which follows this one. */
    void splitOff(int index, Bookmark position) {
        Span front = new Span(reader, audience);
        BroadcastLog split = log(index);
        Bookmark from = from(index);
        audience.spans++;
        front.starts = bookmarks(
                index + 1,
                log -> log.use(log == split ? from : log.end(), 1, 0).awaitedSince(reader.offlineSinceMillis()));
        front.endAt(bookmarks(index + 1, log -> log.use(log == split ? position : log.end(), 0, 1)));
        split.countQueued(front.from(index), front.to(index), 1);
        advance(index, front.to(index));
        front.next = next;
        next = front;
    }

    /** Removes the last message of a range of a closed span. */
    void shorten(int index, QueuedMessage last) {
        BroadcastLog log = log(index);
        Bookmark end = to(index);
        Bookmark moved = log.use(new Bookmark(end.position - 1, end.bytes - last.queueBytes()), 0, 1);
        log.countQueued(moved, end, -1);
        Objects.requireNonNull(ends)[index] = moved;
        log.use(end, 0, -1);
    }

    void close() {
        audience.remove(this);
        endAt(bookmarks(logs(), log -> log.use(log.end(), 0, 1)));
    }

    private void endAt(Bookmark[] bookmarks) {
        ends = bookmarks;
        reader.audiences().memoryAccount().add(CLOSED_BYTES);
    }

    /** Returns whether the span is closed, and the audience has had no message since. */
    boolean canReopen() {
        return !isOpen()
                && logs() == audience.logs().size()
                && IntStream.range(0, logs()).allMatch(i -> to(i).position == log(i).end().position);
    }

    void reopen() {
        releaseEnds();
        audience.add(this);
        for (int i = 0; i < logs(); i++) {
            start(i).awaitedSince(reader.offlineSinceMillis());
        }
    }

    private void releaseEnds() {
        for (int i = 0; i < logs(); i++) {
            log(i).use(to(i), 0, -1);
        }
        ends = null;
        reader.audiences().memoryAccount().add(-CLOSED_BYTES);
    }

    /** Releases a closed span without messages. */
    void release() {
        for (int i = 0; i < logs(); i++) {
            advance(i, to(i));
            log(i).use(start(i), -1, 0);
        }
        releaseEnds();
        if (--audience.spans == 0) {
            reader.audiences().remove(audience);
        }
    }

    void write(ByteWriter out) {
        int written = logs();
        while (isOpen() && written > 0 && start(written - 1).position == 0) {
            written--; // a new log must not change the bytes of a dormant session
        }
        out.varLong(audience.id()).varInt(written);
        for (int i = 0; i < written; i++) {
            out.varLong(start(i).position);
        }
        out.bool(isOpen());
        for (int i = 0; !isOpen() && i < logs(); i++) {
            out.varLong(to(i).position);
        }
    }

    /** Reads a span without changing its audience or its logs. */
    static Span read(BroadcastReader reader, ByteReader in) {
        Span span = new Span(reader, reader.audiences().withId(in.varLong()));
        int logs = ListCodec.count(in);
        span.starts = span.bookmarks(logs, log -> log.bookmarkAt(in.varLong()));
        span.ends = in.bool() ? null : span.bookmarks(logs, log -> log.bookmarkAt(in.varLong()));
        return span;
    }

    /** Adds a span from a snapshot to its audience, its bookmarks and the bucket's totals. */
    void restore() {
        audience.spans++;
        if (ends == null) {
            audience.add(this);
        } else {
            endAt(ends);
        }
        for (int i = 0; i < logs(); i++) {
            log(i).use(start(i), 1, 0).awaitedSince(reader.offlineSinceMillis());
            if (!isOpen()) {
                log(i).use(to(i), 0, 1);
            }
            log(i).countQueued(from(i), to(i), 1);
        }
    }
}
