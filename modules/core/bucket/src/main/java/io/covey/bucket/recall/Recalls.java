package io.covey.bucket.recall;

import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.chunk.RunSurvey;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Recalled.State;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.delayed.DelayedStore;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.tenant.SharedBacklog;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The unfinished recalls of a bucket. A recall removes its messages, so nothing of it remains when it is done, and no
 * publish or delivery checks for one. It continues only while its sender repeats {@link MaintenanceCommand.Recall}.
 */
public final class Recalls {
    /** The most unfinished recalls. Replay depends on this value, and on the timeouts. */
    public static final int JOBS_MAX = 64;

    /** Longer than an operator may pause between two requests of a confirmed action. */
    private static final long IDLE_MILLIS = 360_000;

    private static final long DRY_RUN_IDLE_MILLIS = 30_000;

    /** A recall gives up if the disk has returned nothing for this long. */
    private static final long STALLED_MILLIS = 30_000;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;
    private final DelayedStore delayed;
    private final Outbox outbox;
    private final Surveys surveys;
    private final Map<Long, RecallJob> jobs = new LinkedHashMap<>();

    public Recalls(MemoryAccount memoryAccount, SessionTable sessions, DelayedStore delayed, Outbox outbox) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
        this.delayed = delayed;
        this.outbox = outbox;
        this.surveys = new Surveys(sessions);
    }

    public boolean isEmpty() {
        return jobs.isEmpty();
    }

    /**
     * Runs one slice of a recall.
     *
     * @param dispatch serves a session that has lost messages, and adds it to the list if it has others to fetch
     */
    public Result run(
            MaintenanceCommand.Recall command,
            long nowMillis,
            BiConsumer<DurableState, List<Result.QueuesLoaded.Consumer>> dispatch) {
        List<Result.QueuesLoaded.Consumer> consumers = new ArrayList<>();
        if (jobs.size() >= JOBS_MAX && !jobs.containsKey(command.id())) {
            return new Result.Recalled(State.REJECTED, RecallCounts.NONE, new Result.QueuesLoaded(consumers));
        }
        RecallJob job = jobs.computeIfAbsent(command.id(), id -> new RecallJob(command, nowMillis));
        if (nowMillis - job.askedAtMillis > STALLED_MILLIS / 2) {
            job.advancedAtMillis = nowMillis; // the sender has paused, or the bucket has failed over
        }
        job.askedAtMillis = nowMillis;
        State state = job.command.delayed()
                ? cancelDelayed(job)
                : sweep(job, nowMillis, durable -> dispatch.accept(durable, consumers));
        if (state == State.DONE) {
            countInTransit(job);
            if (job.command.delayed()) {
                countDeferred(job);
            }
        }
        if (state == State.DONE || state == State.STALLED) {
            remove(job);
        } else {
            charge(job);
        }
        return new Result.Recalled(state, job.takeCounts(), new Result.QueuesLoaded(consumers));
    }

    private State sweep(RecallJob job, long nowMillis, Consumer<DurableState> changed) {
        surveys.removeFinished(job);
        SessionSweep sweep = new SessionSweep(sessions, job, changed);
        State state = sweep.run();
        if (sweep.hasAdvanced()) {
            job.advancedAtMillis = nowMillis;
        }
        if (state == State.RUNNING || (state == State.DONE && job.unsurveyed.isEmpty())) {
            return state;
        }
        return nowMillis - job.advancedAtMillis > STALLED_MILLIS ? State.STALLED : State.READING;
    }

    /** A delayed message has no receivers yet, so it cannot be cancelled for some of them. */
    private State cancelDelayed(RecallJob job) {
        Map<DelayedKey, DelayedMessage> rest = job.delayedUpTo.isEmpty()
                ? delayed.messages()
                : delayed.messages().tailMap(DelayedKey.ofCursor(job.delayedUpTo), false);
        List<DelayedKey> slice =
                rest.keySet().stream().limit(SessionSweep.STEPS_MAX).toList();
        boolean forAll = job.command.sessions().equals(SessionSelection.ALL);
        for (DelayedKey key : slice) {
            Verdict verdict =
                    job.selector().judge(Objects.requireNonNull(rest.get(key)).message(), false);
            if (verdict != Verdict.RECALLED) {
                job.count(RecallCounts.of(verdict, 1));
            } else {
                job.count(forAll ? RecallCounts.ofDelayed(1, 0) : RecallCounts.ofDelayed(0, 1));
                if (forAll && job.removes()) {
                    delayed.cancel(key);
                }
            }
        }
        if (slice.size() < SessionSweep.STEPS_MAX) {
            return State.DONE;
        }
        job.delayedUpTo = slice.getLast().toCursor();
        return State.RUNNING;
    }

    /** Counts the selected messages in the outbox, which their targets may already have. */
    private void countInTransit(RecallJob job) {
        SessionSelection selection = job.command.sessions();
        for (OutboxEffect effect : outbox.entries().values()) {
            boolean selected = job.command.delayed()
                    ? effect instanceof OutboxEffect.PublishDelayed
                    : effect instanceof OutboxEffect.MoveMessages move
                            && (SessionSweep.selects(selection, move.from())
                                    || SessionSweep.selects(selection, move.to()));
            if (selected) {
                job.count(RecallCounts.ofSkipped(effect.messages().stream()
                        .filter(job.selector()::matches)
                        .count()));
            }
        }
    }

    /**
     * Counts the deferred messages of tenants that may be selected. A bucket can read only their topics, and only in
     * memory. This precedes the sweep, which finds those that were published in the meantime.
     */
    private void countDeferred(RecallJob job) {
        RecallSelector selector = job.selector();
        RecallSelector byTopic = new RecallSelector("", selector.filter(), selector.tenant(), Long.MAX_VALUE);
        for (SessionState session : sessions.reserved()) {
            String tenant = SharedBacklog.tenantOfDeferred(session.clientId());
            DurableState durable = session.durable();
            if (durable != null && Namespace.isValidName(tenant) && selector.mayMatchIn(Namespace.of(tenant))) {
                job.count(RecallCounts.ofSkipped(new QueueRecall(durable.queue(), byTopic).countPossibleMatches()));
            }
        }
    }

    /** Returns whether {@link #plan} may have work. */
    public boolean needsReads() {
        return !jobs.isEmpty() && jobs.values().stream().anyMatch(surveys::needsReads);
    }

    /** Returns the next surveys. It changes no replicated state. */
    public List<QueueRead> plan() {
        if (jobs.isEmpty()) {
            return List.of();
        }
        List<QueueRead> reads = new ArrayList<>();
        // The recall that has waited longest is first, so that a large one does not stall the others.
        jobs.values().stream()
                .sorted(Comparator.comparingLong(job -> job.advancedAtMillis))
                .forEach(job -> surveys.plan(job, reads));
        return reads;
    }

    /**
     * Applies the result of a survey, unless it is stale.
     *
     * @param changed receives a session that has lost messages
     */
    public void apply(QueuePart part, RunSurvey survey, long nowMillis, Consumer<DurableState> changed) {
        RecallJob job = jobs.get(survey.recall());
        if (job != null && surveys.apply(job, part, survey, changed)) {
            job.advancedAtMillis = nowMillis;
            charge(job);
        }
    }

    /** Returns the messages of a load that stay in their queue, and removes those that an unfinished recall selects. */
    public List<QueuedMessage> filterLoaded(DeliveryQueue queue, QueuePart part, List<QueuedMessage> loaded) {
        List<QueuedMessage> kept = loaded;
        for (RecallJob job : jobs.values()) {
            kept = Surveys.filterLoaded(job, queue, part, kept);
        }
        return kept;
    }

    private static long expiresAtMillis(RecallJob job) {
        return job.askedAtMillis + (job.removes() ? IDLE_MILLIS : DRY_RUN_IDLE_MILLIS);
    }

    /** Returns the time at which {@link #expire} next has work. */
    public long dueMillis() {
        return jobs.isEmpty()
                ? Message.NEVER
                : jobs.values().stream()
                        .mapToLong(Recalls::expiresAtMillis)
                        .min()
                        .orElseThrow();
    }

    /** Forgets the recalls that their senders have abandoned. */
    public void expire(long nowMillis) {
        if (dueMillis() <= nowMillis) {
            jobs.values().stream()
                    .filter(job -> expiresAtMillis(job) <= nowMillis)
                    .toList()
                    .forEach(this::remove);
        }
    }

    private void charge(RecallJob job) {
        long bytes = job.bytes();
        memoryAccount.add(bytes - job.chargedBytes);
        job.chargedBytes = bytes;
    }

    private void remove(RecallJob job) {
        jobs.remove(job.command.id());
        memoryAccount.add(-job.chargedBytes);
    }

    public void write(ByteWriter out) {
        ListCodec.write(List.copyOf(jobs.values()), RecallJob::write, out);
    }

    public void read(ByteReader in) {
        for (RecallJob job : ListCodec.read(in, RecallJob::read)) {
            jobs.put(job.command.id(), job);
            charge(job);
        }
    }
}
