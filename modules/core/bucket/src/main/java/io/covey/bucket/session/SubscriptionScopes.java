package io.covey.bucket.session;

import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.RestrictedSessions.Session;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.Withholding;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import org.jspecify.annotations.Nullable;

/** Lists the sessions that a change of the ACL can affect, and widens their {@link ReadScope}s (ADR 0047). */
public final class SubscriptionScopes {
    /** A slice ends after this many sessions, most of which need no decoding, or when its result has this size. */
    private static final int SCANNED_MAX = 8_192;

    private static final long SLICE_BYTES_MAX = 128 << 10;
    private static final int SESSION_BYTES = 128;

    private final SubscriptionIndex index;
    private final SessionTable sessions;

    public SubscriptionScopes(SubscriptionIndex index, SessionTable sessions) {
        this.index = index;
        this.sessions = sessions;
    }

    /** Applies {@link AccessCommand.ListRestricted}. */
    public Result list(AccessCommand.ListRestricted query) {
        if (query.withheld() ? sessions.size() == sessions.counted() : !index.hasPartialScopes()) {
            return new Result.RestrictedSessions(List.of(), 0);
        }
        SessionStore store = sessions.store();
        DormantIndex.Trait trait = query.withheld() ? DormantIndex.Trait.WITHHOLDS : DormantIndex.Trait.PARTIAL_SCOPES;
        List<Session> found = new ArrayList<>();
        PrimitiveIterator.OfInt slots = store.byAge().after(query.after()).iterator();
        long bytes = 0;
        for (int scanned = 1; slots.hasNext(); scanned++) {
            int slot = slots.nextInt();
            DurableState durable = store.mayHave(trait, slot) ? store.peek(slot).durable() : null;
            Session session = durable == null ? null : query.withheld() ? withheld(durable) : partial(durable);
            if (session != null) {
                found.add(session);
                bytes += session.subscriptions().stream()
                                .mapToLong(Subscriber::bytesOf)
                                .sum()
                        + SESSION_BYTES;
            }
            if (scanned == SCANNED_MAX || bytes >= SLICE_BYTES_MAX) {
                return new Result.RestrictedSessions(found, store.incarnationAt(slot));
            }
        }
        return new Result.RestrictedSessions(found, 0);
    }

    private static @Nullable Session partial(DurableState durable) {
        List<Subscription> partial = durable.partialSubscriptions();
        return partial.isEmpty()
                ? null
                : new Session(durable.clientId(), durable.incarnation(), "", partial, 0, Result.WithheldState.NONE);
    }

    private @Nullable Session withheld(DurableState durable) {
        Withholding state = durable.queue().backlog().withholding();
        DeliveryQueue store = sessions.withheld().peek(durable);
        return state == null || store == null || store.messages() == 0
                ? null
                : new Session(
                        durable.clientId(),
                        durable.incarnation(),
                        Objects.requireNonNullElse(durable.session().user(), ""),
                        durable.subscriptions(),
                        store.messages(),
                        state.describe(true));
    }

    /** Applies {@link AccessCommand.WidenScopes}. No quota applies, because the session would miss messages. */
    public Result widen(AccessCommand.WidenScopes widen, long nowMillis) {
        SessionState session = sessions.find(widen.clientId());
        DurableState durable =
                session == null || session.incarnation() != widen.incarnation() ? null : session.durable();
        if (durable == null) {
            return EmptyResults.FENCED;
        }
        sessions.membership().leave(durable);
        for (Subscription each : widen.subscriptions()) {
            Subscriber present = durable.subscriber(each.filter());
            if (present != null && durable.share(each.filter()) == null) {
                durable.subscribe(present.subscription().withScope(each.scope()), index);
            }
        }
        sessions.membership().join(durable, nowMillis);
        sessions.update(durable.session());
        return EmptyResults.DONE;
    }
}
