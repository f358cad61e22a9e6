package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a {@link BroadcastLog} that a recall selects. The log is searched once for all its sessions, each of
 * which then cuts the matches out of its own ranges. The log deletes a message when no session waits for it any more.
 */
public final class LogMatches {
    private static final int BYTES = 192;
    private static final int MATCH_BYTES = 192;

    private final Key key;

    /** The end of the log when the search began. */
    private final long end;

    /** The matches by the position of their end. */
    private final NavigableMap<Long, Match> matches = new TreeMap<>();

    // The position at which the search continues, and its Bookmark.bytes.
    private long next;
    private long nextBytes;

    /** Names a log within its bucket. */
    public record Key(long audience, int lifetimeClass) {
        public static Key of(BroadcastLog log) {
            return new Key(log.audience().id(), log.lifetimeClass());
        }
    }

    /** Consecutive messages with the same verdict. Its bookmarks are not those of the log. */
    record Match(Verdict verdict, Bookmark from, Bookmark to) {}

    public LogMatches(BroadcastLog log) {
        this(Key.of(log), log.end().position);
    }

    private LogMatches(Key key, long end) {
        this.key = key;
        this.end = end;
    }

    public Key key() {
        return key;
    }

    public boolean isComplete() {
        return next >= end;
    }

    public long bytes() {
        return BYTES + (long) MATCH_BYTES * matches.size();
    }

    /** Returns the matches that overlap a range of positions. */
    List<Match> within(long from, long to) {
        return from >= to
                ? List.of()
                : matches.tailMap(from, false).values().stream()
                        .takeWhile(match -> match.from.position < to)
                        .toList();
    }

    /** Returns the run that must be surveyed next, or null. All runs precede the messages that are only in memory. */
    private LogStorage.@Nullable Run nextRun(BroadcastLog log) {
        LogStorage.Run run = isComplete() ? null : log.storage().runFrom(next);
        return run != null && run.first() < end ? run : null;
    }

    public boolean needsSurvey(BroadcastLog log) {
        return nextRun(log) != null;
    }

    /** Searches up to {@code max} messages in memory, unless older ones need a survey. Returns their count. */
    public int search(BroadcastLog log, RecallSelector selector, int max) {
        int searched = 0;
        while (searched < max && !isComplete() && !needsSurvey(log)) {
            Bookmark at = log.storage().unwrittenFrom(next);
            if (at == null || at.position >= end) {
                next = end;
            } else {
                QueuedMessage entry = Objects.requireNonNull(log.storage().inMemory(at.position));
                add(selector.judge(entry.held().message(), false), at, at.plus(1, entry.queueBytes()));
                searched++;
            }
        }
        return searched;
    }

    /** Returns the next survey, or null if none is needed. */
    public @Nullable QueueRead plan(BroadcastLog log, RunSurvey.Request request) {
        LogStorage.Run run = nextRun(log);
        return run == null
                ? null
                : QueueRead.surveying(
                        log.audience().name(), rest(run), run.onDisk().size(), TenantSizes.NONE, request);
    }

    private ChunkRange rest(LogStorage.Run run) {
        return new ChunkRange(
                run.onDisk().id(), Math.max(next, run.first()) - run.offset(), Math.min(end, run.end()) - run.offset());
    }

    /** Records a survey, and returns false if it is stale or belongs to another log. */
    public boolean apply(BroadcastLog log, QueuePart part, RunSurvey survey) {
        LogStorage.Run run = nextRun(log);
        if (run == null || !run.onDisk().id().equals(part.run()) || rest(run).from() != part.from()) {
            return false;
        }
        Bookmark at = next > run.first() ? new Bookmark(next, nextBytes) : new Bookmark(run.first(), run.firstBytes());
        for (RunSurvey.Piece piece : survey.pieces()) {
            at.order = piece.order();
            at.publishedAtMillis = piece.publishedAtMillis();
            Bookmark to = at.plus(piece.messages(), piece.size().queueBytes());
            add(piece.verdict(), at, to);
            at = to.copy();
        }
        return true;
    }

    private void add(Verdict verdict, Bookmark from, Bookmark to) {
        next = to.position;
        nextBytes = to.bytes;
        if (verdict != Verdict.UNSELECTED) {
            Match previous = matches.get(from.position);
            boolean continues =
                    previous != null && previous.verdict == verdict && matches.remove(from.position, previous);
            matches.put(to.position, new Match(verdict, continues ? Objects.requireNonNull(previous).from : from, to));
        }
    }

    public static void write(ByteWriter out, LogMatches log) {
        out.varLong(log.key.audience).u8(log.key.lifetimeClass).varLong(log.end);
        out.varLong(log.next).varLong(log.nextBytes).varInt(log.matches.size());
        for (Match match : log.matches.values()) {
            match.from.write(out.u8(match.verdict.ordinal()));
            match.to.write(out);
        }
    }

    public static LogMatches read(ByteReader in) {
        LogMatches log = new LogMatches(new Key(in.varLong(), in.u8()), in.varLong());
        log.next = in.varLong();
        log.nextBytes = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            Match match = new Match(Verdict.values()[in.u8()], Bookmark.read(in), Bookmark.read(in));
            log.matches.put(match.to.position, match);
        }
        return log;
    }
}
