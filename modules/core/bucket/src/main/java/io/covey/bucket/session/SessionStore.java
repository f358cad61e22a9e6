package io.covey.bucket.session;

import io.covey.bucket.broadcast.Audiences;
import io.covey.bucket.broadcast.DormantQueueSizes;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.slot.SlotTable;
import io.covey.routing.Subscription;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the sessions of a bucket. Most offline ones are <em>dormant</em>: only their bytes exist (ADR 0034). A method
 * that <em>wakes</em> a session returns an object that may be changed until the batch ends. One that <em>peeks</em> may
 * return a copy, which must not be changed. Which sessions are dormant differs between replicas, and affects no result.
 */
public final class SessionStore {
    private final MemoryAccount memoryAccount;
    private final SessionSnapshot snapshots;
    /** Has a {@link SessionState} or the result of {@link EncodedSession#encode} for each session. */
    private final SlotTable slots =
            new SlotTable((left, right) -> Long.compare(incarnationAt(left), incarnationAt(right)));

    private final Map<String, SessionState> decoded = new HashMap<>();
    private final SessionsByAge byAge = new SessionsByAge();
    private final SessionIndex byClientId = new SessionIndex(this);
    private final Audiences audiences;
    private final DormantIndex dormant;
    /** The decoded sessions that may become dormant, in the order in which they went offline or woke. */
    private final ArrayDeque<SessionState> idle = new ArrayDeque<>();

    private long idleItems;
    private int deletedIdle;
    private long decodes;

    SessionStore(MemoryAccount memoryAccount, SpillIndex spillIndex, SubscriptionIndex index) {
        this.memoryAccount = memoryAccount;
        this.audiences = new Audiences(
                memoryAccount,
                spillIndex,
                slot -> Objects.requireNonNull(peek(slot).durable()).queue());
        this.snapshots = new SessionSnapshot(memoryAccount, spillIndex, index, audiences);
        this.dormant = new DormantIndex(spillIndex, index, audiences);
        index.dormant().readFrom(this);
    }

    public int size() {
        return slots.size();
    }

    /** Returns how often this replica has decoded a dormant session. */
    public long decodes() {
        return decodes;
    }

    public DormantIndex dormant() {
        return dormant;
    }

    public SessionsByAge byAge() {
        return byAge;
    }

    SessionIndex byClientId() {
        return byClientId;
    }

    Audiences audiences() {
        return audiences;
    }

    SessionSnapshot snapshots() {
        return snapshots;
    }

    SlotTable slots() {
        return slots;
    }

    /** Adds a session whose incarnation is the highest so far. */
    void add(SessionState session) {
        session.slot = slots.add(session);
        decoded.put(session.clientId(), session);
        byAge.add(session);
        byClientId.add(session);
    }

    void remove(SessionState session) {
        byClientId.remove(session);
        byAge.remove(session);
        decoded.remove(session.clientId());
        slots.remove(session.slot);
        idleItems -= session.idleItems;
        // No account counts a deleted session. Removing them in bulk keeps the cost of a deletion constant.
        if (session.idleItems > 0 && ++deletedIdle > idle.size() / 2) {
            idle.removeIf(each -> each == session || each.idleItems == 0);
            deletedIdle = 0;
        }
        session.idleItems = 0;
    }

    /** Returns whether a session from a snapshot is added as a dormant one. */
    boolean startsDormant(DurableState durable, long nowMillis) {
        return memoryAccount.hasFormat(ReplayedFormat.DORMANT_SESSIONS)
                && idleItems + durable.subscriptionCount() >= memoryAccount.decodedMax()
                && EncodedSession.canHold(durable, nowMillis);
    }

    /** Like {@link #add}, for a session from a snapshot and its result of {@link EncodedSession#encode}. */
    void addDormant(DurableState durable, Object encoded) {
        SessionState session = durable.session();
        session.slot = slots.add(encoded);
        slots.schedule(session.slot, session.dueAtMillis());
        byAge.add(session);
        byClientId.add(session);
        dormant.add(durable, false);
    }

    /** Returns whether this object is a session of the bucket, and neither a copy nor deleted. */
    boolean contains(SessionState session) {
        return decoded.get(session.clientId()) == session;
    }

    /** Returns the sessions that are not dormant, in an order that differs between replicas. */
    public Stream<SessionState> decoded() {
        return decoded.values().stream();
    }

    /** Returns the connected sessions that match, oldest first. */
    public List<SessionState> connected(Predicate<SessionState> wanted) {
        return decoded.values().stream()
                .filter(session -> session.owner() != null && wanted.test(session))
                .sorted(Comparator.comparingLong(SessionState::incarnation))
                .toList();
    }

    /** Returns the connected sessions that have messages in broadcast logs, oldest first. */
    public List<DurableState> connectedReaders() {
        return connected(session -> {
                    DurableState durable = session.durable();
                    return durable != null && durable.queue().backlog().hasBroadcasts();
                })
                .stream()
                .map(session -> Objects.requireNonNull(session.durable()))
                .toList();
    }

    /** Peeks at the sessions in the matching slots, oldest first. The caller may wake them, but not delete them. */
    public Stream<SessionState> scan(IntPredicate wanted) {
        return byAge.after(0).filter(wanted).mapToObj(this::peek);
    }

    /** Peeks at all sessions, oldest first. */
    public Stream<SessionState> scan() {
        return scan(slot -> true);
    }

    public @Nullable SessionState peek(String clientId) {
        SessionState session = decoded.get(clientId);
        int slot = session == null ? dormantSlot(clientId) : SlotTable.NONE;
        return slot == SlotTable.NONE ? session : peek(slot);
    }

    public SessionState peek(int slot) {
        Object stored = slots.get(slot);
        if (stored instanceof SessionState session) {
            return session;
        }
        decodes++;
        SessionState copy = snapshots.readSession(EncodedSession.decoder(stored));
        copy.slot = slot;
        return copy;
    }

    @Nullable
    SessionState wake(String clientId) {
        SessionState session = decoded.get(clientId);
        int slot = session == null ? dormantSlot(clientId) : SlotTable.NONE;
        return slot == SlotTable.NONE ? session : wake(slot);
    }

    /** Returns the changeable session for the result of a peek. */
    public SessionState wake(SessionState peeked) {
        return wake(peeked.slot);
    }

    public SessionState wake(int slot) {
        SessionState session = peek(slot);
        if (isDormant(slot)) {
            session.markAccounted(slots.dueMillis(slot));
            dormant.remove(Objects.requireNonNull(session.durable()));
            slots.set(slot, session);
            decoded.put(session.clientId(), session);
        }
        changed(session);
        return session;
    }

    private int dormantSlot(String clientId) {
        if (dormant.size() > 0) {
            for (int slot : dormant.candidates(clientId)) {
                if (clientIdAt(slot).equals(clientId)) {
                    return slot;
                }
            }
        }
        return SlotTable.NONE;
    }

    public boolean isDormant(int slot) {
        return dormant.has(DormantIndex.Trait.ANY, slot);
    }

    /** Returns false only for a dormant session that lacks the trait. */
    public boolean mayHave(DormantIndex.Trait trait, int slot) {
        return !isDormant(slot) || dormant.has(trait, slot);
    }

    public String clientIdAt(int slot) {
        Object stored = slots.get(slot);
        return stored instanceof SessionState session
                ? session.clientId()
                : EncodedSession.reader(stored).string();
    }

    public long incarnationAt(int slot) {
        Object stored = slots.get(slot);
        return stored instanceof SessionState session
                ? session.incarnation()
                : SessionSnapshot.readIncarnation(EncodedSession.reader(stored));
    }

    /** What a search can know about a dormant session without decoding it. */
    public record DormantSummary(long disconnectedAtMillis, long messagesMax, long bytesMax) {}

    /** Returns the summary of a dormant session, or null if the session is decoded or has withheld messages. */
    public @Nullable DormantSummary dormantSummaryAt(int slot) {
        if (mayHave(DormantIndex.Trait.WITHHOLDS, slot)) {
            return null;
        }
        DormantQueueSizes sizes = audiences.dormantSizes();
        return new DormantSummary(
                SessionSnapshot.readDisconnectedAt(EncodedSession.reader(slots.get(slot))),
                sizes.messagesMax(slot),
                sizes.bytesMax(slot));
    }

    /** Returns the subscriptions of a dormant session, without decoding the rest of it. */
    public List<Subscription> subscriptionsAt(int slot) {
        return SessionSnapshot.readSubscriptions(EncodedSession.reader(slots.get(slot)));
    }

    /** Has a decoded session checked for whether it can become dormant. */
    void changed(SessionState session) {
        DurableState durable = session.durable();
        if (session.owner() == null
                && session.idleItems == 0
                && durable != null
                && memoryAccount.hasFormat(ReplayedFormat.DORMANT_SESSIONS)) {
            session.idleItems = 1 + durable.subscriptionCount();
            idleItems += session.idleItems;
            idle.add(session);
        }
    }

    /** Encodes the idle sessions except the latest. The caller must hold no session, so it runs between batches. */
    public void encodeIdle(long nowMillis) {
        // Even a large session stays decoded while it is the latest, because a gateway often reconnects immediately.
        int keptMin = Math.min(1, memoryAccount.decodedMax());
        while (idleItems > memoryAccount.decodedMax() && idle.size() > keptMin) {
            SessionState session = idle.remove();
            idleItems -= session.idleItems;
            session.idleItems = 0;
            DurableState durable = Objects.requireNonNull(session.durable());
            if (EncodedSession.canHold(durable, nowMillis) && decoded.remove(session.clientId(), session)) {
                slots.set(session.slot, EncodedSession.encode(session, nowMillis));
                dormant.add(durable, true);
            }
        }
    }

    /** Writes all sessions, oldest first. */
    void write(QueueEncoder snapshot) {
        byAge.after(0).forEach(slot -> {
            if (slots.get(slot) instanceof byte[] bytes) {
                snapshot.out().raw(bytes);
            } else {
                SessionSnapshot.writeSession(peek(slot), snapshot);
            }
        });
    }
}
