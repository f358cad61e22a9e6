package io.covey.bucket.recall;

import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The progress of one recall in a bucket. It is replicated, so a new owner continues where the last one stopped. */
final class RecallJob {
    private static final int BYTES = 512;
    private static final int QUEUE_BYTES = 128;
    private static final int RANGE_BYTES = 64;

    final MaintenanceCommand.Recall command;

    /** The logs of the sessions so far. */
    final Map<LogMatches.Key, LogMatches> logs = new LinkedHashMap<>();

    /** By session id: what was on disk when the session was visited, and has not been surveyed yet. */
    final Map<String, List<ChunkRange>> unsurveyed = new LinkedHashMap<>();

    /** The incarnation of the last visited session. */
    long visitedUpTo;

    /** The {@code DelayedKey} of the last visited delayed message, as a cursor, or the empty string. */
    String delayedUpTo = "";

    long askedAtMillis;
    long advancedAtMillis;

    /** What the memory account has for this job. */
    long chargedBytes;

    private RecallCounts counts = RecallCounts.NONE;

    RecallJob(MaintenanceCommand.Recall command, long nowMillis) {
        this.command = command;
        this.advancedAtMillis = nowMillis;
    }

    RecallSelector selector() {
        return command.messages();
    }

    boolean removes() {
        return !command.dryRun();
    }

    RunSurvey.Request request() {
        return new RunSurvey.Request(command.id(), selector());
    }

    void count(RecallCounts more) {
        counts = counts.plus(more);
    }

    RecallCounts takeCounts() {
        RecallCounts taken = counts;
        counts = RecallCounts.NONE;
        return taken;
    }

    long bytes() {
        long bytes = BYTES
                + 2L
                        * (selector().filter().length()
                                + selector().id().length()
                                + command.sessions().clientIds().length());
        for (LogMatches log : logs.values()) {
            bytes += log.bytes();
        }
        for (Map.Entry<String, List<ChunkRange>> queue : unsurveyed.entrySet()) {
            bytes += QUEUE_BYTES
                    + 2L * queue.getKey().length()
                    + (long) RANGE_BYTES * queue.getValue().size();
        }
        return bytes;
    }

    static void write(ByteWriter out, RecallJob job) {
        job.command.write(out);
        out.varLong(job.advancedAtMillis)
                .varLong(job.askedAtMillis)
                .varLong(job.visitedUpTo)
                .string(job.delayedUpTo);
        ListCodec.write(List.copyOf(job.logs.values()), LogMatches::write, job.counts.write(out));
        out.varInt(job.unsurveyed.size());
        job.unsurveyed.forEach((id, ranges) -> ListCodec.write(ranges, (to, range) -> range.write(to), out.string(id)));
    }

    static RecallJob read(ByteReader in) {
        RecallJob job = new RecallJob(MaintenanceCommand.Recall.read(in), in.varLong());
        job.askedAtMillis = in.varLong();
        job.visitedUpTo = in.varLong();
        job.delayedUpTo = in.string();
        job.counts = RecallCounts.read(in);
        ListCodec.read(in, LogMatches::read).forEach(log -> job.logs.put(log.key(), log));
        for (int i = ListCodec.count(in); i > 0; i--) {
            job.unsurveyed.put(in.string(), ListCodec.read(in, ChunkRange::read));
        }
        return job;
    }
}
