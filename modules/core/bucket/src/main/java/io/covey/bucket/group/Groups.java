package io.covey.bucket.group;

import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.history.Histories;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupClaim;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.MemoryShare;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.owner.EndedGroups;
import io.covey.bucket.queue.SpillIndex;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.RouteCounts;
import io.covey.protocol.Message;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The groups whose home is this bucket, and the parts that it has of any group. A group is created when its first member
 * joins and deleted when its last member leaves, unless it is declared. It stays until its backlog has become dead letters.
 */
public final class Groups {
    /** The size of a group with one member and a short filter. */
    private static final long GROUP_BYTES = 1_280;

    /** How many groups of one home bucket may be spread, which bounds the memory and the Ticks of their parts. */
    static final int SPREAD_MAX = 16;

    /** Many small groups have a backlog during an outage. They must leave places for busy ones. */
    static final int SPREAD_FOR_BACKLOG_MAX = 8;

    private static final int TICK_RECORDS_MAX = 1_000;

    final GroupContext context;
    final Map<String, Group> homes = new LinkedHashMap<>();
    final Map<QueueName, GroupPart> parts = new LinkedHashMap<>();
    private final Set<Group> spread = new LinkedHashSet<>();
    private final RouteCounts routes;
    private final EndedGroups ended;
    private final DeduplicationTable origins;

    public Groups(
            MemoryAccount memory,
            SpillIndex spillIndex,
            RouteCounts routes,
            Outbox outbox,
            DeduplicationTable origins) {
        this.context = new GroupContext(
                memory,
                spillIndex,
                new Histories(memory, spillIndex),
                outbox,
                new PendingGrants(),
                new ArrayDeque<>(),
                new HashMap<>());
        this.routes = routes;
        this.ended = new EndedGroups(memory, outbox);
        this.origins = origins;
    }

    public boolean isEmpty() {
        return homes.isEmpty() && parts.isEmpty();
    }

    public EndedGroups ended() {
        return ended;
    }

    public Histories histories() {
        return context.histories();
    }

    boolean isIdle() {
        return parts.isEmpty()
                && homes.values().stream()
                        .allMatch(group -> group.spread == null
                                && group.queue.loans.count() == 0
                                && !group.queue.isRewinding()
                                && group.queue.abandoned == null)
                && backlogs().allMatch(each -> each.backlog().isEmpty());
    }

    /** Returns the groups whose home is this bucket, oldest first. */
    public Collection<? extends GroupHome> homes() {
        return homes.values();
    }

    /** Returns the group with this filter if its home queue takes messages, otherwise null. */
    public @Nullable GroupHome findServed(String filter) {
        Group group = homes.get(filter);
        return group != null && group.hasReceiver() && !group.isSealed() ? group : null;
    }

    Stream<GroupQueue> queues() {
        return Stream.concat(
                homes.values().stream().map(group -> group.queue),
                parts.values().stream().map(part -> part.queue));
    }

    @Nullable
    GroupQueue queue(QueueName name) {
        if (name.part() == QueueName.HOME) {
            Group group = homes.get(name.name());
            return group == null ? null : group.queue;
        }
        GroupPart part = parts.get(name);
        return part == null ? null : part.queue;
    }

    public Stream<GroupBacklog> backlogs() {
        return queues().flatMap(queue -> queue.backlogs().stream());
    }

    public @Nullable GroupBacklog backlog(QueueName name) {
        GroupQueue queue = queue(QueueName.ofGroup(name.name(), name.part()));
        return queue == null
                ? null
                : queue.backlogs().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElse(null);
    }

    /** Takes over a group of format version 8. */
    public void adopt(GroupBacklog backlog, SharedPolicy policy, List<Membership> members) {
        Group group = new Group(backlog.name().name(), context, backlog);
        group.queue.setPolicy(policy);
        members.forEach(group::put);
        add(group);
    }

    void add(Group group) {
        homes.put(group.filter(), group);
        if (group.spread != null) {
            spread.add(group);
        }
        updateRoute(group);
    }

    /** Estimates what the groups use of {@link MemoryShare#SUBSCRIPTIONS}. */
    public long excessBytes() {
        return Math.max(0, homes.size() - MemoryShare.BUCKET_GROUPS) * GROUP_BYTES;
    }

    /**
     * Adds or updates a member. Returns {@link Result.Fenced} while the parts of an earlier group with this filter are being
     * deleted: they may still take messages, so the shard must delay the SUBACK and join again.
     */
    public Result join(SharedCommand.Join join) {
        Group group = homes.get(join.filter());
        GroupClaim claim = join.claim();
        if (claim != null
                && (group == null
                        ? isKeptForOthers(join.filter(), claim)
                        : !group.admits(join.clientId(), join.incarnation(), claim))) {
            return new Result.BoundToOtherUser();
        }
        Membership present = group == null ? null : group.member(join.clientId());
        long bytes = GroupQueue.baseBytes(join.filter()) + 2L * join.clientId().length();
        QuotaReason quotaReason = present == null ? context.memory().checkSessionQuota(bytes) : null;
        if (group == null
                && homes.size() >= MemoryShare.BUCKET_GROUPS
                && context.memory().limits().isExhausted(MemoryShare.SUBSCRIPTIONS)) {
            quotaReason = QuotaReason.NODE;
        }
        if (quotaReason != null) {
            context.memory().countRejected();
            return new Result.QuotaExceeded(quotaReason);
        }
        if (group == null) {
            group = create(join.filter());
        }
        if (present == null || present.epoch() <= join.epoch()) {
            if (present != null && present.incarnation() != join.incarnation()) {
                group.remove(present); // its session has ended [MQTT-3.1.2-4]
                clearIfAbandoned(group, context.keepsBacklogs());
            }
            resume(group);
            if (!group.isDeclared()) {
                group.queue.setPolicy(join.policy());
            }
            if (claim != null) {
                group.claim(claim.principals());
            }
            group.put(new Membership(
                    join.clientId(), join.incarnation(), join.epoch(), join.shard(), join.durable(), join.qos()));
            updateRoute(group);
        } else if (context.memory().hasFormat(ReplayedFormat.LOST_MEMBERS)) {
            return new Result.Superseded(present.epoch());
        }
        return isDeletingParts(group) ? EmptyResults.FENCED : EmptyResults.DONE;
    }

    /** Adds an empty group. It belongs to the owner of an earlier one that may have left dead letters. */
    Group create(String filter) {
        Group group = new Group(filter, context, null);
        group.setOwners(ended.remove(filter));
        add(group);
        return group;
    }

    private boolean isKeptForOthers(String filter, GroupClaim claim) { // [ownership]
        List<String> owners = ended.ownersOf(filter);
        return owners != null && !claim.granted() && Collections.disjoint(owners, claim.principals());
    }

    private void keepOwners(Group group, boolean deletesParts) {
        if (!group.owners().isEmpty() && context.memory().hasFormat(FormatVersion.KEPT_GROUP_OWNERS)) {
            ended.add(
                    group.filter(),
                    group.owners(),
                    deletesParts,
                    context.memory().delivery().nowMillis());
        }
    }

    /** Applies {@link AccessCommand.FindGroupOwner}. */
    public Result.Owners ownersOf(String filter) {
        Group group = homes.get(filter);
        List<String> owners = group == null ? ended.ownersOf(filter) : group.owners();
        return owners == null ? Result.Owners.NOT_FOUND : new Result.Owners(true, owners);
    }

    /** Returns the filters of the groups that have an owner, including ended ones, each with its owners. */
    public Stream<Map.Entry<String, List<String>>> owners() {
        return Stream.concat(
                        homes.values().stream().map(group -> Map.entry(group.filter(), group.owners())), ended.owners())
                .filter(each -> !each.getValue().isEmpty());
    }

    /** Applies {@link AccessCommand.BindGroup}. */
    public Result bind(AccessCommand.BindGroup bind) {
        Stream<String> roles =
                bind.keepsRoles() ? ownersOf(bind.filter()).names().stream().skip(1) : Stream.empty();
        List<String> owners = Stream.concat(Stream.of(bind.user()), roles).toList();
        Group group = homes.get(bind.filter());
        if (group != null) {
            group.setOwners(owners);
        }
        ended.setOwners(bind.filter(), owners);
        return EmptyResults.DONE;
    }

    /**
     * Prepares an abandoned group for a new member or a declaration. It starts empty [MQTT 5.0, 4.8.2], unless its backlog
     * is too large for one step. The rest then stays, because a delayed SUBACK would lose newer messages.
     */
    void resume(Group group) {
        if (group.queue.abandoned != null) {
            group.queue.abandoned.endLoans();
            group.queue.abandoned.step(context.memory().delivery().nowMillis());
            group.queue.abandoned = null;
            group.queue.touch();
        }
    }

    /** Lets any connection of the client replace a member whose epoch the session's partition has lost. */
    public Result forgetEpoch(GroupCommand.ForgetEpoch forget) {
        Group group = homes.get(forget.filter());
        Membership lost = group == null ? null : group.member(forget.clientId());
        if (group != null && lost != null && lost.epoch() == forget.epoch()) {
            group.put(new Membership(lost.clientId(), lost.incarnation(), 0, lost.shard(), lost.durable(), lost.qos()));
        }
        return EmptyResults.DONE;
    }

    /** Returns {@link Result.Fenced} if the group may be about to get an owner, or to lose it. */
    Result check(GroupCommand.CheckClaim check) {
        Group group = homes.get(check.filter());
        if (group == null && isKeptForOthers(check.filter(), check.claim())) {
            return ended.confirm(check.filter(), context.memory().delivery().nowMillis())
                    ? new Result.BoundToOtherUser()
                    : EmptyResults.FENCED;
        }
        if (group == null || group.admits(check.clientId(), check.incarnation(), check.claim())) {
            return EmptyResults.DONE;
        }
        return group.awaitsOwner() ? EmptyResults.FENCED : new Result.BoundToOtherUser();
    }

    boolean isDeletingParts(Group group) {
        return group.spread == null
                && context.outbox().entries().values().stream()
                        .anyMatch(effect -> effect instanceof OutboxEffect.UpdateGroup each
                                && each.update() instanceof GroupUpdate.Delete delete
                                && delete.part().name().equals(group.filter()));
    }

    public Result leave(SharedCommand.Leave leave) {
        Group group = homes.get(leave.filter());
        Membership member = group == null ? null : group.member(leave.clientId());
        if (group != null
                && member != null
                && (member.incarnation() == leave.incarnation()
                        || leave.incarnation() == SharedCommand.Leave.ANY_INCARNATION)
                && member.epoch() <= leave.epoch()) {
            group.remove(member);
            receiversChanged(group);
        }
        return EmptyResults.DONE;
    }

    public Result markOffline(SharedCommand.MemberOffline offline) {
        Group group = homes.get(offline.filter());
        Membership member = group == null ? null : group.member(offline.clientId());
        if (group != null && member != null && member.epoch() == offline.epoch()) {
            group.put(member.offline());
            receiversChanged(group);
        }
        return EmptyResults.DONE;
    }

    /** Requeues the messages that a session has not sent, and removes its member if the session has ended. */
    public Result giveBack(SharedCommand.ReturnToGroup back, long nowMillis) {
        DeduplicationId origin = back.origin();
        if (origin != null) {
            if (origins.isDuplicate(origin)) {
                return EmptyResults.DONE;
            }
            origins.record(origin, nowMillis);
        }
        Group group = homes.get(back.filter());
        if (group != null && back.left()) {
            group.queue.loans.sessionLeft(back.clientId(), back.incarnation());
            if (group.spread != null) {
                group.spread.sessionLeft(new GroupUpdate.EndedSession(back.clientId(), back.incarnation()));
            }
            leave(new SharedCommand.Leave(back.filter(), back.clientId(), back.incarnation(), Long.MAX_VALUE));
        }
        requeue(back.filter(), back.messages());
        return EmptyResults.DONE;
    }

    /** Puts messages that have no loan at the front of their group's home queue. */
    void requeue(String filter, List<Message> messages) {
        Group group = homes.get(filter);
        if (group == null || (!group.hasReceiver() && group.queue.abandoned == null)) {
            if (context.keepsBacklogs()) {
                if (!messages.isEmpty()) {
                    ended.letterAdded(filter);
                }
                messages.forEach(
                        message -> context.abandon(QueueName.ofGroup(filter, QueueName.HOME), Loan.ANY_KEY, message));
            } else {
                reportEnded(filter, messages);
            }
            return;
        }
        for (int i = messages.size() - 1; i >= 0; i--) {
            group.queue.front().requeue(messages.get(i));
        }
        group.queue.touch();
    }

    /** Reports messages that return to a group which has no member left to receive them. */
    void reportEnded(String filter, List<Message> messages) {
        messages.forEach(message ->
                context.memory().outcomes().record("", filter, message, DropReport.Cause.GROUP_ENDED.reason()));
        reportEnded(filter, messages.size());
    }

    /** Reports returned loans of a group that has ended. They got their outcomes then. */
    void reportEnded(String filter, int count) {
        context.memory().drops().record(new DropReport(filter, DropReport.Cause.GROUP_ENDED, 0, "", count));
    }

    /** Removes the connections of a departed node. */
    public void removeNode(long node, long nowMillis) {
        Predicate<ShardAddress> lost = shard -> shard.node() == node;
        queues().forEach(queue -> queue.loans.closeLost(lost, nowMillis));
        disconnectMembers(lost);
    }

    void disconnectMembers(Predicate<ShardAddress> lost) {
        for (Group group : List.copyOf(homes.values())) {
            group.disconnect(lost);
            receiversChanged(group);
        }
    }

    void receiversChanged(Group group) {
        receiversChanged(group, context.keepsBacklogs());
    }

    /** @param keepsMessages whether a group without receivers turns its messages into dead letters, or drops them */
    void receiversChanged(Group group, boolean keepsMessages) {
        updateRoute(group);
        clearIfAbandoned(group, keepsMessages);
        if (group.isEmpty() && group.queue.abandoned == null) {
            keepOwners(group, false);
            group.queue.delete();
            group.setOwners(List.of());
            homes.remove(group.filter());
        }
    }

    private void clearIfAbandoned(Group group, boolean keepsMessages) {
        if (group.hasReceiver()) {
            return;
        }
        if (keepsMessages && group.queue.hasMessages()) {
            group.queue.abandon();
        } else {
            group.queue.clear();
        }
        if (group.spread != null) {
            if (keepsMessages) {
                keepOwners(group, true);
            }
            group.spread.delete(keepsMessages);
            group.spread = null;
            spread.remove(group);
        }
    }

    private void updateRoute(Group group) {
        if (group.routed == group.needsRoute()) {
            return;
        }
        group.routed = !group.routed;
        if (group.routed) {
            routes.addShared(group.filter());
        } else {
            routes.removeShared(group.filter());
        }
    }

    /** Visits the deduplication tables of the queues, each with its group's filter. */
    public void forEachDeduplicationTable(BiConsumer<DeduplicationTable, String> action) {
        parts.forEach((name, part) -> action.accept(part.origins, name.name()));
        for (Group group : spread) {
            DeduplicationTable table = Objects.requireNonNull(group.spread).sealedOrigins();
            if (table != null) {
                action.accept(table, group.filter());
            }
        }
    }

    public void tick(long nowMillis) {
        homes.values().forEach(group -> group.tick(nowMillis));
        ended.tick(nowMillis);
        for (GroupPart part : parts.values()) {
            part.queue.tick(nowMillis);
            part.reportSize();
        }
        forEachDeduplicationTable((table, filter) -> table.drop(nowMillis, TICK_RECORDS_MAX));
    }

    /** Assigns the messages of the queues that the batch has changed, and returns the notifications of the loans. */
    public List<LoanGrant> finishBatch(ShardAddress sender, long nowMillis) {
        for (GroupQueue queue = context.changed().poll();
                queue != null;
                queue = context.changed().poll()) {
            Group group = queue.isHome() ? homes.get(queue.name().name()) : null;
            queue.finishBatch(
                    group != null && group.isSealed() ? GroupSpread.SEALED_LOOKAHEAD : GroupQueue.LOOKAHEAD, nowMillis);
            if (queue.abandoned != null && !queue.hasMessages()) {
                if (group != null) {
                    receiversChanged(group);
                } else {
                    Objects.requireNonNull(parts.remove(queue.name())).delete();
                }
            } else if (group != null) {
                advanceSpread(group, nowMillis);
            }
        }
        return context.grants().take(sender);
    }

    /** Returns notifications of the loans that may not have arrived. It does not change the replicated state. */
    public List<LoanGrant> remind(ShardAddress sender) {
        queues().forEach(queue -> queue.loans.remind());
        return context.grants().take(sender);
    }

    private void advanceSpread(Group group, long nowMillis) {
        if (group.wantsToSpread()
                && spread.size() < (group.isBusy() ? SPREAD_MAX : SPREAD_FOR_BACKLOG_MAX)
                && !isDeletingParts(group)) {
            // The time keeps generations apart when a restore resets the outbox numbers.
            GroupLayout layout = new GroupLayout(
                    group.queue.policy().strategy(),
                    nowMillis + context.outbox().lastNumber());
            group.spread = new GroupSpread(layout, group.queue, context);
            spread.add(group);
        }
        if (group.spread != null) {
            group.spread.advance(origins);
        }
    }
}
