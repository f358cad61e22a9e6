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
import io.covey.bucket.group.GroupRecall;
import io.covey.bucket.group.Groups;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.RecallGate;
import io.covey.bucket.queue.RecallableQueue;
import io.covey.bucket.queue.SpillIndex;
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
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The unfinished recalls of a bucket (ADR 0051). From its first command on, a recall keeps its messages from being
 * dispatched. Its sender repeats {@link MaintenanceCommand.Recall} to have it visit the sessions and to collect its
 * counts. If the sender stops, Ticks complete it.
 */
public final class Recalls implements RecallGate {
    /** The most unfinished recalls. Replay depends on this value, and on the timeouts. */
    public static final int JOBS_MAX = 64;

    /** Longer than an operator may pause between two requests of a confirmed action. */
    private static final long IDLE_MILLIS = 360_000;

    private static final long DRY_RUN_IDLE_MILLIS = 30_000;

    /** A recall gives up if the disk has returned nothing for this long. */
    private static final long STALLED_MILLIS = 30_000;

    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SessionTable sessions;
    private final Groups groups;
    private final DelayedStore delayed;
    private final Outbox outbox;
    private final Surveys surveys;
    private final Map<Long, RecallJob> jobs = new LinkedHashMap<>();

    public Recalls(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            SessionTable sessions,
            Groups groups,
            DelayedStore delayed,
            Outbox outbox) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.sessions = sessions;
        this.groups = groups;
        this.delayed = delayed;
        this.outbox = outbox;
        this.surveys = new Surveys(sessions, groups);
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
        RecallJob job = Objects.requireNonNullElseGet(jobs.get(command.id()), () -> start(command, nowMillis));
        if (nowMillis - job.askedAtMillis > STALLED_MILLIS / 2) {
            job.advancedAtMillis = nowMillis; // the sender has paused, or the bucket has failed over
        }
        job.askedAtMillis = nowMillis;
        SessionSweep sweep = new SessionSweep(sessions, job, durable -> dispatch.accept(durable, consumers));
        State state = step(job, job.isSwept() ? job.command.delayed() : command.delayed(), sweep, nowMillis);
        Result result = new Result.Recalled(
                state, job.takeCounts(), new Result.QueuesLoaded(consumers), job.takeSentTo(), sweep.withdrawn());
        charge(job);
        return result;
    }

    private RecallJob start(MaintenanceCommand.Recall command, long nowMillis) {
        RecallJob job = new RecallJob(command, nowMillis, sessions.audiences().lastOrder());
        add(job);
        // A dry run has one job for the delayed messages, and another for the queues.
        if (coversGroups(job) && (job.removes() || !command.delayed())) {
            job.count(new GroupRecall(groups, job.forGroups(), job.removes()).run(job::addSentTo));
            groups.backlogs().forEach(job::surveyLater);
        }
        return job;
    }

    /** A group's message has no receiver yet, so it cannot be recalled for some clients. */
    private static boolean coversGroups(RecallJob job) {
        return !job.isSwept() && job.command.sessions().equals(SessionSelection.ALL);
    }

    /** Runs one slice on the delayed messages or the queues, and removes the job if that was its last. */
    private State step(RecallJob job, boolean searchesDelayed, SessionSweep sweep, long nowMillis) {
        State state = searchesDelayed ? cancelDelayed(job) : sweep(job, sweep, nowMillis);
        boolean continues = false;
        if (state == State.DONE) {
            countInTransit(job, searchesDelayed);
            if (searchesDelayed) {
                countDeferred(job);
                job.hasSearchedDelayed = true;
                SessionSelection selection = job.command.sessions();
                continues =
                        job.isGate() && (selection.pattern() || sessions.store().peek(selection.clientIds()) != null);
            }
        }
        if ((state == State.DONE && !continues) || state == State.STALLED) {
            remove(job);
        }
        return state;
    }

    @Override
    public boolean takes(String clientId, QueuedMessage entry, OptionalLong recalledBy) {
        for (RecallJob job : jobs.values()) {
            if (!job.isGate() || recalledBy.orElse(job.command.id()) != job.command.id() || entry.share() != null) {
                continue;
            }
            RecallRule rule = job.forSessions();
            if (entry.isRemovedBy(rule) && job.command.selects(clientId) && isUnvisited(clientId, job)) {
                job.count(RecallCounts.of(entry.verdictOf(rule), 1), new QueueName(clientId, false));
                charge(job);
                return true;
            }
        }
        return false;
    }

    private boolean isUnvisited(String clientId, RecallJob job) {
        return Objects.requireNonNull(sessions.store().peek(clientId)).incarnation() > job.visitedUpTo;
    }

    private State sweep(RecallJob job, SessionSweep sweep, long nowMillis) {
        surveys.removeFinished(job);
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
    private void countInTransit(RecallJob job, boolean ofDelayed) {
        for (OutboxEffect effect : outbox.entries().values()) {
            boolean selected = switch (effect) {
                case OutboxEffect.PublishDelayed _ -> ofDelayed;
                case OutboxEffect.MoveMessages move ->
                    !ofDelayed && (job.command.selects(move.from()) || job.command.selects(move.to()));
                case OutboxEffect.TransferToSession _, OutboxEffect.ReturnToGroup _ -> !ofDelayed && coversGroups(job);
                default -> false;
            };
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
        RecallRule byTopic = new RecallRule(
                new RecallSelector("", selector.filter(), selector.tenant(), Long.MAX_VALUE), false, Long.MAX_VALUE);
        for (SessionState session : sessions.reserved()) {
            String tenant = SharedBacklog.tenantOfDeferred(session.clientId());
            DurableState durable = session.durable();
            if (durable != null && Namespace.isValidName(tenant) && selector.mayMatchIn(Namespace.of(tenant))) {
                job.count(RecallCounts.ofSkipped(QueueRecall.countPossibleMatches(durable.queue(), byTopic)));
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
        if (job != null && surveys.apply(job, part, survey, nowMillis, changed)) {
            job.advancedAtMillis = nowMillis;
            charge(job);
        }
    }

    /**
     * Returns the messages of a load that stay in their queue, and removes the recalled ones.
     *
     * @param ofRun the rules that earlier surveys have left in the part's run
     */
    public List<QueuedMessage> filterLoaded(
            RecallableQueue queue, QueuePart part, List<QueuedMessage> loaded, List<RecallRule> ofRun) {
        Predicate<QueuedMessage> recalled = entry -> ofRun.stream().anyMatch(entry::isRemovedBy);
        List<QueuedMessage> kept = loaded;
        for (RecallJob job : jobs.values()) {
            kept = Surveys.filterLoaded(job, queue, part, kept, recalled);
            charge(job);
        }
        if (ofRun.isEmpty()) {
            return kept;
        }
        List<QueuedMessage> rest = new ArrayList<>(kept.size());
        for (QueuedMessage entry : kept) {
            if (recalled.test(entry)) {
                QueueRecall.removeLoaded(queue, entry);
            } else {
                rest.add(entry);
            }
        }
        queue.reportRecalled((long) kept.size() - rest.size());
        return rest;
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

    /**
     * Continues the recalls that their senders have abandoned, and forgets abandoned dry runs.
     *
     * @param changed serves a session that has lost messages
     */
    public void expire(long nowMillis, Consumer<DurableState> changed) {
        if (dueMillis() > nowMillis) {
            return;
        }
        for (RecallJob job : List.copyOf(jobs.values())) {
            if (expiresAtMillis(job) > nowMillis) {
                continue;
            }
            if (!job.isGate()) {
                remove(job);
                continue;
            }
            if (job.advancedAtMillis < expiresAtMillis(job)) {
                job.advancedAtMillis = nowMillis;
            }
            step(
                    job,
                    job.command.delayed() && !job.hasSearchedDelayed,
                    new SessionSweep(sessions, job, changed),
                    nowMillis);
            job.takeSentTo(); // nobody collects them
            charge(job);
        }
    }

    /** Updates the memory account, unless the job has ended. */
    private void charge(RecallJob job) {
        long bytes = jobs.containsKey(job.command.id()) ? job.bytes() : 0;
        memoryAccount.add(bytes - job.chargedBytes);
        job.chargedBytes = bytes;
    }

    private void add(RecallJob job) {
        jobs.put(job.command.id(), job);
        updateGate();
    }

    private void remove(RecallJob job) {
        jobs.remove(job.command.id());
        charge(job);
        updateGate();
    }

    private void updateGate() {
        spillIndex.setRecallGate(jobs.values().stream().anyMatch(RecallJob::isGate) ? this : null);
    }

    public void write(ByteWriter out) {
        ListCodec.write(List.copyOf(jobs.values()), RecallJob::write, out);
    }

    public void read(ByteReader in) {
        for (RecallJob job : ListCodec.read(in, RecallJob::read)) {
            add(job);
            charge(job);
        }
    }
}
