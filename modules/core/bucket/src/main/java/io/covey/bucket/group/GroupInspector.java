package io.covey.bucket.group;

import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Queue;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.bucket.loan.LoanReport;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Describes a bucket's groups for operators. It runs on one replica only, so it must not even fill a cache. */
public final class GroupInspector {

    private final Groups groups;

    /**
     * The metrics of the groups of one or several buckets.
     *
     * @param unspread the number of groups that have reached the threshold and cannot be spread, by reason
     */
    public record Totals(long setAside, Map<Spreading, Integer> unspread) {
        public static final Totals NONE = new Totals(0, Map.of());

        public Totals plus(Totals other) {
            Map<Spreading, Integer> sum = new EnumMap<>(Spreading.class);
            sum.putAll(unspread);
            other.unspread.forEach((reason, count) -> sum.merge(reason, count, Integer::sum));
            return new Totals(setAside + other.setAside, sum);
        }
    }

    public GroupInspector(Groups groups) {
        this.groups = groups;
    }

    /** Returns the queues that this bucket has of a group. */
    public List<Queue> queues(GroupQueuesQuery query) {
        List<Queue> found = new ArrayList<>();
        for (int part = 0; part < GroupQueuesQuery.QUEUES_MAX; part++) {
            GroupQueue queue = groups.queue(QueueName.ofGroup(query.filter(), part));
            if (queue == null) {
                continue;
            }
            List<Member> members = holders(queue);
            Group group = queue.isHome() ? groups.homes.get(query.filter()) : null;
            if (group != null) {
                for (Membership each : group.memberships()) {
                    members.add(new Member(
                            each.clientId(), Condition.CONNECTED.bitIf(each.isConnected()), 0, Message.NEVER, 0, 0));
                }
            }
            found.add(new Queue(
                    part, group == null ? null : home(group, query.topic()), queue.size(), setAside(queue), members));
        }
        return found;
    }

    /** Returns the metrics. Call it just before a Tick, which resets the message rates. */
    public Totals totals() {
        Map<Spreading, Integer> unspread = new EnumMap<>(Spreading.class);
        long spreadGroups = spreadGroups();
        for (Group group : groups.homes.values()) {
            if (group.spread == null && group.spreadAfter > 0 && hasReachedThreshold(group)) {
                unspread.merge(spreading(group, spreadGroups), 1, Integer::sum);
            }
        }
        return new Totals(groups.queues().mapToLong(GroupInspector::setAside).sum(), unspread);
    }

    private static long setAside(GroupQueue queue) {
        List<GroupBacklog> backlogs = queue.backlogs();
        return backlogs.size() == 1 ? 0 : backlogs.get(1).backlog().size();
    }

    private Home home(Group group, String topic) {
        SharedStrategy strategy = group.queue.policy().strategy();
        SharedStrategy spreadWith = group.spread == null ? strategy : group.spread.layout.strategy();
        List<LoanHolder> owners = owners(group.queue, group.spread == null);
        // A topic that starts with $ may be a client event, which is hashed by its client.
        boolean hasOneKey = strategy == SharedStrategy.STICKY
                || (strategy == SharedStrategy.HASH_TOPIC && !topic.isEmpty() && !topic.startsWith("$"));
        LoanHolder owner =
                hasOneKey && !owners.isEmpty() ? GroupWaits.ownerOf(strategy.slot("", topic), owners, strategy) : null;
        return new Home(
                strategy,
                spreading(group, spreadGroups()),
                spreadWith,
                owner == null || owner.isRestricted() ? "" : owner.clientId());
    }

    private long spreadGroups() {
        return groups.homes.values().stream()
                .filter(each -> each.spread != null)
                .count();
    }

    private Spreading spreading(Group group, long spreadGroups) {
        BucketLimits limits = group.queue.limits();
        if (group.spread != null) {
            return Spreading.SPREAD;
        }
        if (group.spreadAfter == 0) {
            return Spreading.DISABLED;
        }
        if (group.queue.policy().strategy() == SharedStrategy.STICKY) {
            return Spreading.STICKY;
        }
        if (limits.queueMessagesMax() < Group.SPREAD_LIMIT_MESSAGES_MIN
                || limits.queueBytesMax() < Group.SPREAD_LIMIT_BYTES_MIN) {
            return Spreading.LOW_LIMITS;
        }
        if (spreadGroups
                >= (group.hasBacklog() && !group.isBusy() ? Groups.SPREAD_FOR_BACKLOG_MAX : Groups.SPREAD_MAX)) {
            return Spreading.PARTITION_LIMIT;
        }
        return hasReachedThreshold(group) && setAside(group.queue) > 0
                ? Spreading.SET_ASIDE
                : Spreading.BELOW_THRESHOLD;
    }

    private static boolean hasReachedThreshold(Group group) {
        return group.isBusy() || group.hasBacklog();
    }

    private static List<Member> holders(GroupQueue queue) {
        Map<LoanHolder, Long> waiting = waitingByOwner(queue);
        List<Member> members = new ArrayList<>();
        for (LoanHolder holder : queue.loans.holders.all()) {
            long oldest = Message.NEVER;
            for (Loan loan : holder.loans) {
                if (loan.entry != null) {
                    oldest = Math.min(oldest, loan.entry.held().message().publishedAtMillis());
                }
            }
            int conditions = Condition.CONNECTED.bitIf(true)
                    | Condition.BUSY.bitIf(holder.has(LoanReport.BUSY))
                    | Condition.OVERDUE.bitIf(holder.has(LoanReport.OVERDUE))
                    | Condition.DENIED_TOPICS.bitIf(holder.hasDeniedTopics())
                    | Condition.SIZE_LIMIT.bitIf(holder.hasSizeLimit())
                    | Condition.SKIPPED.bitIf(holder.loans.stream().anyMatch(loan -> loan.overdue));
            members.add(new Member(
                    holder.clientId(),
                    holder.has(LoanReport.CLOSED) ? 0 : conditions,
                    holder.loans.size(),
                    oldest,
                    holder.completed,
                    waiting.getOrDefault(holder, 0L)));
        }
        return members;
    }

    /** Attributes a sample of the waiting messages to members, and extrapolates it. */
    private static Map<LoanHolder, Long> waitingByOwner(GroupQueue queue) {
        Map<LoanHolder, Long> waiting = new HashMap<>();
        if (!queue.policy().strategy().isOrdered()) {
            return waiting;
        }
        GroupWaits waits = new GroupWaits(queue);
        int sample = waits.sampleSize();
        for (int i = 0; i < sample; i++) {
            waiting.merge(waits.responsibleFor(i), 1L, Long::sum);
        }
        waiting.replaceAll((owner, count) -> count * queue.waiting().backlog().size() / sample);
        return waiting;
    }

    private static List<LoanHolder> owners(GroupQueue queue, boolean atHome) {
        return queue.loans.holders.owners(atHome && queue.policy().strategy() == SharedStrategy.STICKY);
    }
}
