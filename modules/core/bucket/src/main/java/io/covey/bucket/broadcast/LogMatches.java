package io.covey.bucket.broadcast;

import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.model.recall.VerdictMap;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a {@link BroadcastLog} that a recall selects. The log is searched once for all its sessions. Each then
 * counts the matches in its own ranges, and cuts them out if they are few.
 */
public final class LogMatches {
    private static final int BYTES = 192;
    private static final int MATCH_BYTES = 192;

    /** Above this number, the matches are scattered, and only counted. Replay depends on the value. */
    private static final int MATCHES_MAX = 64;

    private final Key key;

    /** The end of the log when the search began. */
    private final long end;

    /** The matches by the position of their end. */
    private final NavigableMap<Long, Match> matches = new TreeMap<>();

    // The position at which the search continues, and its Bookmark.bytes.
    private long next;
    private long nextBytes;

    /** The rules of the earlier recalls that {@link Key#variant} stands for. */
    private final List<RecallRule> earlier;

    /** The verdicts from {@link #start} on. Null for {@code RecallScope.SWEPT}, which records every match instead. */
    private final @Nullable VerdictMap verdicts;

    private final long start;
    private boolean scattered;

    /**
     * Names a log within its bucket.
     *
     * @param variant the sum of the ids of the log's earlier recalls that apply to the sessions, or 0
     */
    public record Key(long audience, int lifetimeClass, long variant) {
        /** Returns the key for one session and a recall. */
        public static Key of(BroadcastLog log, String clientId, MaintenanceCommand.Recall recall) {
            long variant = earlier(log, clientId, recall)
                    .mapToLong(each -> each.command().id())
                    .sum();
            return new Key(log.audience().id(), log.lifetimeClass(), variant);
        }
    }

    private static Stream<LogRecall> earlier(BroadcastLog log, String clientId, MaintenanceCommand.Recall recall) {
        return log.recalls().stream()
                .filter(each -> recall.scope() != RecallScope.SWEPT
                        && each.command().id() != recall.id()
                        && each.command().selects(clientId));
    }

    /** Consecutive messages with the same verdict. Its bookmarks are not those of the log. */
    record Match(Verdict verdict, Bookmark from, Bookmark to) {}

    /** Starts the search of a log for one session, and for all others with the same {@link Key}. */
    public LogMatches(BroadcastLog log, String clientId, MaintenanceCommand.Recall recall) {
        this(
                Key.of(log, clientId, recall),
                log.end().position,
                earlier(log, clientId, recall).map(LogRecall::rule).toList(),
                log.front().position,
                recall.scope() == RecallScope.SWEPT ? null : new VerdictMap());
    }

    private LogMatches(Key key, long end, List<RecallRule> earlier, long start, @Nullable VerdictMap verdicts) {
        this.key = key;
        this.end = end;
        this.earlier = earlier;
        this.start = start;
        this.verdicts = verdicts;
    }

    public Key key() {
        return key;
    }

    public boolean isComplete() {
        return next >= end;
    }

    public long bytes() {
        return BYTES + (long) MATCH_BYTES * matches.size() + (verdicts == null ? 0 : verdicts.bytes());
    }

    /** Returns whether {@link #within} lacks the later matches. */
    boolean isScattered() {
        return scattered;
    }

    /** Counts the selected messages in a range of positions. Requires a scope other than {@code RecallScope.SWEPT}. */
    RecallCounts count(long from, long to) {
        return Objects.requireNonNull(verdicts).count(indexOf(from), indexOf(to));
    }

    private int indexOf(long position) {
        return Math.toIntExact(Math.clamp(position, start, Math.max(start, end)) - start);
    }

    private RunSurvey.Request request(long recall, RecallRule rule) {
        return new RunSurvey.Request(recall, rule, earlier, key.variant, verdicts == null ? 0 : RunSurvey.PIECES_MAX);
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
    public int search(BroadcastLog log, long recall, RecallRule rule, int max) {
        RunSurvey.Request request = request(recall, rule);
        int searched = 0;
        while (searched < max && !isComplete() && !needsSurvey(log)) {
            Bookmark at = log.storage().unwrittenFrom(next);
            if (at == null || at.position >= end) {
                next = end;
            } else {
                QueuedMessage entry = Objects.requireNonNull(log.storage().inMemory(at.position));
                Verdict verdict = request.judge(entry.held().message(), false, entry.order());
                if (verdicts != null) {
                    verdicts.set(indexOf(at.position), verdict);
                }
                add(verdict, at, at.plus(1, entry.queueBytes()));
                searched++;
            }
        }
        return searched;
    }

    /** Returns the next survey, or null if none is needed. */
    public @Nullable QueueRead plan(BroadcastLog log, long recall, RecallRule rule) {
        LogStorage.Run run = nextRun(log);
        return run == null
                ? null
                : QueueRead.surveying(
                        log.audience().name(), rest(run), run.onDisk().size(), TenantSizes.NONE, request(recall, rule));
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
        RunSurvey.Detail detail = survey.detail();
        if (detail != null && verdicts != null) {
            if (detail.variant() != key.variant) {
                return false;
            }
            verdicts.setAll(indexOf(part.from() + run.offset()), detail.verdicts());
            scattered |= detail.scattered();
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
        if (verdict != Verdict.UNSELECTED && !scattered) {
            Match previous = matches.get(from.position);
            boolean continues =
                    previous != null && previous.verdict == verdict && matches.remove(from.position, previous);
            matches.put(to.position, new Match(verdict, continues ? Objects.requireNonNull(previous).from : from, to));
            scattered = verdicts != null && matches.size() > MATCHES_MAX;
        }
    }

    public static void write(ByteWriter out, LogMatches log) {
        out.varLong(log.key.audience).u8(log.key.lifetimeClass).varLong(log.end);
        if (log.verdicts != null) {
            ListCodec.write(log.earlier, RecallRule::write, out.i64(log.key.variant));
            log.verdicts.write(out.varLong(log.start));
            out.bool(log.scattered);
        }
        out.varLong(log.next).varLong(log.nextBytes).varInt(log.matches.size());
        for (Match match : log.matches.values()) {
            match.from.write(out.u8(match.verdict.ordinal()));
            match.to.write(out);
        }
    }

    public static LogMatches read(ByteReader in, RecallScope scope) {
        long audience = in.varLong();
        int lifetimeClass = in.u8();
        long end = in.varLong();
        LogMatches log = scope == RecallScope.SWEPT
                ? new LogMatches(new Key(audience, lifetimeClass, 0), end, List.of(), 0, null)
                : new LogMatches(
                        new Key(audience, lifetimeClass, in.i64()),
                        end,
                        ListCodec.read(in, RecallRule::read),
                        in.varLong(),
                        VerdictMap.read(in));
        log.scattered = scope != RecallScope.SWEPT && in.bool();
        log.next = in.varLong();
        log.nextBytes = in.varLong();
        for (int i = ListCodec.count(in); i > 0; i--) {
            Match match = new Match(Verdict.values()[in.u8()], Bookmark.read(in), Bookmark.read(in));
            log.matches.put(match.to.position, match);
        }
        return log;
    }
}
