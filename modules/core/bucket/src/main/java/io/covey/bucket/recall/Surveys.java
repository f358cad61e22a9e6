package io.covey.bucket.recall;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Plans and applies the reads with which a recall searches the disk. */
final class Surveys {
    private static final int READS_MAX = 64;

    private final SessionTable sessions;

    /** The positions of a run that are still to be surveyed. */
    private record Rest(int index, SpilledRun run, ChunkRange range) {}

    Surveys(SessionTable sessions) {
        this.sessions = sessions;
    }

    /** Returns the first unsurveyed positions that are still on disk, or null. */
    private @Nullable Rest restOf(String sessionId, List<ChunkRange> unsurveyed) {
        SessionState session = sessions.store().peek(sessionId);
        DurableState durable = session == null ? null : session.durable();
        SpilledQueue spilled =
                durable == null ? null : durable.queue().backlog().spilled();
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
            QueueRead read = log == null || isFull(reads) ? null : matches.plan(log, job.request());
            if (read != null) {
                reads.add(read);
            }
        }
        job.unsurveyed.forEach((sessionId, unsurveyed) -> {
            Rest rest = isFull(reads) ? null : restOf(sessionId, unsurveyed);
            if (rest != null) {
                reads.add(QueueRead.surveying(
                        new QueueName(sessionId, false),
                        rest.range,
                        rest.run.size(),
                        rest.run.tenants().copy(),
                        job.request()));
            }
        });
    }

    private static boolean isFull(List<QueueRead> reads) {
        return reads.size() >= READS_MAX
                || reads.stream().mapToLong(read -> read.size().queueBytes()).sum() >= RunSurvey.BYTES_MAX;
    }

    /** Applies a survey, and returns false if it is stale. */
    boolean apply(RecallJob job, QueuePart part, RunSurvey survey, Consumer<DurableState> changed) {
        if (part.queue().isBroadcastLog()) {
            for (LogMatches matches : job.logs.values()) {
                BroadcastLog log = sessions.audiences().find(matches.key());
                if (log != null && matches.apply(log, part, survey)) {
                    return true;
                }
            }
            return false;
        }
        String sessionId = part.queue().name();
        List<ChunkRange> unsurveyed = job.unsurveyed.getOrDefault(sessionId, List.of());
        Rest rest = restOf(sessionId, unsurveyed);
        long end = part.from() + survey.messages();
        if (rest == null
                || !rest.range.run().equals(part.run())
                || rest.range.from() != part.from()
                || end > rest.range.to()) {
            return false;
        }
        survey.pieces().forEach(piece -> job.count(RecallCounts.of(piece.verdict(), piece.messages())));
        boolean continues = end < rest.range.to();
        if (job.removes()
                && (continues || survey.pieces().stream().anyMatch(piece -> piece.verdict() == Verdict.RECALLED))) {
            DurableState durable = Objects.requireNonNull(
                    Objects.requireNonNull(sessions.find(sessionId)).durable());
            long removed = new QueueRecall(durable.queue(), job.selector())
                    .removeFromRun(rest.index, survey.pieces(), continues);
            durable.queue().drops().reportRecalled(removed);
            changed.accept(durable);
        }
        List<ChunkRange> left = unsurveyed.stream()
                .dropWhile(range -> !contains(range, part.run(), part.from()))
                .map(range -> contains(range, part.run(), part.from()) ? range.startingAt(end) : range)
                .filter(range -> range.from() < range.to())
                .toList();
        job.unsurveyed.compute(sessionId, (id, before) -> left.isEmpty() ? null : left);
        return true;
    }

    private static boolean contains(ChunkRange range, RunId run, long position) {
        return range.run().equals(run) && range.from() <= position && position < range.to();
    }

    /** Applies a recall to the messages that a load takes from the disk before their survey. Returns those that stay. */
    static List<QueuedMessage> filterLoaded(
            RecallJob job, DeliveryQueue queue, QueuePart part, List<QueuedMessage> loaded) {
        List<ChunkRange> unsurveyed = job.unsurveyed.get(queue.clientId());
        if (unsurveyed == null) {
            return loaded;
        }
        QueueRecall recall = new QueueRecall(queue, job.selector());
        List<QueuedMessage> kept = new ArrayList<>(loaded.size());
        // The positions are exact unless the part has dropped messages between kept ones, so no removal relies on them.
        long first = part.from() + part.messages() - loaded.size();
        for (int i = 0; i < loaded.size(); i++) {
            long position = first + i;
            Verdict verdict = recall.judge(loaded.get(i));
            boolean removes = job.removes() && verdict == Verdict.RECALLED;
            if (removes) {
                recall.removeLoaded(loaded.get(i));
            } else {
                kept.add(loaded.get(i));
            }
            if (removes || unsurveyed.stream().anyMatch(range -> contains(range, part.run(), position))) {
                job.count(RecallCounts.of(verdict, 1));
            }
        }
        queue.drops().reportRecalled((long) loaded.size() - kept.size());
        return kept;
    }
}
