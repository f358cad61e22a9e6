package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The members and the home queue of one Shared Subscription [MQTT 5.0, 4.8.2]. */
final class Group implements GroupHome {
    // Parts learn of each other's sizes only at each Tick, so a group with lower limits keeps one queue and exact
    // limits.
    static final int SPREAD_LIMIT_MESSAGES_MIN = 100_000;
    static final long SPREAD_LIMIT_BYTES_MIN = 64L << 20;

    final GroupQueue queue;
    private final GroupContext context;
    private final Map<String, Membership> members = new LinkedHashMap<>(2);

    /** Null while the group has only its home queue. */
    @Nullable
    GroupSpread spread;

    /** See {@link GroupCommand.Attach#spreadAfter}. */
    int spreadAfter = GroupLayout.SPREAD_AFTER;

    /** Whether the bucket has a route for this group. */
    boolean routed;

    /** The user and the roles of the first member. Empty until a member joins with a claim. */
    private List<String> owners = List.of();

    private int appendedSinceTick;
    private int receivers;
    private int membersAboveQos0;

    /** @param inherited the backlog of a group that is being converted, or null */
    Group(String filter, GroupContext context, @Nullable GroupBacklog inherited) {
        this.queue = new GroupQueue(QueueName.ofGroup(filter, QueueName.HOME), context, inherited);
        this.context = context;
    }

    @Override
    public String filter() {
        return queue.name().name();
    }

    @Override
    public List<Membership> memberships() {
        return List.copyOf(members.values());
    }

    @Override
    public GroupSize size() {
        return spread == null ? queue.size() : spread.size();
    }

    @Override
    public List<GroupSize> queueSizes() {
        return spread == null ? List.of(queue.size()) : spread.sizes();
    }

    @Override
    public boolean rejects(Message message, long nowMillis) {
        return queue.rejects(message, nowMillis);
    }

    @Override
    public void append(RefCountedMessage held, String publisher, long nowMillis) {
        appendedSinceTick++;
        queue.append(held, publisher, nowMillis);
    }

    @Nullable
    Membership member(String clientId) {
        return members.get(clientId);
    }

    /**
     * Returns whether a session may join: it is a member already, has a grant, or shares a principal with the owner. A group
     * from before {@link ReplayedFormat#OWNERS} has no owner until such a session joins.
     */
    boolean admits(String clientId, long incarnation, GroupClaim claim) {
        Membership member = members.get(clientId);
        return claim.granted()
                || (owners.isEmpty() && members.isEmpty() && !isDeclared())
                || (member != null && (member.incarnation() == incarnation || owners.isEmpty()))
                || !Collections.disjoint(owners, claim.principals());
    }

    /**
     * Makes these principals the owner if the group has none. The owning user also updates its roles. Those of other members
     * never count, or an administrator who joins would open the group to all who share a role with it.
     */
    void claim(List<String> principals) {
        if (owners.isEmpty() || (!principals.isEmpty() && owners.get(0).equals(principals.get(0)))) {
            setOwners(principals);
        }
    }

    /** Returns whether the group has no owner, but a connected member, which claims it right after the upgrade. */
    boolean awaitsOwner() {
        return owners.isEmpty() && members.values().stream().anyMatch(Membership::isConnected);
    }

    List<String> owners() {
        return owners;
    }

    void setOwners(List<String> principals) {
        context.memory().add(GroupClaim.bytesOf(principals) - GroupClaim.bytesOf(owners));
        owners = principals;
    }

    /** Adds or replaces a member. */
    void put(Membership member) {
        Membership replaced = members.put(member.clientId(), member);
        if (replaced != null) {
            count(replaced, -1);
        }
        count(member, 1);
    }

    void remove(Membership member) {
        members.remove(member.clientId());
        count(member, -1);
    }

    private void count(Membership member, int by) {
        receivers += member.isReceiver() ? by : 0;
        membersAboveQos0 += member.qos() == QoS.AT_MOST_ONCE ? 0 : by;
        context.memory().add(by * member.bytes());
    }

    /** Marks the persistent members on the matching shards as offline, and removes the transient ones. */
    void disconnect(Predicate<ShardAddress> lost) {
        for (Membership member : memberships()) {
            ShardAddress shard = member.shard();
            if (shard == null || !lost.test(shard)) {
                continue;
            }
            if (member.durable()) {
                put(member.offline());
            } else {
                remove(member);
            }
        }
    }

    /** Returns the status of the histories of all queues. */
    HistoryStatus historyStatus() {
        return spread == null || queue.history() == null ? queue.historyStatus() : spread.historyStatus();
    }

    boolean isDeclared() {
        return queue.declaration() != null;
    }

    /** Returns whether neither a member nor a declaration keeps the group. */
    boolean isEmpty() {
        return members.isEmpty() && !isDeclared();
    }

    boolean hasReceiver() {
        return receivers > 0 || isDeclared();
    }

    /** Returns whether nodes must send all matching QoS 1 and 2 messages to this group's queues. */
    boolean needsRoute() {
        return membersAboveQos0 > 0
                || isDeclared()
                || (queue.policy().strategy().isOrdered() && !isEmpty());
    }

    boolean isSealed() {
        return spread != null && spread.isSealed();
    }

    /** Returns whether the group has reached the message rate for spreading. */
    boolean isBusy() {
        return appendedSinceTick >= spreadAfter;
    }

    /** Returns whether the backlog has reached the threshold for spreading, which large messages do by their size. */
    boolean hasBacklog() {
        long messages = queue.waiting().messages();
        if (spreadAfter <= GroupLayout.SPREAD_AFTER || !context.memory().hasFormat(ReplayedFormat.SPREAD_BY_SIZE)) {
            return messages >= spreadAfter;
        }
        // In one queue, a stalled member's messages fill the lookahead and then block the keys of all other members.
        boolean isolatesKeys = spreadAfter == GroupLayout.DEFAULT_SPREAD_AFTER
                && queue.policy().strategy().isOrdered();
        return messages >= (isolatesKeys ? GroupLayout.SPREAD_AFTER : spreadAfter)
                || queue.waiting().bytes() >= (long) spreadAfter << 10;
    }

    boolean wantsToSpread() {
        BucketLimits limits = queue.limits();
        return spread == null
                && spreadAfter > 0
                && hasReceiver()
                && (isBusy() || hasBacklog())
                && queue.policy().strategy() != SharedStrategy.STICKY
                && !queue.awaitsAccess()
                && limits.queueMessagesMax() >= SPREAD_LIMIT_MESSAGES_MIN
                && limits.queueBytesMax() >= SPREAD_LIMIT_BYTES_MIN;
    }

    /** Keeps the backlog from a new QoS 0 member, which cannot acknowledge it, if others can. It attaches to no part meanwhile. */
    void withholdBacklog(LoanHolder holder, Membership member) {
        if (member.qos() == QoS.AT_MOST_ONCE
                && membersAboveQos0 > 0
                && size().messages() > 0
                && context.memory().hasFormat(ReplayedFormat.WITHHELD_BACKLOGS)) {
            holder.closedAtMillis = context.memory().delivery().nowMillis();
            setWithheld(holder, true);
        }
    }

    private void setWithheld(LoanHolder holder, boolean now) {
        holder.withheld = now;
        queue.loans.holders.changed();
        queue.loans.holders.relist(holder);
        queue.reviewSetAside();
    }

    private void reviewWithheld(LoanHolder holder) {
        Membership member = members.get(holder.clientId());
        GroupSize size = size();
        if (member == null
                || member.qos() != QoS.AT_MOST_ONCE
                || membersAboveQos0 == 0
                || size.messages() == 0
                || size.oldestAtMillis() > holder.closedAtMillis) {
            setWithheld(holder, false);
        } else if (!holder.has(LoanReport.CLOSED)) {
            holder.notifyWait = DeliveryWait.of(DeliveryWait.Cause.BACKLOG_WITHHELD);
            context.grants().remind(holder, 0);
        }
    }

    void tick(long nowMillis) {
        appendedSinceTick = 0;
        for (LoanHolder holder : queue.loans.holders.all()) {
            if (holder.withheld) {
                reviewWithheld(holder);
            }
        }
        queue.tick(nowMillis);
        if (spread != null) {
            spread.tick(nowMillis);
        }
    }

    void write(QueueEncoder snapshot) {
        ByteWriter out = snapshot.out();
        out.string(filter()).varInt(spreadAfter).varInt(appendedSinceTick);
        ListCodec.write(memberships(), Membership::write, out);
        queue.write(snapshot);
        out.bool(spread != null);
        if (spread != null) {
            spread.write(out);
        }
        ListCodec.write(owners, ByteWriter::string, out);
    }

    static Group read(QueueDecoder snapshot, GroupContext context) {
        ByteReader in = snapshot.in();
        Group group = new Group(in.string(), context, null);
        group.spreadAfter = in.varInt();
        group.appendedSinceTick = in.varInt();
        ListCodec.read(in, Membership::read).forEach(group::put);
        group.queue.read(snapshot);
        group.spread = in.bool() ? GroupSpread.read(in, group.queue, context) : null;
        if (snapshot.format() >= ReplayedFormat.OWNERS) {
            group.setOwners(ListCodec.read(in, ByteReader::string));
        }
        return group;
    }
}
