package io.covey.bucket.session;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.Withholding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the queued messages that the ACL denies to a client; see {@link Withholding}. Each store is an offline session
 * of the kind {@link SessionKind#WITHHELD}, so its messages spill and expire like those of any other. Operators see its
 * messages as part of the client's queue, and no limit on sessions counts it.
 */
public final class WithheldQueues {
    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;

    WithheldQueues(MemoryAccount memoryAccount, SessionTable sessions) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
    }

    /** Applies {@link Command.Withhold}. */
    public Result withhold(Command.Withhold command, long nowMillis) {
        DurableState durable = sessions.findDurable(command.clientId(), command.epoch());
        if (durable == null || durable.session().owner() == null) {
            return EmptyResults.FENCED;
        }
        DeliveryQueue queue = durable.queue();
        DurableState present = storeOf(durable);
        DurableState store = present != null ? present : sessions.addWithheld(durable.clientId(), nowMillis);
        Withholding state = Objects.requireNonNullElseGet(queue.backlog().withholding(), Withholding::new);
        queue.backlog().setWithholding(state);
        long checkedBefore = state.checkedBelow();
        memoryAccount.countWithheld((long) command.heldMessages() - state.heldMessages());
        state.checked(command.checkedBelow(), command.heldMessages(), command.heldBytes());
        List<Long> kept = move(command, state, queue, store);

        long first = queue.nextSequence();
        int window = durable.session().window();
        state.recheck(queue, store.queue(), command.recheck(), store.session().isMoving(), window, nowMillis);
        List<QueueEntry> entries = new ArrayList<>();
        queue.listDispatched(first, entries);
        queue.dispatchWaiting(window, nowMillis, entries);

        queue.backlog().setWithholding(state);
        Result.WithheldState described = state.describe(hasMessages(store));
        touch(store, nowMillis);
        if (!described.stored() && command.heldMessages() == 0 && !state.isPaused()) {
            end(durable, nowMillis);
        }
        sessions.reschedule(durable.session());
        return new Result.Withheld(
                kept,
                described,
                Withholding.hasQos2From(queue, checkedBefore),
                new Result.Dispatched(entries, queue.nextSequence(), queue.waiting(), durable.takeProgress()));
    }

    /** Moves the command's entries to the store, and returns the sequences of those that cannot move. */
    private List<Long> move(Command.Withhold command, Withholding state, DeliveryQueue queue, DurableState store) {
        if (!hasMessages(store)) {
            state.clearTopics();
        }
        if (!command.recheck()) {
            state.deniedBy(command.acl());
        }
        List<Long> kept = new ArrayList<>();
        for (long sequence : command.denied()) {
            if (Withholding.staysDispatched(queue, sequence)) {
                kept.add(sequence);
            } else if (command.recheck()) {
                state.moveUndecided(queue, sequence, store.queue());
            } else {
                state.moveDenied(queue, sequence, store.queue(), memoryAccount.limits());
            }
        }
        return kept;
    }

    /** Makes a store count as offline only since its client was last active, because eviction ranks by that time. */
    private void touch(DurableState store, long nowMillis) {
        store.session().disconnect(nowMillis);
        sessions.reschedule(store.session());
    }

    /** The messages of a rejected move return to the store. */
    private static boolean hasMessages(DurableState store) {
        return store.queue().messages() > 0 || store.session().isMoving();
    }

    /** Wakes the session that stores a client's withheld messages, or returns null. An operator may have deleted it. */
    public @Nullable DurableState storeOf(DurableState durable) {
        SessionState store = durable.queue().backlog().withholding() == null
                ? null
                : sessions.find(SessionKind.withheldFrom(durable.clientId()));
        return store == null ? null : store.durable();
    }

    /** Returns the queue of a client's withheld messages, which must not be changed, or null. */
    public @Nullable DeliveryQueue peek(DurableState durable) {
        return peek(sessions.store(), durable);
    }

    static @Nullable DeliveryQueue peek(SessionStore sessions, DurableState durable) {
        SessionState session = durable.queue().backlog().withholding() == null
                ? null
                : sessions.peek(SessionKind.withheldFrom(durable.clientId()));
        DurableState store = session == null ? null : session.durable();
        return store == null ? null : store.queue();
    }

    /** Returns the statistics of a session's queue together with its withheld messages. */
    public Result.QueueStatistics statistics(DurableState durable) {
        DeliveryQueue queue = durable.queue();
        DeliveryQueue store = peek(durable);
        Withholding state = queue.backlog().withholding();
        int held = state == null ? 0 : state.heldMessages();
        int stored = store == null ? 0 : store.messages();
        long oldest = queue.oldestPublishedAtMillis();
        long oldestStored = store == null ? -1 : store.oldestPublishedAtMillis();
        return new Result.QueueStatistics(
                queue.messages() + stored,
                queue.bytes() + (store == null ? 0 : store.bytes()),
                oldest < 0 || oldestStored < 0 ? Math.max(oldest, oldestStored) : Math.min(oldest, oldestStored),
                Math.max(0, queue.messages() - queue.waiting() - held),
                queue.droppedByLimit() + (store == null ? 0 : store.droppedByLimit()),
                queue.droppedByExpiry(),
                stored + held);
    }

    /** Returns whether a client's full store rejects a message, which it does only before format version 16. */
    public boolean isFullFor(DurableState durable, String topic, long entryBytes) {
        Withholding state = durable.queue().backlog().withholding();
        DeliveryQueue store = state != null && state.denies(topic) ? peek(durable) : null;
        return store != null && !store.isExpendable() && !store.admits(entryBytes, memoryAccount.limits());
    }

    /** Returns whether a session is a store that an incomplete recheck has left out of order. */
    public boolean isRechecking(DurableState store) {
        SessionState client = store.session().kind() == SessionKind.WITHHELD
                ? sessions.store().peek(SessionKind.receiverOf(store.clientId()))
                : null;
        DurableState durable = client == null ? null : client.durable();
        Withholding state = durable == null ? null : durable.queue().backlog().withholding();
        return state != null && state.isRechecking();
    }

    /** Returns whether a dispatched message that was not sent may be older than a withheld one on its topic. */
    static boolean mayPrecedeStored(DurableState durable) {
        Withholding state = durable.queue().backlog().withholding();
        return state != null && (state.isPaused() || state.heldMessages() > 0);
    }

    /** Returns the state for a new connection of a session that has one, or null if nothing is withheld any more. */
    Result.@Nullable WithheldState connected(DurableState durable, long nowMillis) {
        Withholding state = Objects.requireNonNull(durable.queue().backlog().withholding());
        DurableState store = storeOf(durable);
        if (store == null || !hasMessages(store)) {
            end(durable, nowMillis);
            return null;
        }
        touch(store, nowMillis);
        return state.describe(true);
    }

    /** Prepares the withheld messages of a client that has disconnected for its next connection. */
    void disconnected(DurableState durable, long nowMillis) {
        Withholding state = durable.queue().backlog().withholding();
        if (state == null) {
            return;
        }
        memoryAccount.countWithheld(-state.heldMessages());
        DurableState store = storeOf(durable);
        if (store != null && (hasMessages(store) || state.isRechecking())) {
            state.disconnected(durable.queue(), store.queue(), durable.session().isMoving());
            touch(store, nowMillis);
        } else {
            end(durable, nowMillis);
        }
    }

    private void end(DurableState durable, long nowMillis) {
        DurableState store = storeOf(durable);
        if (store != null) {
            sessions.deleteOffline(store.session(), nowMillis);
        }
        durable.queue().backlog().setWithholding(null);
    }
}
