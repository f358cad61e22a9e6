package io.covey.bucket.move;

import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.MovedEntries;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.spill.PinnedHead;
import io.covey.routing.ShardAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the three commands of one step of a move. The source takes messages into an outbox entry, the target appends
 * or rejects them under the entry's deduplication id [exactly once], and the source then discards or restores them.
 *
 * <p>A client id has at most one such entry. That keeps the steps of concurrent moves in order, and bounds the outbox.
 */
public final class QueueMoves {
    private final MemoryAccount memoryAccount;
    private final SpillIndex spillIndex;
    private final SessionTable sessions;
    private final Outbox outbox;
    private final DeduplicationTable origins;

    public QueueMoves(
            MemoryAccount memoryAccount,
            SpillIndex spillIndex,
            SessionTable sessions,
            Outbox outbox,
            DeduplicationTable origins) {
        this.memoryAccount = memoryAccount;
        this.spillIndex = spillIndex;
        this.sessions = sessions;
        this.outbox = outbox;
        this.origins = origins;
    }

    public Result start(MaintenanceCommand.StartMove start) {
        SessionState session = sessions.find(start.from());
        DurableState source = session == null ? null : session.durable();
        int messages = source == null ? 0 : source.queue().messages();
        OutboxEntry unfinished = outbox.findMove(start.from());
        if (unfinished != null
                || source == null
                || (start.withInFlight() && source.session().owner() != null)) {
            return new Result.MoveStarted(session != null, messages, unfinished != null, unfinished);
        }
        if (sessions.withheld().isRechecking(source)) {
            return EmptyResults.FENCED; // [message ordering]
        }
        MovedEntries taken = new MovedEntries(source.queue(), start.max());
        List<Long> inFlight = start.withInFlight()
                ? taken.copyInFlight(memoryAccount.hasFormat(ReplayedFormat.ADOPTED_FLOWS))
                : List.of();
        taken.takeWaiting();
        List<SpilledEntry> entries = taken.entries();
        if (entries.isEmpty()) {
            return PinnedHead.isShort(source.queue().backlog())
                    ? new Result.QueueOnDisk()
                    : new Result.MoveStarted(true, messages, false, null);
        }
        sessions.pauseForMove(source);
        outbox.addUnlisted(new OutboxEffect.MoveMessages(start.from(), start.to(), entries, inFlight));
        return new Result.MoveStarted(true, messages, false, outbox.findMove(start.from()));
    }

    public Result flowsOf(String clientId) {
        SessionState session = sessions.store().peek(clientId);
        DurableState durable = session == null ? null : session.durable();
        return durable == null ? Result.UnfinishedFlows.NONE : MovedEntries.flowsOf(durable.queue());
    }

    public Result continueFlows(MaintenanceCommand.ContinueFlows flows) {
        DurableState target = findDurable(flows.clientId());
        if (target != null && target.session().isPrepared()) {
            MovedEntries.continueFlows(target.queue(), flows.fromSequence(), flows.toSequence());
            sessions.reschedule(target.session());
        }
        return flowsOf(flows.clientId());
    }

    public Result append(MaintenanceCommand.AppendMoved append, long nowMillis) {
        DeduplicationId origin = append.origin();
        DurableState target = findDurable(append.clientId());
        DeduplicationId rejection = origin.rejection();
        boolean isRecorded = origins.isDuplicate(origin) && !origins.isFinished(origin);
        if (!isRecorded && origins.isFinished(rejection)) {
            return EmptyResults.DONE; // another attempt has finished the step, and the record of its result is gone
        }
        // Once one attempt is rejected, the source may restore the messages, so every later attempt is rejected too.
        boolean wasRejected = !isRecorded && origins.isDuplicate(rejection);
        if (!wasRejected && origins.isDuplicate(origin)) {
            return consumerOf(target);
        }
        if (target == null || target.session().isSinkQueue() || SessionKind.isWithheld(append.clientId())) {
            origins.record(rejection, nowMillis);
            return EmptyResults.FENCED;
        }
        QuotaReason exceeded = wasRejected ? QuotaReason.QUEUE : checkQuota(target.queue(), append.entries());
        if (exceeded != null) {
            origins.record(rejection, nowMillis);
            return new Result.QuotaExceeded(exceeded);
        }
        origins.record(origin, nowMillis);
        append.entries().forEach(entry -> add(target.queue(), QueuedMessage.of(entry), nowMillis));
        sessions.reschedule(target.session());
        return consumerOf(target);
    }

    private @Nullable QuotaReason checkQuota(DeliveryQueue queue, List<SpilledEntry> entries) {
        long bytes = entries.stream().mapToLong(SpilledEntry::queueBytes).sum();
        return queue.admitsAll(entries.size(), bytes, memoryAccount.limits())
                ? memoryAccount.checkMessageQuota(bytes)
                : QuotaReason.QUEUE;
    }

    private static void add(DeliveryQueue queue, QueuedMessage entry, long nowMillis) {
        if (entry.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
            queue.drops().reportExpired(entry.held().message());
        } else {
            queue.traceQueued(entry.held().message(), false);
            queue.add(entry, 0); // the connection fetches it
        }
    }

    public Result finish(MaintenanceCommand.FinishMove finish, long nowMillis) {
        if (!(outbox.find(finish.number()) instanceof OutboxEffect.MoveMessages move)) {
            return consumerOf(null);
        }
        outbox.finish(new long[] {finish.number()});
        List<SpilledEntry> taken =
                move.entries().subList(move.inFlight().size(), move.entries().size());
        DurableState source = findDurable(move.from());
        if (source == null || !source.session().isMoving()) { // deleted, and perhaps recreated
            DeliveryQueue deleted = new DeliveryQueue(memoryAccount, spillIndex, move.from());
            if (finish.appended()) {
                MovedEntries.reportMoved(deleted, taken);
            } else {
                MovedEntries.reportDeleted(deleted, taken);
            }
            return consumerOf(null);
        }
        if (finish.appended()) {
            move.inFlight().forEach(sequence -> source.queue().release(sequence, DeliveryOutcome.MOVED));
            MovedEntries.reportMoved(source.queue(), taken);
        } else {
            MovedEntries.restore(source.queue(), taken);
        }
        sessions.resumeAfterMove(source, nowMillis);
        return consumerOf(source);
    }

    private @Nullable DurableState findDurable(String clientId) {
        SessionState session = sessions.find(clientId);
        return session == null ? null : session.durable();
    }

    private static Result consumerOf(@Nullable DurableState durable) {
        ShardAddress shard = durable == null ? null : durable.session().owner();
        return new Result.QueuesLoaded(
                durable == null || shard == null
                        ? List.of()
                        : List.of(new Result.QueuesLoaded.Consumer(
                                shard, durable.clientId(), durable.session().epoch())));
    }
}
