package io.covey.bucket.migration;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.NavigableMap;
import java.util.TreeMap;

/** What one import has done in a bucket. The items arrive in order, so a number and its exceptions describe them all. */
final class ImportProgress {
    /** What earlier runs have done with an item. The ordinals are serialized. */
    enum State {
        NEW,
        STORED,
        SKIPPED,
        /** It was a retained message, and its topic had a newer one. */
        SUPERSEDED,
        /** It may be one of the exceptions that were evicted. */
        UNKNOWN
    }

    /** A session that the import has created, and the last item that it has stored there. */
    private record OpenQueue(long incarnation, long number) {
        static final OpenQueue NONE = new OpenQueue(0, 0);

        boolean accepts(long sessionIncarnation, long itemNumber) {
            return incarnation != 0 && incarnation == sessionIncarnation && itemNumber > number;
        }
    }

    /** The last item of the current run, or 0 if a quota has rejected it. */
    long lastHandled;

    private final NavigableMap<Long, State> exceptions = new TreeMap<>();
    private long highest;
    private long unknownFrom = Long.MAX_VALUE;
    private long unknownTo;
    private OpenQueue newest = OpenQueue.NONE;
    /** Separate from {@link #newest}, so that a run can import skipped sessions before it continues that queue. */
    private OpenQueue retried = OpenQueue.NONE;

    State stateOf(long number) {
        if (number > highest) {
            return State.NEW;
        }
        return exceptions.getOrDefault(
                number, unknownFrom <= number && number <= unknownTo ? State.UNKNOWN : State.STORED);
    }

    void record(long number, State state) {
        highest = Math.max(highest, number);
        if (state == State.STORED) {
            exceptions.remove(number);
        } else if (exceptions.get(number) != State.SUPERSEDED) {
            exceptions.put(number, state);
        }
    }

    /** Returns whether the import has created this session, and an item keeps the order of its queue. */
    boolean mayAppend(long incarnation, long number) {
        return newest.accepts(incarnation, number) || retried.accepts(incarnation, number);
    }

    /** Notes the session that has got an item. Call it before {@link #record}. */
    void appended(long incarnation, long number) {
        if (incarnation == newest.incarnation || (incarnation != retried.incarnation && number > highest)) {
            newest = new OpenQueue(incarnation, number);
        } else {
            retried = new OpenQueue(incarnation, number);
        }
    }

    int exceptionCount() {
        return exceptions.size();
    }

    void evictException() {
        long number = exceptions.pollLastEntry().getKey();
        unknownFrom = Math.min(unknownFrom, number);
        unknownTo = Math.max(unknownTo, number);
    }

    void write(ByteWriter out) {
        out.varLong(highest).varLong(lastHandled).i64(unknownFrom).varLong(unknownTo);
        out.varLong(newest.incarnation).varLong(newest.number);
        out.varLong(retried.incarnation).varLong(retried.number);
        out.varInt(exceptions.size());
        exceptions.forEach((number, state) -> out.varLong(number).u8(state.ordinal()));
    }

    static ImportProgress read(ByteReader in) {
        ImportProgress progress = new ImportProgress();
        progress.highest = in.varLong();
        progress.lastHandled = in.varLong();
        progress.unknownFrom = in.i64();
        progress.unknownTo = in.varLong();
        progress.newest = new OpenQueue(in.varLong(), in.varLong());
        progress.retried = new OpenQueue(in.varLong(), in.varLong());
        for (int i = ListCodec.count(in); i > 0; i--) {
            progress.exceptions.put(in.varLong(), State.values()[in.u8()]);
        }
        return progress;
    }
}
