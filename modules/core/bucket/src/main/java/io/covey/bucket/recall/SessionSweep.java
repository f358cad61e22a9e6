package io.covey.bucket.recall;

import io.covey.bucket.broadcast.BroadcastLog;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.broadcast.BroadcastRecall;
import io.covey.bucket.broadcast.LogMatches;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result.Recalled.State;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallSelector.Verdict;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueRecall;
import io.covey.bucket.queue.SpilledQueue;
import io.covey.bucket.queue.SpilledRun;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionStore;
import io.covey.bucket.session.SessionTable;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * One slice of a recall's pass over the sessions, oldest first. It handles their messages in memory and in broadcast
 * logs, and leaves their own runs to {@link Surveys}. It wakes only the sessions that lose a message.
 */
final class SessionSweep {
    /** The number of sessions, messages and ranges after which a slice ends. Replay depends on the value. */
    static final int STEPS_MAX = 1_024;

    /** The most queues of one recall that wait for the disk. Replay depends on the value. */
    private static final int UNSURVEYED_MAX = 256;

    private final SessionTable sessions;
    private final RecallJob job;
    private final Consumer<DurableState> changed;
    private int steps;
    private RecallCounts found = RecallCounts.NONE;

    SessionSweep(SessionTable sessions, RecallJob job, Consumer<DurableState> changed) {
        this.sessions = sessions;
        this.job = job;
        this.changed = changed;
    }

    /** Returns whether a recall applies to a session. A bridge must be named, and a sink's rows are no messages. */
    static boolean selects(SessionSelection selection, String sessionId) {
        return selection.matchesClientId(
                        selection.pattern() ? sessionId.replace('*', MaintenanceCommand.Recall.ASTERISK) : sessionId)
                && switch (SessionKind.of(sessionId)) {
                    case CLIENT -> true;
                    case BRIDGE -> SessionKind.of(selection.clientIds()) == SessionKind.BRIDGE;
                    case BRIDGE_DEAD_LETTERS, SINK_QUEUE, WITHHELD, LOOPBACK -> false;
                };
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
            if (only != null && selects(selection, only.clientId()) && !visit(only)) {
                return paused();
            }
            job.visitedUpTo = Long.MAX_VALUE;
            return State.DONE;
        }
        for (int slot :
                store.byAge().after(job.visitedUpTo).limit(STEPS_MAX + 1L).toArray()) {
            if (steps >= STEPS_MAX
                    || job.unsurveyed.size() >= UNSURVEYED_MAX
                    || (selects(selection, store.clientIdAt(slot)) && !visit(store.peek(slot)))) {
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
            LogMatches matches = matchesOf(log);
            steps += matches.search(log, job.selector(), STEPS_MAX - steps);
            complete &= matches.isComplete();
        }
        return complete;
    }

    private LogMatches matchesOf(BroadcastLog log) {
        return job.logs.computeIfAbsent(LogMatches.Key.of(log), key -> new LogMatches(log));
    }

    private void visit(DeliveryQueue peeked) {
        found = RecallCounts.NONE;
        new QueueRecall(peeked, job.selector()).judgeInMemory(verdict -> count(verdict, 1));
        BroadcastReader reader = BroadcastReader.of(peeked);
        if (reader != null) {
            new BroadcastRecall(reader, this::matchesOf).judge(this::count);
        }
        SpilledQueue spilled = peeked.backlog().spilled();
        if (spilled != null) {
            job.unsurveyed.put(
                    peeked.clientId(),
                    spilled.runs().stream().map(SpilledRun::range).toList());
        }
        job.count(found);
        if (job.removes() && found.queued() > 0) {
            remove(Objects.requireNonNull(
                    Objects.requireNonNull(sessions.find(peeked.clientId())).durable()));
        }
    }

    private void count(Verdict verdict, long messages) {
        steps++;
        if (verdict != Verdict.UNSELECTED) {
            found = found.plus(RecallCounts.of(verdict, messages));
        }
    }

    private void remove(DurableState durable) {
        DeliveryQueue queue = durable.queue();
        new QueueRecall(queue, job.selector()).removeFromMemory();
        BroadcastReader reader = BroadcastReader.of(queue);
        long skipped = reader == null ? 0 : new BroadcastRecall(reader, this::matchesOf).remove();
        job.count(RecallCounts.of(Verdict.RECALLED, -skipped).plus(RecallCounts.ofSkipped(skipped)));
        queue.drops().reportRecalled(found.queued() - skipped);
        changed.accept(durable);
    }
}
