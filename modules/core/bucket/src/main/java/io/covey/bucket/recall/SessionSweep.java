package io.covey.bucket.recall;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.BroadcastRecall;
import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Recalled.State;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallRule;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One slice of a recall's pass over the sessions, oldest first. It handles their messages in memory and in broadcast
 * logs, and leaves their own runs to {@link Surveys}. It wakes only the sessions that lose a message.
 */
final class SessionSweep {
    /** The number of sessions, messages and ranges after which a slice ends. Replay depends on the value. */
    static final int STEPS_MAX = 1_024;

    /** The most queues of one recall that wait for the disk. Replay depends on the value. */
    private static final int UNSURVEYED_MAX = 256;

    /** How many broadcasts of a session count as one step. Replay depends on the value. */
    private static final int COUNTED_PER_STEP = 4_096;

    private final SessionTable sessions;
    private final RecallJob job;
    private final Consumer<DurableState> changed;
    private final List<Result.Recalled.Withdrawn> withdrawn = new ArrayList<>();
    private int steps;
    private RecallCounts found = RecallCounts.NONE;

    SessionSweep(SessionTable sessions, RecallJob job, Consumer<DurableState> changed) {
        this.sessions = sessions;
        this.job = job;
        this.changed = changed;
    }

    /** Returns the recalled messages that this slice has found at connections. */
    List<Result.Recalled.Withdrawn> withdrawn() {
        return withdrawn;
    }

    /** Returns whether the slice has done any work. */
    boolean hasAdvanced() {
        return steps > 0;
    }

    State run() {
        SessionStore store = sessions.store();
        SessionSelection selection = job.command.sessions();
        if (!selection.pattern()) {
            SessionState only = job.visitedUpTo == 0 ? store.peek(selection.clientIds()) : null;
            if (only != null && job.command.selects(only.clientId()) && !visit(only)) {
                return paused();
            }
            job.visitedUpTo = Long.MAX_VALUE;
            return State.DONE;
        }
        for (int slot :
                store.byAge().after(job.visitedUpTo).limit(STEPS_MAX + 1L).toArray()) {
            if (steps >= STEPS_MAX
                    || job.unsurveyed.size() >= UNSURVEYED_MAX
                    || (job.command.selects(store.clientIdAt(slot)) && !visit(store.peek(slot)))) {
                return paused();
            }
            steps++;
            job.visitedUpTo = store.incarnationAt(slot);
        }
        job.visitedUpTo = Long.MAX_VALUE;
        return State.DONE;
    }

    private State paused() {
        return steps >= STEPS_MAX ? State.RUNNING : State.READING;
    }

    /** Visits a session together with its withheld messages, which move between both. Returns false if it must wait. */
    private boolean visit(SessionState session) {
        DurableState durable = session.durable();
        if (durable == null) {
            return true;
        }
        if (!searchLogs(durable.queue())) {
            return false;
        }
        job.visitedUpTo = session.incarnation(); // before it dispatches, or the gate would count its messages again
        DeliveryQueue withheld = sessions.withheld().peek(durable);
        visit(durable.queue());
        if (withheld != null) {
            visit(withheld);
        }
        return true;
    }

    /** Returns whether the matches in all logs of a queue are known. */
    private boolean searchLogs(DeliveryQueue queue) {
        BroadcastReader reader = BroadcastReader.of(queue);
        boolean complete = true;
        for (BroadcastLog log : reader == null ? List.<BroadcastLog>of() : BroadcastRecall.logsOf(reader)) {
            LogMatches matches = matchesOf(log, queue);
            steps += matches.search(log, job.command.id(), job.forLogs(), STEPS_MAX - steps);
            complete &= matches.isComplete();
        }
        return complete;
    }

    private LogMatches matchesOf(BroadcastLog log, DeliveryQueue queue) {
        return job.logs.computeIfAbsent(
                LogMatches.Key.of(log, queue.clientId(), job.command),
                _ -> new LogMatches(log, queue.clientId(), job.command));
    }

    private @Nullable BroadcastRecall broadcastsOf(DeliveryQueue queue) {
        BroadcastReader reader = BroadcastReader.of(queue);
        return reader == null ? null : new BroadcastRecall(reader, log -> matchesOf(log, queue));
    }

    private void visit(DeliveryQueue peeked) {
        RecallRule rule = job.forSessions();
        found = RecallCounts.NONE;
        QueueRecall.judgeDispatched(peeked, rule, !job.isSwept(), verdict -> count(verdict, 1));
        boolean withdraws = found.sent() > 0 && !job.isSwept();
        new QueueRecall(peeked, rule).judgeWaiting(verdict -> count(verdict, 1));
        BroadcastRecall broadcasts = broadcastsOf(peeked);
        if (broadcasts != null && job.isSwept()) {
            broadcasts.judgeSeries(this::count);
        } else if (broadcasts != null) {
            steps += peeked.waiting() / COUNTED_PER_STEP;
            found = found.plus(broadcasts.count());
        }
        job.surveyLater(peeked);
        job.count(found, peeked.name());
        if (job.removes() && (withdraws || rule.removed(found) > 0)) {
            DurableState durable = Objects.requireNonNull(
                    Objects.requireNonNull(sessions.find(peeked.clientId())).durable());
            if (withdraws) {
                withdraw(durable);
            }
            removeWaiting(durable.queue());
            changed.accept(durable);
        }
    }

    private void count(Verdict verdict, long messages) {
        steps++;
        if (verdict != Verdict.UNSELECTED) {
            found = found.plus(RecallCounts.of(verdict, messages));
        }
    }

    private void withdraw(DurableState durable) {
        List<Long> sequences = QueueRecall.withdrawDispatched(durable.queue(), job.forSessions());
        SessionState session = durable.session();
        ShardAddress shard = session.owner();
        if (shard != null && !sequences.isEmpty()) {
            withdrawn.add(new Result.Recalled.Withdrawn(
                    new Result.QueuesLoaded.Consumer(shard, session.clientId(), session.epoch()), sequences));
        }
    }

    private void removeWaiting(DeliveryQueue queue) {
        long removed = new QueueRecall(queue, job.forSessions()).removeFromMemory();
        BroadcastRecall broadcasts = broadcastsOf(queue);
        if (broadcasts != null && job.isSwept()) {
            long skipped = broadcasts.cutAll();
            job.count(RecallCounts.of(Verdict.RECALLED, -skipped).plus(RecallCounts.ofSkipped(skipped)));
            removed = found.queued() - skipped;
        } else if (broadcasts != null) {
            removed += broadcasts.remove(job.command, job.forLogs());
        }
        queue.reportRecalled(removed);
    }
}
