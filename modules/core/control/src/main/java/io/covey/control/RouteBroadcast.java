package io.covey.control;

import io.covey.control.ControlMessage.RouteBatch.PartitionDelta;
import io.covey.control.ControlMessage.RouteBatch.ShardDelta;
import io.covey.control.ControlMessage.RouteConfirm.LeaseHolder;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replicates route changes to the other nodes, and determines when a change is live: when no node can serve clients
 * without knowing it [routes active before SUBACK]. Confined to the control's event loop.
 *
 * <p>Changes are collected into numbered batches, and each batch is resent until every member confirms it. The number
 * of retained batches is bounded. A member that misses an older one gets a summary instead, which lists the versions
 * that it must reach.
 *
 * <p>A node outside this node's membership view may still hold a lease, so every confirmation lists the nodes to which
 * its sender has granted one. A change is live once
 *
 * <ol>
 *   <li>every member has confirmed it, and the {@link Lease#isWitness witnesses} among them form a quorum,
 *   <li>each witness's list is the reply to a batch sent within the last {@link #LIST_FRESH_MILLIS} (an empty batch
 *       refreshes a stale list), and
 *   <li>every node on those lists has also confirmed the change.
 * </ol>
 *
 * <p>Proof sketch: let t be the send time of the oldest of those batches. A node that held a lease at t got it from a
 * quorum, so some witness lists it; witnesses keep a node listed for {@link Lease#HOLDER_LINGER_MILLIS} after its lease
 * expires. A node without a lease at t loads all routes after acquiring one, and so sees the change too.
 *
 * <p>A batch costs time linear in the number of nodes: only its last confirmation checks those conditions, and a list is
 * read only when it or the view has changed.
 */
final class RouteBroadcast {
    /**
     * The maximum age of a witness's list of lease holders. Must not exceed the time for which an expired lease stays
     * listed.
     */
    static final int LIST_FRESH_MILLIS = Lease.HOLDER_LINGER_MILLIS;

    /** A generous bound on the clock drift between two nodes during {@link #LIST_FRESH_MILLIS}. */
    private static final int CLOCK_DRIFT_MILLIS = 50;

    /** The timeout after which an unconfirmed batch is resent. */
    static final int RESEND_MILLIS = 200;

    /** The maximum number of batches retained for resending. */
    static final int BATCHES_KEPT_MAX = 1024;

    /** The maximum total number of route changes in the retained batches. */
    static final int CHANGES_KEPT_MAX = 200_000;

    /** A batch with this many changes is sent immediately. */
    static final int BATCH_CHANGES_MAX = 512;

    /** The maximum number of batches resent to one node per tick. */
    private static final int RESEND_BATCHES_MAX = 32;

    private final long self;
    private final Lease lease;
    private final Output output;

    private long number;
    private List<PartitionDelta> openPartitions = new ArrayList<>();
    private List<ShardDelta> openShards = new ArrayList<>();
    private int openChanges;
    private final List<OpenWaiter> openWaiters = new ArrayList<>();

    /** The highest versions sent so far, from which summaries are built. */
    private final Map<Integer, Long> sentPartitions = new LinkedHashMap<>();

    private final Map<ShardAddress, Long> sentShards = new LinkedHashMap<>();

    private final Deque<SentBatch> kept = new ArrayDeque<>();
    private int keptChanges;
    private final Map<Long, Peer> peers = new LinkedHashMap<>();
    private Set<Long> view = Set.of();
    /**
     * Members that have released their lease or exited. They serve no clients, so no change waits for their
     * confirmation.
     */
    private final Set<Long> released = new HashSet<>();

    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private long probedMillis = Long.MIN_VALUE;

    /** The callbacks through which the broadcast sends messages and reports live changes. */
    interface Output {
        /**
         * Sends a message to a node's control, possibly this node's own. The message must be handled asynchronously.
         */
        void send(long node, NodeMessage message);

        /** Reports that the changes that a shard waits for are live. {@code live} must run asynchronously. */
        void live(int shard, Runnable live);
    }

    private static final class SentBatch {
        private final ControlMessage.RouteBatch batch;
        private final int changes;
        private final long sentMillis;
        /** The number of peers that have this batch among their unconfirmed ones. */
        private int awaited;

        private SentBatch(ControlMessage.RouteBatch batch, int changes, long sentMillis) {
            this.batch = batch;
            this.changes = changes;
            this.sentMillis = sentMillis;
        }

        private long number() {
            return batch.number();
        }
    }

    /** A batch that a peer has not confirmed. */
    private static final class UnconfirmedBatch {
        private final SentBatch sent;
        private long lastSentMillis;

        private UnconfirmedBatch(SentBatch sent) {
            this.sent = sent;
            this.lastSentMillis = sent.sentMillis;
        }
    }

    private record OpenWaiter(int shard, Runnable live) {}

    private record Waiter(long number, int shard, Runnable live) {}

    /** A node that must confirm changes: a member, or a lease holder listed by a member. */
    private static final class Peer {
        private final long node;
        /** The batches that the peer has not confirmed, by number. */
        private final TreeMap<Long, UnconfirmedBatch> unconfirmed = new TreeMap<>();
        /** The number of the unconfirmed summary that replaces all earlier batches, or 0 if there is none. */
        private long summary;

        private long summaryFirstSentMillis;
        private long summarySentMillis;
        /** The peer's latest list of lease holders. */
        private List<LeaseHolder> leaseHolders = List.of();
        /** The part of that list that is outside this node's view. */
        private List<LeaseHolder> outsiders = List.of();
        /** The newest list that has arrived, to which later confirmations refer by its version. */
        private List<LeaseHolder> versionedList = List.of();

        private long listVersion;
        /** Whether the peer's list of lease holders is complete. */
        private boolean witness;
        /** The send time of the batch whose confirmation carried the list of lease holders. */
        private long listAnswersMillis = Long.MIN_VALUE;

        private long listReceivedMillis = Long.MIN_VALUE;

        private Peer(long node) {
            this.node = node;
        }

        /** Returns the list that a confirmation carries or refers to, or null if that has not arrived. */
        private @Nullable List<LeaseHolder> listOf(ControlMessage.RouteConfirm confirm) {
            List<LeaseHolder> carried = confirm.leaseHolders();
            if (carried != null && confirm.listVersion() > listVersion) {
                versionedList = carried;
                listVersion = confirm.listVersion();
            }
            return carried == null && confirm.listVersion() == listVersion ? versionedList : carried;
        }

        private void clearUnconfirmed() {
            unconfirmed.values().forEach(each -> each.sent.awaited--);
            unconfirmed.clear();
        }

        private long knownUpTo(long newest) {
            if (summary != 0) {
                return 0;
            }
            return unconfirmed.isEmpty() ? newest : unconfirmed.firstKey() - 1;
        }
    }

    RouteBroadcast(long self, Lease lease, Output output) {
        this.self = self;
        this.lease = lease;
        this.output = output;
        peers.put(self, new Peer(self));
    }

    /**
     * Handles a membership change. New members must confirm all versions so far. A removed node must keep confirming
     * only while a member lists it as a lease holder.
     */
    void members(List<Long> nodes, long nowMillis) {
        released.retainAll(nodes);
        view = new LinkedHashSet<>(nodes);
        view.removeAll(released);
        removeOutsidersExcept(Set.of());
        peers.values().forEach(this::findOutsiders);
        for (long node : view) {
            peer(node, nowMillis);
        }
        complete(nowMillis);
    }

    /** Stops waiting for a node that has released its lease or exited, since it serves no clients. */
    void released(long node, long nowMillis) {
        if (node != self && view.contains(node)) {
            released.add(node);
            view.remove(node);
            Objects.requireNonNull(peers.remove(node)).clearUnconfirmed();
            peers.values().forEach(this::findOutsiders);
            dropConfirmed();
            complete(nowMillis);
        }
    }

    private void removeOutsidersExcept(Set<Long> wanted) {
        for (Iterator<Peer> all = peers.values().iterator(); all.hasNext(); ) {
            Peer peer = all.next();
            if (peer.node != self && !view.contains(peer.node) && !wanted.contains(peer.node)) {
                peer.clearUnconfirmed();
                all.remove();
            }
        }
        dropConfirmed();
    }

    private void findOutsiders(Peer peer) {
        peer.outsiders = outsidersOf(peer.leaseHolders);
    }

    private List<LeaseHolder> outsidersOf(List<LeaseHolder> holders) {
        return holders.stream()
                .filter(holder -> !view.contains(holder.node()) && !released.contains(holder.node()))
                .toList();
    }

    private Peer peer(long node, long nowMillis) {
        Peer peer = peers.get(node);
        if (peer == null) {
            peer = new Peer(node);
            peers.put(node, peer);
            if (number > 0) {
                summarize(peer, nowMillis);
            }
        }
        return peer;
    }

    private void summarize(Peer peer, long nowMillis) {
        peer.clearUnconfirmed();
        peer.summary = ++number; // use a fresh number, so that a batch's confirmation is not mistaken for the summary's
        peer.summaryFirstSentMillis = nowMillis;
        sendSummary(peer, nowMillis);
    }

    private void sendSummary(Peer peer, long nowMillis) {
        peer.summarySentMillis = nowMillis;
        List<PartitionDelta> partitions = new ArrayList<>(sentPartitions.size());
        List<ShardDelta> shards = new ArrayList<>(sentShards.size());
        sentPartitions.forEach(
                (partition, version) -> partitions.add(new PartitionDelta(partition, version, List.of(), List.of())));
        sentShards.forEach((shard, version) -> shards.add(new ShardDelta(shard, version, List.of())));
        output.send(peer.node, new ControlMessage.RouteBatch(self, peer.summary, partitions, shards));
    }

    /**
     * Adds a partition's route change to the open batch. With empty lists, only requires every node to reach this
     * version.
     */
    void add(PartitionDelta delta) {
        openPartitions.add(delta);
        openChanges += 1 + delta.added().size() + delta.removed().size();
    }

    /**
     * Adds a shard's route change to the open batch. With an empty list, only requires every node to reach this
     * version.
     */
    void add(ShardDelta delta) {
        openShards.add(delta);
        openChanges += 1 + delta.changed().size();
    }

    /** Calls back once everything added so far is live. */
    void await(int shard, Runnable live) {
        openWaiters.add(new OpenWaiter(shard, live));
    }

    /** Returns whether the open batch is full and should be sent. */
    boolean isFull() {
        return openChanges >= BATCH_CHANGES_MAX;
    }

    /** Returns whether the open batch has changes or waiters. */
    boolean hasOpen() {
        return openChanges > 0 || !openWaiters.isEmpty();
    }

    /** Returns whether all sent changes are confirmed and no callback is pending. */
    boolean isSettled() {
        return kept.isEmpty() && waiters.isEmpty() && peers.values().stream().allMatch(peer -> peer.summary == 0);
    }

    /** Sends the open batch unless it is empty. */
    void flush(long nowMillis) {
        if (hasOpen()) {
            sendOpen(nowMillis);
        }
    }

    private void sendOpen(long nowMillis) {
        number++;
        ControlMessage.RouteBatch batch =
                new ControlMessage.RouteBatch(self, number, List.copyOf(openPartitions), List.copyOf(openShards));
        SentBatch sent = new SentBatch(batch, openChanges, nowMillis);
        batch.partitions().forEach(delta -> sentPartitions.merge(delta.partition(), delta.version(), Math::max));
        batch.shards().forEach(delta -> sentShards.merge(delta.shard(), delta.version(), Math::max));
        openPartitions = new ArrayList<>();
        openShards = new ArrayList<>();
        openChanges = 0;
        openWaiters.forEach(waiter -> waiters.add(new Waiter(number, waiter.shard, waiter.live)));
        openWaiters.clear();
        kept.add(sent);
        keptChanges += sent.changes;
        sent.awaited = peers.size();
        for (Peer peer : peers.values()) {
            peer.unconfirmed.put(number, new UnconfirmedBatch(sent));
        }
        for (Peer peer : List.copyOf(peers.values())) {
            output.send(peer.node, batch);
        }
        while (kept.size() > BATCHES_KEPT_MAX || keptChanges > CHANGES_KEPT_MAX && kept.size() > 1) {
            dropOldest(nowMillis);
        }
    }

    private void dropOldest(long nowMillis) {
        SentBatch oldest = kept.removeFirst();
        keptChanges -= oldest.changes;
        for (Peer peer : peers.values()) {
            if (peer.unconfirmed.containsKey(oldest.number())) {
                summarize(peer, nowMillis);
            }
        }
    }

    /** Records that this node's own shards have every version in the given batch or summary. */
    void confirmedBySelf(long ofNumber, long nowMillis) {
        confirmed(new ControlMessage.RouteConfirm(self, ofNumber, false, List.of()), nowMillis);
    }

    /** Handles a confirmation from a node. */
    void confirmed(ControlMessage.RouteConfirm confirm, long nowMillis) {
        long ofNumber = confirm.number();
        Peer peer = peers.get(confirm.from());
        List<LeaseHolder> holders = peer == null ? null : peer.listOf(confirm);
        if (peer == null || holders == null) {
            return; // the confirmation of the resent batch has the missing list
        }
        if (peer.summary != 0 && peer.summary == ofNumber) {
            peer.summary = 0;
            takeList(peer, holders, confirm.witness(), peer.summaryFirstSentMillis, nowMillis);
        } else {
            UnconfirmedBatch pending = peer.unconfirmed.remove(ofNumber);
            if (pending == null) {
                return; // duplicate confirmation
            }
            pending.sent.awaited--;
            takeList(peer, holders, confirm.witness(), pending.sent.sentMillis, nowMillis);
        }
        dropConfirmed();
        // A list can add or release an outsider, which must not wait for the other confirmations.
        if (!awaitsConfirmation() || !peer.outsiders.isEmpty() || peers.size() > view.size()) {
            complete(nowMillis);
        }
    }

    /** Returns whether the oldest waiter needs a batch that some peer has not confirmed. */
    private boolean awaitsConfirmation() {
        return !kept.isEmpty() && !waiters.isEmpty() && kept.getFirst().number() <= waiters.getFirst().number;
    }

    private void takeList(Peer peer, List<LeaseHolder> holders, boolean witness, long answersMillis, long nowMillis) {
        if (answersMillis >= peer.listAnswersMillis) {
            if (!RouteConfirmations.isSame(holders, peer.leaseHolders)) {
                peer.outsiders = outsidersOf(holders);
            }
            peer.leaseHolders = holders;
            peer.witness = witness;
            peer.listAnswersMillis = answersMillis;
            peer.listReceivedMillis = nowMillis;
        }
    }

    private void dropConfirmed() {
        while (!kept.isEmpty() && kept.getFirst().awaited == 0) {
            keptChanges -= kept.removeFirst().changes;
        }
    }

    /**
     * Resends unconfirmed batches, and refreshes the lists of lease holders if a change is waiting for them. Call it
     * every few milliseconds.
     */
    void tick(long nowMillis) {
        for (Peer peer : List.copyOf(peers.values())) {
            if (peer.summary != 0 && nowMillis - peer.summarySentMillis >= RESEND_MILLIS) {
                sendSummary(peer, nowMillis);
            }
            resend(peer, nowMillis);
        }
        complete(nowMillis);
        if (!waiters.isEmpty()
                && !hasOpen()
                && nowMillis - Math.max(probedMillis, newestSentMillis()) >= RESEND_MILLIS) {
            probedMillis = nowMillis;
            sendOpen(nowMillis);
        }
    }

    private long newestSentMillis() {
        SentBatch newest = kept.peekLast();
        return newest == null ? Long.MIN_VALUE / 2 : newest.sentMillis;
    }

    private void resend(Peer peer, long nowMillis) {
        int budget = RESEND_BATCHES_MAX;
        for (UnconfirmedBatch pending : List.copyOf(peer.unconfirmed.values())) {
            if (nowMillis - pending.lastSentMillis >= RESEND_MILLIS) {
                pending.lastSentMillis = nowMillis;
                output.send(peer.node, pending.sent.batch);
                if (--budget == 0) {
                    return;
                }
            }
        }
    }

    private void complete(long nowMillis) {
        if (waiters.isEmpty()) {
            return;
        }
        int witnesses = lease.isWitness(nowMillis) ? 1 : 0;
        long earliestMillis = nowMillis;
        for (long node : view) {
            Peer peer = peer(node, nowMillis);
            if (node != self && peer.witness) {
                witnesses++;
                earliestMillis = Math.min(earliestMillis, peer.listAnswersMillis);
            }
        }
        if (witnesses < lease.quorum()) {
            return;
        }
        boolean fresh = nowMillis - LIST_FRESH_MILLIS <= earliestMillis;
        Set<Long> leaseHoldersSince = leaseHoldersSince(fresh ? earliestMillis : Long.MIN_VALUE, nowMillis);
        removeOutsidersExcept(leaseHoldersSince);
        for (long node : leaseHoldersSince) {
            peer(node, nowMillis);
        }
        if (!fresh) {
            return;
        }
        long known = number;
        for (Peer peer : peers.values()) {
            known = Math.min(known, peer.knownUpTo(number));
        }
        while (!waiters.isEmpty() && waiters.getFirst().number <= known) {
            Waiter waiter = waiters.removeFirst();
            output.live(waiter.shard, waiter.live);
        }
    }

    /**
     * Returns the nodes outside the view that, according to the members' lists, may have held a lease at or after
     * {@code sinceMillis}.
     */
    private Set<Long> leaseHoldersSince(long sinceMillis, long nowMillis) {
        Set<Long> leaseHoldersSince = new LinkedHashSet<>();
        addLeaseHolders(leaseHoldersSince, outsidersOf(lease.leaseHolders(nowMillis)), nowMillis, sinceMillis);
        for (long node : view) {
            Peer peer = peer(node, nowMillis);
            addLeaseHolders(leaseHoldersSince, peer.outsiders, peer.listReceivedMillis, sinceMillis);
        }
        return leaseHoldersSince;
    }

    /**
     * Adds the listed nodes whose lease may have been valid at or after {@code sinceMillis}. Ages in a list are
     * relative to its creation, which precedes its arrival, so using the arrival time errs on the safe side.
     */
    private static void addLeaseHolders(
            Set<Long> leaseHoldersSince, List<LeaseHolder> list, long receivedMillis, long sinceMillis) {
        for (LeaseHolder leaseHolders : list) {
            if (leaseHolders.endedMillisAgo() == 0
                    || receivedMillis - leaseHolders.endedMillisAgo() + CLOCK_DRIFT_MILLIS >= sinceMillis) {
                leaseHoldersSince.add(leaseHolders.node());
            }
        }
    }
}
