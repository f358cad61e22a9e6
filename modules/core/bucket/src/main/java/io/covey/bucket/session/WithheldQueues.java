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
 * of the kind {@link SessionKind#WITHHELD}, so its messages spill, expire and count like those of any other.
 */
public final class WithheldQueues {
    private final MemoryAccount memoryAccount;
    private final SessionTable sessions;

    WithheldQueues(MemoryAccount memoryAccount, SessionTable sessions) {
        this.memoryAccount = memoryAccount;
        this.sessions = sessions;
    }

    public Result withhold(Command.Withhold command, long nowMillis) {
        DurableState durable = sessions.findDurable(command.clientId(), command.epoch());
        if (durable == null || durable.session().owner() == null) {
            return EmptyResults.FENCED;
        }
        DeliveryQueue queue = durable.queue();
        DurableState present = storeOf(durable);
        Withholding state = Objects.requireNonNullElseGet(queue.backlog().withholding(), Withholding::new);
        queue.backlog().setWithholding(state);
        state.checked(command.checkedBelow(), command.heldMessages(), command.heldBytes());
        DurableState store = present != null ? present : sessions.addWithheld(durable.clientId(), nowMillis);
        List<Long> kept = new ArrayList<>();
        for (long sequence : command.denied()) {
            if (Withholding.staysDispatched(queue, sequence)) {
                kept.add(sequence);
            } else {
                state.move(queue, sequence, store.queue(), command.recheck() ? null : memoryAccount.limits());
            }
        }
        boolean restarted = command.recheck() && state.tryRecheck(queue, store.queue());
        long first = queue.nextSequence();
        int window = durable.session().window();
        // The messages of a rejected move return to the front of the store.
        state.dispatch(
                queue,
                store.queue(),
                store.session().isMoving() ? 0 : window,
                command.recheck() && !restarted,
                nowMillis);
        List<QueueEntry> entries = new ArrayList<>();
        queue.listDispatched(first, entries);
        queue.dispatchWaiting(window, nowMillis, entries);
        int messages = store.queue().messages();
        sessions.reschedule(store.session());
        if (messages == 0 && command.heldMessages() == 0 && !state.isPaused()) {
            end(durable, nowMillis);
        }
        sessions.reschedule(durable.session());
        return new Result.Withheld(
                kept,
                messages,
                restarted,
                state.isPaused(),
                new Result.Dispatched(entries, queue.nextSequence(), queue.waiting(), durable.takeProgress()));
    }

    /** Returns the session that stores a client's withheld messages, or null. An operator may have deleted it. */
    @Nullable
    DurableState storeOf(DurableState durable) {
        SessionState store = durable.queue().backlog().withholding() == null
                ? null
                : sessions.find(SessionKind.withheldFrom(durable.clientId()));
        return store == null ? null : store.durable();
    }

    /** Returns whether any message is withheld from a client. */
    boolean hasMessages(DurableState durable) {
        DurableState store = storeOf(durable);
        return store != null && store.queue().messages() > 0;
    }

    /** Returns whether the limits would allow a client one more withheld message of this size. */
    public boolean admits(DurableState durable, long entryBytes) {
        DurableState store = storeOf(durable);
        return store == null || store.queue().admits(entryBytes, memoryAccount.limits());
    }

    /** Prepares the withheld messages of a client that has disconnected for its next connection. */
    void disconnected(DurableState durable, long nowMillis) {
        Withholding state = durable.queue().backlog().withholding();
        DurableState store = storeOf(durable);
        if (state != null && store != null && store.queue().messages() > 0) {
            state.disconnected(durable.queue(), store.queue());
            sessions.reschedule(store.session());
        } else if (state != null) {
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
