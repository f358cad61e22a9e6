package io.covey.bucket.query;

import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.numbering.MessageFingerprint;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.spill.PinnedHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs the management API's queue reads and queue purges. */
public final class OperatorQueries {

    /** Jobs are often large, and an operator needs all causes. This applies to the dead letters in memory. */
    private static final int DEAD_LETTER_BYTES_MAX = 8 << 20;

    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;

    public OperatorQueries(MemoryAccount memoryAccount, SessionTable sessions) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
    }

    public Result read(MaintenanceCommand.ReadQueue read) {
        SessionState session = sessions.find(read.clientId());
        DurableState durable = session == null ? null : session.durable();
        if (durable == null) {
            return new Result.QueueContents(session != null, 0, 1, List.of());
        }
        DeliveryQueue queue = durable.queue();
        List<QueueEntry> entries = new ArrayList<>();
        boolean areDeadLetters =
                durable.session().isSinkQueue() && read.clientId().endsWith("/dead-letters");
        queue.scans()
                .list(
                        read.onlyWaiting(),
                        read.max(),
                        areDeadLetters ? DEAD_LETTER_BYTES_MAX : MaintenanceCommand.ReadQueue.BYTES_MAX,
                        entries);
        // A connected client may consume the head as fast as it is loaded, so any entries are good enough.
        boolean isComplete = entries.size() == read.max() || durable.session().owner() != null && !entries.isEmpty();
        return !isComplete && PinnedHead.isShort(queue.backlog())
                ? new Result.QueueOnDisk()
                : new Result.QueueContents(true, queue.messages(), queue.nextSequence(), entries);
    }

    public Result read(MaintenanceCommand.ReadQueueAfter read) {
        SessionState session = sessions.find(read.clientId());
        DurableState durable = session == null ? null : session.durable();
        if (durable == null) {
            return new Result.QueueContents(session != null, 0, 1, List.of());
        }
        DeliveryQueue queue = durable.queue();
        List<QueueEntry> entries = new ArrayList<>();
        int following =
                queue.scans().listAfter(read.sequence(), read.max(), MaintenanceCommand.ReadQueue.BYTES_MAX, entries);
        return entries.isEmpty() && following > 0 && PinnedHead.isShort(queue.backlog())
                ? new Result.QueueOnDisk()
                : new Result.QueueContents(true, following, queue.nextSequence(), entries);
    }

    public Result remove(MaintenanceCommand.PurgeOldest purge) {
        SessionState session = sessions.find(purge.clientId());
        DurableState durable = session == null ? null : session.durable();
        if (session == null || durable == null) {
            return new Result.MessagesDropped(0);
        }
        if (hasStepInFlight(durable)) {
            return EmptyResults.FENCED;
        }
        DurableState store = sessions.withheld().storeOf(durable);
        if (store != null) {
            Result withheld =
                    remove(new MaintenanceCommand.PurgeOldest(store.clientId(), purge.max(), purge.untilMillis()));
            if (!withheld.equals(new Result.MessagesDropped(0))) {
                return withheld; // the caller repeats the command for the rest
            }
        }
        DeliveryQueue queue = durable.queue();
        int removed = queue.scans().removeOldest(purge.max(), purge.untilMillis(), DropReport.Cause.DELETED.reason());
        if (removed < 0) {
            return new Result.QueueOnDisk();
        }
        queue.drops().reportPurged(removed);
        sessions.reschedule(session);
        return new Result.MessagesDropped(removed);
    }

    /** Returns whether a move has taken messages that a purge would miss. They return if the target rejects them. */
    private boolean hasStepInFlight(DurableState durable) {
        if (!memoryAccount.hasFormat(ReplayedFormat.FENCED_PURGES)) {
            return false;
        }
        DurableState store = sessions.withheld().storeOf(durable);
        return durable.session().isMoving() || (store != null && store.session().isMoving());
    }

    /** Returns whether the head has a message for each fingerprint. */
    private static boolean isInHead(Map<Long, Integer> wanted, Backlog backlog) {
        Map<Long, Integer> left = new HashMap<>(wanted);
        backlog.head()
                .forEach(entry -> take(left, MessageFingerprint.of(entry.held().message())));
        return left.values().stream().allMatch(count -> count == 0);
    }

    /** Returns whether the head has a message other than the wanted ones. If so, none of those is on disk. */
    private static boolean hasLaterMessage(Map<Long, Integer> wanted, Backlog backlog) {
        for (int i = 0; i < backlog.head().size(); i++) {
            QueuedMessage entry = Objects.requireNonNull(backlog.head().at(i));
            if (entry.share() == null
                    && !wanted.containsKey(MessageFingerprint.of(entry.held().message()))) {
                return true;
            }
        }
        return false;
    }

    public Result remove(MaintenanceCommand.PurgeQueue remove) {
        SessionState session = sessions.find(remove.clientId());
        DurableState durable = session == null ? null : session.durable();
        if (session == null || durable == null) {
            return new Result.MessagesDropped(0);
        }
        Map<Long, Integer> wanted = new HashMap<>();
        remove.fingerprints().forEach(each -> wanted.merge(each, 1, Integer::sum));
        boolean all = remove.fingerprints().isEmpty();
        if (all && hasStepInFlight(durable)) {
            return EmptyResults.FENCED;
        }
        Backlog backlog = durable.queue().backlog();
        if (PinnedHead.isShort(backlog)
                && !isInHead(wanted, backlog)
                && (session.owner() == null || !hasLaterMessage(wanted, backlog))) {
            return new Result.QueueOnDisk(); // the head was spilled after the operator had read it
        }
        int removed = all ? durable.queue().clearSpilled(DropReport.Cause.DELETED) : 0;
        removed += durable.queue()
                .removeWaiting(
                        message -> all || take(wanted, MessageFingerprint.of(message)),
                        all ? DropReport.Cause.DELETED.reason() : DeliveryOutcome.MOVED);
        if (all) { // with fingerprints, the messages were moved to another queue
            durable.queue().drops().reportPurged(removed);
            DurableState store = sessions.withheld().storeOf(durable);
            if (store != null
                    && remove(new MaintenanceCommand.PurgeQueue(store.clientId(), List.of()))
                            instanceof Result.MessagesDropped withheld) {
                removed += withheld.messages();
            }
        }
        sessions.reschedule(session);
        return new Result.MessagesDropped(removed);
    }

    private static boolean take(Map<Long, Integer> wanted, long fingerprint) {
        Integer left = wanted.get(fingerprint);
        if (left == null || left == 0) {
            return false;
        }
        wanted.put(fingerprint, left - 1);
        return true;
    }
}
