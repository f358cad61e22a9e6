package io.covey.bucket.recall;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.Groups;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.RecallableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Plans and applies the reads with which a recall searches the disk. */
final class Surveys {
    private static final int READS_MAX = 64;

    /** A survey of a queue with more pieces than this cuts none of them out, so a run splits only a few times. */
    private static final int QUEUE_PIECES_MAX = 7;

    private final SessionTable sessions;
    private final Groups groups;

    /** The positions of a run that are still to be surveyed. */
    private record Rest(int index, SpilledRun run, ChunkRange range) {}

    Surveys(SessionTable sessions, Groups groups) {
        this.sessions = sessions;
        this.groups = groups;
    }

    private @Nullable RecallableQueue peek(QueueName name) {
        if (name.group()) {
            return groups.backlog(name);
        }
        SessionState session = sessions.store().peek(name.name());
        DurableState durable = session == null ? null : session.durable();
        return durable == null ? null : durable.queue();
    }

    /** Returns the first unsurveyed positions that are still on disk, or null. */
    private @Nullable Rest restOf(QueueName name, List<ChunkRange> unsurveyed) {
        RecallableQueue queue = peek(name);
        SpilledQueue spilled = queue == null ? null : queue.backlog().spilled();
        List<SpilledRun> runs = spilled == null ? List.of() : spilled.runs();
        for (ChunkRange wanted : unsurveyed) {
            for (int i = 0; i < runs.size(); i++) {
                ChunkRange present = runs.get(i).range();
                long from = Math.max(present.from(), wanted.from());
                long to = Math.min(present.to(), wanted.to());
                if (from < to && present.run().equals(wanted.run())) {
                    return new Rest(i, runs.get(i), new ChunkRange(wanted.run(), from, to));
                }
            }
        }
        return null;
    }

    /** Forgets the queues whose unsurveyed messages have left the disk. */
    void removeFinished(RecallJob job) {
        job.unsurveyed.entrySet().removeIf(queue -> restOf(queue.getKey(), queue.getValue()) == null);
    }

    boolean needsReads(RecallJob job) {
        return !job.unsurveyed.isEmpty()
                || job.logs.values().stream().anyMatch(matches -> {
                    BroadcastLog log =
                            matches.isComplete() ? null : sessions.audiences().find(matches.key());
                    return log != null && matches.needsSurvey(log);
                });
    }

    /** Adds the next surveys of a job to a plan, as far as that has space. */
    void plan(RecallJob job, List<QueueRead> reads) {
        for (LogMatches matches : job.logs.values()) {
            BroadcastLog log = sessions.audiences().find(matches.key());
            QueueRead read = log == null || isFull(reads) ? null : matches.plan(log, job.command.id(), job.forLogs());
            if (read != null) {
                reads.add(read);
            }
        }
        job.unsurveyed.forEach((name, unsurveyed) -> {
            Rest rest = isFull(reads) ? null : restOf(name, unsurveyed);
            if (rest != null) {
                RunSurvey.Request request = new RunSurvey.Request(
                        job.command.id(),
                        job.ruleFor(name),
                        rest.run.recalls(),
                        0,
                        job.isSwept() ? 0 : QUEUE_PIECES_MAX);
                reads.add(QueueRead.surveying(
                        name, rest.range, rest.run.size(), rest.run.tenants().copy(), request));
            }
        });
    }

    private static boolean isFull(List<QueueRead> reads) {
        return reads.size() >= READS_MAX
                || reads.stream().mapToLong(read -> read.size().queueBytes()).sum() >= RunSurvey.BYTES_MAX;
    }

    /** Applies a survey, and returns false if it is stale. */
    boolean apply(RecallJob job, QueuePart part, RunSurvey survey, long nowMillis, Consumer<DurableState> changed) {
        if (part.queue().isBroadcastLog()) {
            for (LogMatches matches : job.logs.values()) {
                BroadcastLog log = sessions.audiences().find(matches.key());
                if (log != null && matches.apply(log, part, survey)) {
                    return true;
                }
            }
            return false;
        }
        QueueName name = part.queue();
        List<ChunkRange> unsurveyed = job.unsurveyed.getOrDefault(name, List.of());
        Rest rest = restOf(name, unsurveyed);
        long end = part.from() + survey.messages();
        if (rest == null
                || !rest.range.run().equals(part.run())
                || rest.range.from() != part.from()
                || end > rest.range.to()) {
            return false;
        }
        job.count(survey.counts(), name);
        boolean continues = end < rest.range.to();
        RecallRule rule = job.ruleFor(name);
        if (job.removes() && (continues || rule.removed(survey.counts()) > 0)) {
            Consumer<RecallableQueue> remove = queue ->
                    queue.reportRecalled(new QueueRecall(queue, rule).removeFromRun(rest.index, survey, continues));
            if (name.group()) {
                GroupBacklog backlog = Objects.requireNonNull(groups.backlog(name));
                remove.accept(backlog);
                backlog.owner().loaded(nowMillis);
            } else {
                DurableState durable = Objects.requireNonNull(
                        Objects.requireNonNull(sessions.find(name.name())).durable());
                remove.accept(durable.queue());
                changed.accept(durable);
            }
        }
        List<ChunkRange> left = unsurveyed.stream()
                .dropWhile(range -> !contains(range, part.run(), part.from()))
                .map(range -> contains(range, part.run(), part.from()) ? range.startingAt(end) : range)
                .filter(range -> range.from() < range.to())
                .toList();
        job.unsurveyed.compute(name, (_, _) -> left.isEmpty() ? null : left);
        return true;
    }

    private static boolean contains(ChunkRange range, RunId run, long position) {
        return range.run().equals(run) && range.from() <= position && position < range.to();
    }

    /**
     * Applies a recall to the messages that a load takes from the disk before their survey. Returns those that stay.
     *
     * @param counted selects the entries that an earlier survey has recalled. They stay, for the caller to remove
     */
    static List<QueuedMessage> filterLoaded(
            RecallJob job,
            RecallableQueue queue,
            QueuePart part,
            List<QueuedMessage> loaded,
            Predicate<QueuedMessage> counted) {
        QueueName name = queue.name();
        List<ChunkRange> unsurveyed = job.unsurveyed.get(name);
        if (unsurveyed == null) {
            return loaded;
        }
        RecallRule rule = job.ruleFor(name);
        QueueRecall recall = new QueueRecall(queue, rule);
        List<QueuedMessage> kept = new ArrayList<>(loaded.size());
        // The positions are exact unless the part has dropped messages between kept ones, so no removal relies on them.
        long first = part.from() + part.messages() - loaded.size();
        for (int i = 0; i < loaded.size(); i++) {
            long position = first + i;
            QueuedMessage entry = loaded.get(i);
            Verdict verdict = counted.test(entry) ? Verdict.UNSELECTED : recall.judge(entry);
            boolean removes = job.removes() && rule.removes(verdict);
            if (removes) {
                QueueRecall.removeLoaded(queue, entry);
            } else {
                kept.add(entry);
            }
            if (removes || unsurveyed.stream().anyMatch(range -> contains(range, part.run(), position))) {
                job.count(RecallCounts.of(verdict, 1), name);
            }
        }
        queue.reportRecalled((long) loaded.size() - kept.size());
        return kept;
    }
}
