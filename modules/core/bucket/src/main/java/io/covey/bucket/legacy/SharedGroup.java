package io.covey.bucket.legacy;

import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.Membership;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.Backlog;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SpillIndex;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Shared Subscription group at format version 8 [MQTT 5.0, 4.8.2]. Each message goes to one member: it
 * is either transferred to the member's session queue, or offered directly to the connection of a member that has no
 * queue.
 *
 * <p>Waiting messages are bounded by {@link BucketLimits#queueMessagesMax} and {@link BucketLimits#queueBytesMax}, and
 * assigned messages by each member's window. Messages that a member returns are requeued even if the queue is full,
 * since their publisher has already been acknowledged.
 */
final class SharedGroup implements GroupHome, GroupBacklog.Owner {
    private static final int GROUP_BYTES = 512;

    /** How many messages to load from disk at a time when a member is ready. */
    private static final int REFILL_COUNT = 256;

    private static final int[] NO_IDS = {};

    private final String filter;
    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final SharedGroups table;
    private final GroupBacklog queue;
    private final Backlog waiting;
    private final Map<String, SharedMember> members = new LinkedHashMap<>();

    /** Members with window space, in round-robin order. */
    private final Set<SharedMember> ready = new LinkedHashSet<>();

    private final PendingOffers offers = new PendingOffers(this);
    private final SharedRounds rounds;
    private SharedPolicy policy = SharedPolicy.ROUND_ROBIN;

    /** How many members get messages through the queue of their session. */
    private int queuedMembers;

    /** How many members have a Maximum Packet Size. */
    private int limitedMembers;

    /** An unsettled message that was offered to a connection, with its delivery QoS. */
    record PendingOffer(String clientId, long epoch, ShardAddress shard, QoS qos, QueuedMessage entry) {}

    SharedGroup(SharedGroups table, String filter, MemoryAccount memoryAccount, SpillIndex spillIndex, Outbox outbox) {
        this.filter = filter;
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.table = table;
        this.queue = new GroupBacklog(new QueueName(filter, true), memoryAccount, spillIndex, this);
        this.waiting = queue.backlog();
        this.rounds = new SharedRounds(this, outbox);
        memoryAccount.add(baseBytes(filter));
    }

    static long baseBytes(String filter) {
        return GROUP_BYTES + 2L * filter.length();
    }

    @Override
    public String filter() {
        return filter;
    }

    public Collection<SharedMember> members() {
        return members.values();
    }

    SharedPolicy policy() {
        return policy;
    }

    SharedStrategy strategy() {
        return policy.strategy();
    }

    SharedRounds rounds() {
        return rounds;
    }

    /** Returns whether the group's messages may wait although a member has window space. */
    boolean isSelective() {
        return strategy().isOrdered() || !rounds.isEmpty() || limitedMembers > 0;
    }

    Set<SharedMember> ready() {
        return ready;
    }

    Map<Long, PendingOffer> offered() {
        return offers.byNumber();
    }

    GroupBacklog queue() {
        return queue;
    }

    public Backlog backlog() {
        return waiting;
    }

    /** Returns how many messages to load from disk for the members. */
    @Override
    public int refillCount(long nextBytes) {
        if (ready.isEmpty() || !outbox.admitsShared()) {
            return 0;
        }
        return strategy().isOrdered() ? RoundPlanner.LOOKAHEAD : REFILL_COUNT;
    }

    @Nullable
    SharedMember member(String clientId) {
        return members.get(clientId);
    }

    /**
     * Returns whether nodes route all matching QoS 1 and 2 publishes to this group, because a member has a persistent
     * queue or the group is ordered.
     */
    boolean isRouted() {
        return queuedMembers > 0 || strategy().isOrdered() && !members.isEmpty();
    }

    /** Returns whether any member can receive messages, now or after resuming its session. */
    boolean hasReceiver() {
        return queuedMembers > 0 || members.values().stream().anyMatch(member -> member.shard != null);
    }

    /** Returns whether messages are waiting although a member has window space, because the outbox is full. A selective group is retried at each Tick instead. */
    boolean isBlockedByOutbox() {
        return !isSelective() && waiting.first() != null && !ready.isEmpty();
    }

    // Adds or updates a member. A join with a stale epoch is ignored.

    void join(SharedCommand.Join join) {
        SharedMember present = members.get(join.clientId());
        if (present != null && present.epoch > join.epoch()) {
            return;
        }
        policy = join.policy();
        if (!strategy().isOrdered()) {
            members.values().forEach(member -> member.overdue = false);
        }
        reportProgress(join.clientId(), join.incarnation(), join.completed());
        if (present != null && present.incarnation == join.incarnation()) {
            if (strategy() == SharedStrategy.STICKY && join.epoch() > present.epoch) {
                members.put(present.clientId, members.remove(present.clientId)); // it is now the newest connection
            }
            count(present, -1);
            present.update(join);
            count(present, 1);
            updateReady(present);
            return;
        }
        if (present != null) {
            remove(present);
        }
        add(new SharedMember(join));
    }

    /** Adds a member. Also used to restore a snapshot. */
    void add(SharedMember member) {
        members.put(member.clientId, member);
        memoryAccount.add(member.bytes());
        count(member, 1);
        updateReady(member);
    }

    private void count(SharedMember member, int by) {
        queuedMembers += member.isQueued() ? by : 0;
        limitedMembers += member.packetBytesMax == SharedCommand.Join.ANY_SIZE ? 0 : by;
    }

    /** Passes a session's count of completed messages to its round, if it has one. */
    void reportProgress(String clientId, long incarnation, long completed) {
        SharedRound round = rounds.of(clientId, incarnation);
        if (round != null) {
            round.progress(completed);
        }
    }

    void remove(SharedMember member) {
        members.remove(member.clientId);
        ready.remove(member);
        memoryAccount.add(-member.bytes());
        count(member, -1);
        if (!hasReceiver()) {
            queue.clearWaiting();
        }
    }

    /** Marks a member as offline. */
    void markOffline(SharedMember member) {
        member.shard = null;
        updateReady(member);
        if (!hasReceiver()) {
            queue.clearWaiting();
        }
    }

    /**
     * Handles the departure of a node. QoS 1 messages offered to its connections are redelivered to other members
     * [MQTT-4.8.2-5].
     */
    void removeNode(long node) {
        for (SharedMember member : List.copyOf(members.values())) {
            ShardAddress shard = member.shard;
            if (shard == null || shard.node() != node) {
                continue;
            }
            if (member.durable) {
                markOffline(member);
            } else {
                remove(member);
            }
        }
        offers.removeNode(node);
    }

    /** Appends a member to {@link #ready} if it has window space, or removes it otherwise. */
    void updateReady(SharedMember member) {
        if (!member.isReady()) {
            ready.remove(member);
        } else {
            ready.add(member);
        }
    }

    /** Re-enables the members that were stalled because their session's bucket was full. */
    void clearStalls() {
        for (SharedMember member : members.values()) {
            if (member.stalled) {
                member.stalled = false;
                updateReady(member);
            }
        }
    }

    // Message queue operations.

    @Override
    public boolean rejects(Message message, long nowMillis) {
        return memoryAccount.limits().queueOverflow() == QueueOverflow.REFUSE
                && !queue.admits(QueueEntry.queueBytes(message, 0), memoryAccount.limits());
    }

    @Override
    public void append(RefCountedMessage held, String publisher, long nowMillis) {
        Message message = held.message();
        int[] slot = strategy().isOrdered() ? new int[] {strategy().slot(publisher, message.topic())} : NO_IDS;
        if (queue.append(new QueuedMessage(held, message.qos(), message.retain(), slot), nowMillis)) {
            table.assign(this, nowMillis);
        }
    }

    @Override
    public void loaded(long nowMillis) {
        table.assign(this, nowMillis);
    }

    @Override
    public List<Membership> memberships() {
        return members.values().stream()
                .map(each ->
                        new Membership(each.clientId, each.incarnation, each.epoch, each.shard, each.durable, each.qos))
                .toList();
    }

    @Override
    public GroupSize size() {
        long assigned =
                members.values().stream().mapToLong(SharedMember::outstanding).sum();
        return new GroupSize(queue.messages(), queue.bytes(), assigned, waiting.oldestPublishedAtMillis());
    }

    /** Returns whether no member has a connection. */
    @Override
    public boolean isOffline() {
        return members.values().stream().allMatch(member -> member.shard == null);
    }

    /** Puts an entry that was outside the queue at its front, unless no member could ever receive it. */
    void requeueOrLose(QueuedMessage offeredEntry) {
        if (!hasReceiver()) {
            queue.lose(offeredEntry, DropReport.Cause.GROUP_ENDED, 0);
            return;
        }
        queue.putFirst(offeredEntry);
    }

    /**
     * Assigns waiting messages to the members that have window space.
     *
     * @return false if messages remain because the outbox is full
     */
    boolean assign(long nowMillis) {
        waiting.requestRead();
        rounds.endCompleted();
        if (memoryAccount.lendsGroupMessages()) {
            return true; // the group is converted when its members have completed what they have
        }
        for (QueuedMessage next = waiting.first(); next != null; next = waiting.first()) {
            if (next.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                queue.reportExpired(next.held().message());
                queue.drop(queue.takeFirst());
                continue;
            }
            if (strategy().isOrdered()) {
                rounds.start(nowMillis);
                return true;
            }
            SharedMember member = nextReady(next.held().message());
            if (member == null) {
                return !isBlockedByOutbox();
            }
            if (!outbox.admitsShared()) {
                return false;
            }
            ready.remove(member);
            give(member, queue.takeFirst());
            updateReady(member);
        }
        return true;
    }

    /**
     * Returns the next member with window space that accepts the size of a message, or null. If no connected member
     * accepts it, any member will do, and its connection drops and counts the message.
     */
    private @Nullable SharedMember nextReady(Message message) {
        for (SharedMember member : ready) {
            if (member.accepts(message)) {
                return member;
            }
        }
        return ready.isEmpty()
                        || members.values().stream().anyMatch(each -> each.shard != null && each.accepts(message))
                ? null
                : ready.iterator().next();
    }

    void give(SharedMember member, QueuedMessage entry) {
        Message message = entry.held().message();
        member.assigned++;
        if (member.isQueued()) {
            long epoch = strategy().isOrdered() ? member.epoch : OutboxEffect.TransferToSession.UNORDERED;
            outbox.add(new OutboxEffect.TransferToSession(filter, member.clientId, member.incarnation, message, epoch));
            queue.drop(entry);
            return;
        }
        ShardAddress shard = Objects.requireNonNull(member.shard);
        long number =
                outbox.add(new OutboxEffect.OfferToConnection(filter, member.clientId, member.epoch, shard, message));
        QoS qos = message.qos().min(member.qos); // [MQTT-4.8.2-3]
        offered().put(number, new PendingOffer(member.clientId, member.epoch, shard, qos, entry));
    }

    /** Removes the offered messages that a connection has completed, and requeues those that it has returned. */
    void settle(SharedCommand.SettleOffers settle) {
        offers.settle(settle);
    }

    /** Restores an unsettled offer from a snapshot. */
    void add(long number, PendingOffer offer) {
        queue.hold(offer.entry);
        offered().put(number, offer);
    }

    void restorePolicy(SharedPolicy restored) {
        policy = restored;
    }

    /** Restores the round-robin order of {@link #ready} from a snapshot. */
    void restoreReady(List<String> clientIds) {
        ready.clear();
        for (String clientId : clientIds) {
            ready.add(Objects.requireNonNull(members.get(clientId)));
        }
    }

    /** Drops all messages, because the last member has left. */
    void end() {
        rounds.endAll();
        queue.clearWaiting();
        offers.clear();
        memoryAccount.add(-baseBytes(filter));
    }

    /** Releases everything but the queue. Connections keep their offers, so those at QoS 1 may be delivered twice. */
    void dissolve() {
        offers.takeBackAll();
        members.values().forEach(member -> memoryAccount.add(-member.bytes()));
        memoryAccount.add(-baseBytes(filter));
    }
}
