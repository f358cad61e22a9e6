package io.covey.bucket.recall;

import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.queue.RecallableQueue;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The progress of one recall in a bucket. It is replicated, so a new owner continues where the last one stopped. */
final class RecallJob {
    private static final int BYTES = 512;
    private static final int QUEUE_BYTES = 128;
    private static final int RANGE_BYTES = 64;

    final MaintenanceCommand.Recall command;

    /** The logs of the sessions so far. */
    final Map<LogMatches.Key, LogMatches> logs = new LinkedHashMap<>();

    /** What was on disk when a queue was visited, and has not been surveyed yet. */
    final Map<QueueName, List<ChunkRange>> unsurveyed = new LinkedHashMap<>();

    /** The incarnation of the last visited session. */
    long visitedUpTo;

    /** The {@code DelayedKey} of the last visited delayed message, as a cursor, or the empty string. */
    String delayedUpTo = "";

    boolean hasSearchedDelayed;
    long askedAtMillis;
    long advancedAtMillis;

    /** What the memory account has for this job. */
    long chargedBytes;

    private RecallCounts counts = RecallCounts.NONE;

    /** The clients that may have a message which {@link #counts} has as sent. */
    private final Set<String> sentTo = new LinkedHashSet<>();

    private final RecallRule forSessions;
    private final RecallRule forLogs;

    /** Creates a job that spares the broadcasts after {@code lastBroadcast}. */
    RecallJob(MaintenanceCommand.Recall command, long nowMillis, long lastBroadcast) {
        this.command = command;
        this.advancedAtMillis = nowMillis;
        this.forSessions = new RecallRule(command.messages(), command.scope() == RecallScope.WITH_SENT, Long.MAX_VALUE);
        this.forLogs = new RecallRule(command.messages(), false, isSwept() ? Long.MAX_VALUE : lastBroadcast);
    }

    /** Returns whether the job follows the rules of format version 15. */
    boolean isSwept() {
        return command.scope() == RecallScope.SWEPT;
    }

    /** Returns whether the job also removes messages from the sessions that it has not visited yet, when they are due. */
    boolean isGate() {
        return removes() && !isSwept();
    }

    RecallRule forSessions() {
        return forSessions;
    }

    RecallRule forLogs() {
        return forLogs;
    }

    /** A group gives a returned message to any member, which may be its first delivery there. */
    RecallRule forGroups() {
        return new RecallRule(selector(), true, Long.MAX_VALUE);
    }

    RecallRule ruleFor(QueueName queue) {
        return queue.group() ? forGroups() : forSessions;
    }

    RecallSelector selector() {
        return command.messages();
    }

    boolean removes() {
        return !command.dryRun();
    }

    void count(RecallCounts more) {
        counts = counts.plus(more);
    }

    /** Counts the messages of a queue, and records its client if that may have one of them. */
    void count(RecallCounts more, QueueName queue) {
        count(more);
        if (more.sent() > 0 && !queue.group()) {
            addSentTo(SessionKind.receiverOf(queue.name()));
        }
    }

    void addSentTo(String clientId) {
        if (!isSwept()) {
            sentTo.add(clientId);
        }
    }

    List<String> takeSentTo() {
        List<String> taken = List.copyOf(sentTo);
        sentTo.clear();
        return taken;
    }

    /** Leaves the runs of a visited queue to the surveys. */
    void surveyLater(RecallableQueue queue) {
        SpilledQueue spilled = queue.backlog().spilled();
        if (spilled != null) {
            unsurveyed.put(
                    queue.name(), spilled.runs().stream().map(SpilledRun::range).toList());
        }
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
        for (Map.Entry<QueueName, List<ChunkRange>> queue : unsurveyed.entrySet()) {
            bytes += QUEUE_BYTES
                    + 2L * queue.getKey().name().length()
                    + (long) RANGE_BYTES * queue.getValue().size();
        }
        for (String clientId : sentTo) {
            bytes += RANGE_BYTES + 2L * clientId.length();
        }
        return bytes;
    }

    static void write(ByteWriter out, RecallJob job) {
        job.command.write(out);
        out.varLong(job.advancedAtMillis);
        if (!job.isSwept()) {
            out.varLong(job.forLogs.orderMax()).bool(job.hasSearchedDelayed);
            ListCodec.write(List.copyOf(job.sentTo), ByteWriter::string, out);
        }
        out.varLong(job.askedAtMillis).varLong(job.visitedUpTo).string(job.delayedUpTo);
        ListCodec.write(List.copyOf(job.logs.values()), LogMatches::write, job.counts.write(out));
        out.varInt(job.unsurveyed.size());
        job.unsurveyed.forEach((queue, ranges) -> {
            if (job.isSwept()) {
                out.string(queue.name());
            } else {
                queue.write(out);
            }
            ListCodec.write(ranges, (to, range) -> range.write(to), out);
        });
    }

    static RecallJob read(ByteReader in) {
        MaintenanceCommand.Recall command = MaintenanceCommand.Recall.read(in);
        boolean swept = command.scope() == RecallScope.SWEPT;
        RecallJob job = new RecallJob(command, in.varLong(), swept ? 0 : in.varLong());
        if (!swept) {
            job.hasSearchedDelayed = in.bool();
            job.sentTo.addAll(ListCodec.read(in, ByteReader::string));
        }
        job.askedAtMillis = in.varLong();
        job.visitedUpTo = in.varLong();
        job.delayedUpTo = in.string();
        job.counts = RecallCounts.read(in);
        ListCodec.read(in, from -> LogMatches.read(from, command.scope())).forEach(log -> job.logs.put(log.key(), log));
        for (int i = ListCodec.count(in); i > 0; i--) {
            job.unsurveyed.put(
                    swept ? new QueueName(in.string(), false) : QueueName.read(in),
                    ListCodec.read(in, ChunkRange::read));
        }
        return job;
    }
}
