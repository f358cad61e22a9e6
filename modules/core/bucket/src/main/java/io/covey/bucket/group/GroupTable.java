package io.covey.bucket.group;

import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deduplication.DeduplicationTable;
import io.covey.bucket.history.Histories;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.memory.RefCountedMessage;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.outbox.Outbox;
import io.covey.bucket.queue.QueueDecoder;
import io.covey.bucket.queue.QueueEncoder;
import io.covey.bucket.queue.QueuedMessage;
import io.covey.bucket.queue.SharedSubscriptionState;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The entry point to a bucket's Shared Subscription groups. */
public final class GroupTable {

    private final MemoryAccount memoryAccount;
    private final Outbox outbox;
    private final LegacyGroups legacy;
    private final Groups current;
    private final GroupQueueCommands queues;
    private final Declarations declarations;

    /** For metrics only, so it is not replicated. */
    private GroupInspector.Totals totals = GroupInspector.Totals.NONE;

    public GroupTable(
            MemoryAccount memoryAccount,
            Outbox outbox,
            DeduplicationTable origins,
            Groups current,
            LegacyGroups legacy) {
        this.memoryAccount = memoryAccount;
        this.outbox = outbox;
        this.legacy = legacy;
        this.current = current;
        this.queues = new GroupQueueCommands(current, origins);
        this.declarations = new Declarations(current, legacy, origins);
    }

    public LegacyGroups legacy() {
        return legacy;
    }

    public Groups current() {
        return current;
    }

    public Histories histories() {
        return current.histories();
    }

    public GroupQueueCommands queues() {
        return queues;
    }

    public Declarations declarations() {
        return declarations;
    }

    /** Makes a dead letter of an entry that a member has rejected, if its session has taken it from a group. */
    public void keepRejected(QueuedMessage entry, String member) {
        SharedSubscriptionState share = entry.share();
        if (share != null && memoryAccount.hasFormat(FormatVersion.KEPT_JOBS)) { // [MQTT-4.8.2-6]
            // The session has already recorded the outcome.
            Message message = entry.held().message().withTracking(false);
            current.context.abandon(
                    QueueName.ofGroup(share.filter(), QueueName.HOME),
                    new GroupDeadLetter(Loan.ANY_KEY, GroupDeadLetter.Cause.DECLINED, member, message));
        }
    }

    public boolean isEmpty() {
        return legacy.homes().isEmpty() && current.isEmpty();
    }

    /** Returns whether no group has a message or is spread. */
    public boolean isIdle() {
        return legacy.homes().isEmpty() && current.isIdle();
    }

    public List<GroupHome> homes() {
        return Stream.<GroupHome>concat(legacy.homes().stream(), current.homes().stream())
                .toList();
    }

    public List<GroupBacklog> backlogs() {
        return Stream.concat(legacy.backlogs(), current.backlogs()).toList();
    }

    public @Nullable GroupBacklog backlog(QueueName name) {
        GroupBacklog old = legacy.backlog(name.name());
        return old != null ? old : current.backlog(name);
    }

    /** Returns the groups with the given filters that queue messages in this bucket. */
    public List<GroupHome> findServed(List<String> filters) {
        if (filters.isEmpty()) {
            return List.of();
        }
        List<GroupHome> found = new ArrayList<>(filters.size());
        for (String filter : filters) {
            GroupHome old = legacy.findServed(filter);
            GroupHome group = old != null ? old : current.findServed(filter);
            if (group != null) {
                found.add(group);
            }
        }
        return found;
    }

    /**
     * Queues a message for one member of each group.
     *
     * @return how many messages were dropped because queues were full
     */
    public int append(List<GroupHome> to, RefCountedMessage held, String publisher, long nowMillis) {
        long droppedBefore = memoryAccount.droppedByQueueLimit();
        for (int i = 0; i < to.size(); i++) {
            to.get(i).append(held, publisher, nowMillis);
        }
        return (int) (memoryAccount.droppedByQueueLimit() - droppedBefore);
    }

    public Result check(GroupCommand.CheckClaim check) {
        return current.check(check);
    }

    /** Applies a change of membership, or returns messages to a group. */
    public Result apply(SharedCommand command, long nowMillis) {
        Result result = legacy.apply(command, nowMillis);
        if (result != null) {
            return result;
        }
        return switch (command.type()) {
            case JOIN -> current.join((SharedCommand.Join) command);
            case LEAVE -> current.leave((SharedCommand.Leave) command);
            case MEMBER_OFFLINE -> current.markOffline((SharedCommand.MemberOffline) command);
            case RETURN_TO_GROUP -> current.giveBack((SharedCommand.ReturnToGroup) command, nowMillis);
            case DECLINE_TRANSFER -> queues.decline((SharedCommand.DeclineTransfer) command);
            default -> throw new IllegalArgumentException("not a command for a group: " + command.type());
        };
    }

    public Result attach(GroupCommand.Attach attach) {
        legacy.convert(attach);
        return queues.attach(attach);
    }

    /** Removes finished outbox entries, and continues what waits for them. */
    public void finishOutbox(long[] numbers, long nowMillis) {
        for (long number : numbers) {
            queues.finishing(number);
        }
        outbox.finish(numbers);
        legacy.resume(nowMillis);
    }

    public void removeNode(long node, long nowMillis) {
        legacy.removeNode(node, nowMillis);
        current.removeNode(node, nowMillis);
    }

    public void tick(long nowMillis) {
        legacy.tick(nowMillis);
        totals = current.isEmpty() ? GroupInspector.Totals.NONE : new GroupInspector(current).totals();
        current.tick(nowMillis);
    }

    /** Returns the metrics as of the last Tick. */
    public GroupInspector.Totals totals() {
        return current.isEmpty() ? GroupInspector.Totals.NONE : totals;
    }

    public void writeSnapshot(QueueEncoder snapshot) {
        legacy.writeSnapshot(snapshot, () -> GroupSections.write(current, snapshot));
    }

    public void readSnapshot(QueueDecoder snapshot) {
        legacy.readSnapshot(snapshot, () -> GroupSections.read(current, snapshot));
    }
}
