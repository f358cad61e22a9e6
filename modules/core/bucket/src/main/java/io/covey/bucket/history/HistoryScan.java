package io.covey.bucket.history;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.HistoryWindow;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.EntryRing;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The position of a rewind or a count in the history of one queue. It is replicated, so it survives a failover. */
final class HistoryScan {
    /** The most entries in memory that one step examines. */
    private static final int STEP_ENTRIES_MAX = 65_536;

    private HistoryWindow window;
    private long matched;

    /** The last run that was read, up to where it was read. Without it, the next read searches from the first run. */
    private @Nullable ChunkRange passed;

    /** When the caller of a count has last asked for it. */
    long polledAtMillis;

    HistoryScan(HistoryWindow window) {
        this.window = window;
    }

    HistoryWindow window() {
        return window;
    }

    long matched() {
        return matched;
    }

    /** Reverts the count of a match that was dropped before its delivery. */
    void unmatch() {
        matched = Math.max(0, matched - 1);
    }

    boolean isComplete() {
        return window.after() >= window.last();
    }

    long bytes() {
        return 128 + 2L * window.filter().length();
    }

    private void moveTo(long stamp) {
        window = new HistoryWindow(window.scan(), Math.min(stamp, window.last()), window.last(), window.filter());
    }

    /**
     * Continues through the entries in memory, up to the first on disk.
     *
     * @param taker receives each match, and returns whether it takes another
     */
    void step(Backlog history, List<HistoryWindow.Recalled> recalled, long nowMillis, Predicate<QueuedMessage> taker) {
        HistoryWindow selection = window.excluding(recalled);
        Predicate<QueuedMessage> selected =
                entry -> selection.matches(entry.held().message(), entry.order(), nowMillis);
        SpilledQueue spilled = history.spilled();
        if (passes(history.head(), selected, taker)
                && (spilled == null || (nextOnDisk(history) == null && passes(spilled.tail(), selected, taker)))) {
            moveTo(window.last());
        }
    }

    /** Returns whether the scan has reached the end of the entries. */
    private boolean passes(EntryRing entries, Predicate<QueuedMessage> selected, Predicate<QueuedMessage> taker) {
        int next = firstUnpassed(entries);
        int end = Math.min(entries.size(), next + STEP_ENTRIES_MAX);
        long reached = window.after();
        boolean wanted = true;
        for (; next < end && wanted && reached < window.last(); next++) {
            QueuedMessage entry = Objects.requireNonNull(entries.at(next));
            reached = entry.order();
            if (reached <= window.last() && selected.test(entry)) {
                matched++;
                wanted = taker.test(entry);
            }
        }
        moveTo(reached);
        return next == entries.size();
    }

    private int firstUnpassed(EntryRing entries) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Objects.requireNonNull(entries.at(middle)).order() <= window.after()) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns what the scan must read next, or null if it continues in memory. */
    @Nullable
    ChunkRange nextOnDisk(Backlog history) {
        SpilledQueue spilled = history.spilled();
        if (spilled == null
                || isComplete()
                || firstUnpassed(history.head()) < history.head().size()) {
            return null;
        }
        List<SpilledRun> runs = spilled.runs();
        for (int i = 0; passed != null && i < runs.size(); i++) {
            ChunkRange run = runs.get(i).range();
            // If the run starts later, a rewrite may have moved unread messages into an earlier run.
            if (run.run().equals(passed.run()) && run.from() <= passed.to()) {
                if (passed.to() < run.to()) {
                    return run.startingAt(passed.to());
                }
                return i + 1 < runs.size() ? runs.get(i + 1).range() : null;
            }
        }
        return runs.get(0).range();
    }

    /** Applies the result of a read. Returns false if it is outdated or a duplicate [exactly once]. */
    boolean advance(Backlog history, QueuePart part, HistoryWindow.Progress progress) {
        ChunkRange next = nextOnDisk(history);
        if (next == null
                || !next.run().equals(part.run())
                || next.from() != part.from()
                || progress.before() != window.after()) {
            return false;
        }
        passed = new ChunkRange(part.run(), part.from(), progress.position());
        matched += progress.matched();
        moveTo(progress.after());
        return true;
    }

    static void write(ByteWriter out, HistoryScan scan) {
        HistoryWindow window = scan.window;
        out.i64(window.scan()).varLong(window.after()).varLong(window.last()).string(window.filter());
        out.varLong(scan.matched).varLong(scan.polledAtMillis).bool(scan.passed != null);
        if (scan.passed != null) {
            scan.passed.write(out);
        }
    }

    static HistoryScan read(ByteReader in) {
        HistoryScan scan = new HistoryScan(new HistoryWindow(in.i64(), in.varLong(), in.varLong(), in.string()));
        scan.matched = in.varLong();
        scan.polledAtMillis = in.varLong();
        scan.passed = in.bool() ? ChunkRange.read(in) : null;
        return scan;
    }
}
