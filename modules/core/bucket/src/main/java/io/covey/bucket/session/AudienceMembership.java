package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audience;
import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.broadcast.BroadcastReader;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.routing.ReadScope;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides which offline sessions are in which {@link Audience}. A session that is in none gets its own queue entries,
 * so the decisions affect only the cost of a broadcast.
 */
public final class AudienceMembership {
    /** The most filters through which a session joins audiences, since it compares their logs for each message. */
    private static final int FILTERS_MAX = 32;

    /** A session that reconnects without catching up gets another span each time, up to this many per audience. */
    private static final int SPANS_MAX = 8;

    private static final int SWEPT_SESSIONS_MAX = 2_048;
    private static final int SWEPT_OUTCOMES_MAX = 100_000;

    /** The least time between the starts of two sweeps, for broadcasts that expire continuously. */
    private static final long SWEEP_INTERVAL_MILLIS = 60_000;

    private static final long NO_SWEEP = -1;

    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final Audiences audiences;
    private final SessionStore sessions;

    /** The incarnation after which the current sweep continues. */
    private long sweptUpTo = NO_SWEEP;

    private long nextSweepMillis;

    AudienceMembership(
            MemoryAccount memoryAccount, SubscriptionIndex index, Audiences audiences, SessionStore sessions) {
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.audiences = audiences;
        this.sessions = sessions;
    }

    /** Returns the audiences of which a session is a member. */
    public static List<Audience> of(DurableState session) {
        BroadcastReader reader = BroadcastReader.of(session.queue());
        return reader == null ? List.of() : reader.memberships();
    }

    /** Adds an offline session to the audiences of its popular filters. Returns whether anything has changed. */
    public boolean join(DurableState session, long nowMillis) {
        if (!memoryAccount.hasFormat(ReplayedFormat.BROADCAST_LOGS)
                || session.session().owner() != null
                || !session.mayPark()
                || hasFullStore(session)
                || session.queue().backlog().isPinned(nowMillis)) {
            return false;
        }
        List<Audience.Key> keys = keysOf(session);
        if (keys.isEmpty() || of(session).stream().map(Audience::key).toList().containsAll(keys)) {
            return false;
        }
        BroadcastReader reader = BroadcastReader.of(session.queue());
        if (reader != null && reader.sources().size() >= SPANS_MAX * keys.size()) {
            return false;
        }
        leave(session);
        keys.forEach(key -> index.joined(
                session, audiences.join(key, session.queue(), session.session().disconnectedAtMillis())));
        return true;
    }

    /** An audience does not check the withheld messages of its members against their limits. */
    private boolean hasFullStore(DurableState session) {
        DeliveryQueue store = WithheldQueues.peek(sessions, session);
        return store != null
                && !store.isExpendable()
                && !store.admits(store.bytes() / Math.max(1, store.messages()), memoryAccount.limits());
    }

    /** Groups the popular subscriptions so that no topic matches two groups, which would queue its message twice. */
    private List<Audience.Key> keysOf(DurableState session) {
        int audienceMin = memoryAccount.limits().audienceMin();
        List<Subscription> popular = session.subscriptions();
        popular.removeIf(each -> !index.isPopular(each.filter(), audienceMin));
        if (session.queue().tenant().isEmpty()) { // a log does not count its messages by tenant
            popular.removeIf(each -> Namespace.isScoped(each.filter()));
        }
        popular.subList(Math.min(FILTERS_MAX, popular.size()), popular.size()).clear();
        popular.replaceAll(AudienceMembership::withoutSubject);
        List<Audience.Key> keys = new ArrayList<>();
        while (!popular.isEmpty()) {
            Audience.Key key = new Audience.Key(session.queue().tenant(), takeOverlapping(popular));
            // Sessions with unique options, such as random Subscription Identifiers, would get an audience each.
            if (audiences.admits(key, FILTERS_MAX + index.size() / audienceMin) || isFirstOfItsFilter(key)) {
                keys.add(key);
            }
        }
        return keys;
    }

    /** Lets the clients of different users share an audience, if they may read the same topics. */
    private static Subscription withoutSubject(Subscription subscription) {
        ReadScope scope = subscription.scope();
        return scope != null && scope.isPartial() ? subscription.withScope(scope.withSubject("")) : subscription;
    }

    /** Such audiences need no limit, because each takes a popular filter. */
    private boolean isFirstOfItsFilter(Audience.Key key) {
        return memoryAccount.hasFormat(ReplayedFormat.STABLE_AUDIENCES)
                && key.subscriptions().stream().anyMatch(each -> !index.hasAudience(each.filter()));
    }

    /** Removes the first subscription and all that overlap with it, also indirectly. Returns them sorted by filter. */
    private static List<Subscription> takeOverlapping(List<Subscription> from) {
        List<Subscription> group = new ArrayList<>(1);
        group.add(from.remove(0));
        for (int i = 0; i < group.size(); i++) {
            for (int other = from.size() - 1; other >= 0; other--) {
                if (TopicFilters.overlap(group.get(i).filter(), from.get(other).filter())) {
                    group.add(from.remove(other));
                }
            }
        }
        group.sort(Comparator.comparing(Subscription::filter));
        return group;
    }

    /** Takes a session out of its audiences. Call it before the session connects or its subscriptions change. */
    public void leave(DurableState session) {
        BroadcastReader reader = BroadcastReader.of(session.queue());
        if (reader != null) {
            reader.memberships().forEach(audience -> index.leaving(session, audience));
            reader.leave();
        }
    }

    /** Returns the time at which {@link #tick} may next have work. */
    public long tickDueMillis() {
        return sweptUpTo != NO_SWEEP
                ? 0
                : Math.min(audiences.tickDueMillis(), audiences.isSweepRequested() ? nextSweepMillis : Message.NEVER);
    }

    /** Maintains the logs, and visits the next slice of a {@linkplain Audiences#requestSweep sweep}. */
    public void tick(long nowMillis) {
        audiences.tick(nowMillis);
        if (sweptUpTo == NO_SWEEP && audiences.isSweepRequested() && nowMillis >= nextSweepMillis) {
            audiences.sweepStarted();
            sweptUpTo = 0;
            nextSweepMillis = nowMillis + SWEEP_INTERVAL_MILLIS;
        }
        if (sweptUpTo != NO_SWEEP) {
            int[] slice =
                    sessions.byAge().after(sweptUpTo).limit(SWEPT_SESSIONS_MAX).toArray();
            for (int slot : slice) {
                if (!sessions.isDormant(slot) || needsSweep(slot)) {
                    sweep(sessions.wake(slot).durable(), nowMillis);
                }
                if (memoryAccount.outcomes().broadcastOutcomes() >= SWEPT_OUTCOMES_MAX
                        && memoryAccount.hasFormat(ReplayedFormat.BOUNDED_SWEEPS)) {
                    sweptUpTo = sessions.incarnationAt(slot);
                    return;
                }
            }
            sweptUpTo = slice.length < SWEPT_SESSIONS_MAX ? NO_SWEEP : sessions.incarnationAt(slice[slice.length - 1]);
        }
    }

    private boolean needsSweep(int dormantSlot) {
        DurableState session = Objects.requireNonNull(sessions.peek(dormantSlot).durable());
        BroadcastReader reader = BroadcastReader.of(session.queue());
        return (reader != null && reader.hasUnreportedDrops())
                || (of(session).isEmpty() && !keysOf(session).isEmpty());
    }

    private void sweep(@Nullable DurableState session, long nowMillis) {
        if (session == null) {
            return;
        }
        BroadcastReader reader = BroadcastReader.of(session.queue());
        if (reader != null) {
            reader.reportDrops();
        }
        if (of(session).isEmpty() && session.queue().admits(0, memoryAccount.limits())) {
            join(session, nowMillis);
        }
    }

    void writeSnapshot(QueueEncoder snapshot) {
        snapshot.out().i64(sweptUpTo).varLong(nextSweepMillis);
        audiences.writeSnapshot(snapshot);
    }

    void readSnapshot(QueueDecoder snapshot) {
        sweptUpTo = snapshot.in().i64();
        nextSweepMillis = snapshot.in().varLong();
        audiences.readSnapshot(snapshot);
    }
}
