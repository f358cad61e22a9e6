package io.covey.management.topics;

import io.covey.api.Missing;
import io.covey.api.SubscriptionsApi.GroupDetails;
import io.covey.api.SubscriptionsApi.GroupKey;
import io.covey.api.SubscriptionsApi.GroupMemberStatus;
import io.covey.api.SubscriptionsApi.GroupQueues;
import io.covey.broker.operator.GroupReport;
import io.covey.bucket.command.GroupQueuesQuery.Condition;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Spreading;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.SharedStrategy;
import io.covey.management.query.ClusterTime;
import io.covey.protocol.Message;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares two reports of a group to find its lagging members. One report is not enough: a fast member prefetches more
 * messages than a slow one holds, and behind a backlog all messages are old.
 *
 * @param millis the time between the reports
 */
record GroupMeasurement(GroupReport before, GroupReport after, long millis) {
    /** A member lags if it is this many times worse than the median. */
    private static final int LAG_FACTOR = 3;

    /** Below this median rate, a member may complete little by chance. */
    private static final int SIGNIFICANT_RATE = 10;

    GroupDetails details(GroupKey key, long clusterMillis) {
        Home home = Objects.requireNonNull(after.home());
        Set<String> lagging = lagging(home.strategy());
        List<GroupMemberStatus> members = after.members().values().stream()
                .sorted(Comparator.comparing((Member each) -> !each.has(Condition.CONNECTED))
                        .thenComparing(each -> !lagging.contains(each.clientId()))
                        .thenComparing(each -> !each.has(Condition.SKIPPED))
                        .thenComparingLong(each -> -(long) secondsOfWork(each))
                        .thenComparing(Member::clientId))
                .limit(key.limit())
                .map(each -> status(each, lagging.contains(each.clientId()), home.strategy(), clusterMillis))
                .toList();
        boolean spread = home.spreading() == Spreading.SPREAD;
        String spreadBy = home.spreadWith() == SharedStrategy.HASH_TOPIC ? "topic" : "publisher";
        return new GroupDetails(
                key.share(),
                key.filter(),
                nameOf(home.strategy()),
                new GroupQueues(
                        spread ? GroupLayout.PARTS : 1,
                        spread ? spreadBy : null,
                        home.hasKeyMismatch(),
                        nameOf(home.spreading())),
                after.size().messages() - after.setAside(),
                after.size().lent(),
                after.setAside(),
                members,
                after.members().size(),
                Missing.ofPartitions(before.missing()).plus(Missing.ofPartitions(after.missing())));
    }

    private Set<String> lagging(SharedStrategy strategy) {
        List<Member> connected = after.members().values().stream()
                .filter(each -> each.has(Condition.CONNECTED))
                .toList();
        if (connected.isEmpty()) {
            return Set.of();
        }
        // Of two middle values, the better one counts, so that one of two members can lag.
        double medianWork =
                connected.stream().mapToDouble(this::secondsOfWork).sorted().toArray()[(connected.size() - 1) / 2];
        double medianRate = connected.stream().mapToDouble(this::rate).sorted().toArray()[connected.size() / 2];
        // In an ordered group, a low rate may only mean that the member's keys are quiet.
        return connected.stream()
                .filter(each -> each.has(Condition.OVERDUE)
                        || secondsOfWork(each) >= Math.max(1, LAG_FACTOR * medianWork)
                        || (!strategy.isOrdered() && completesFew(each, medianRate)))
                .map(Member::clientId)
                .collect(Collectors.toSet());
    }

    /** Finds a slow member with a low Receive Maximum. It often holds nothing, because idle ones take its messages. */
    private boolean completesFew(Member member, double medianRate) {
        boolean tookPart = before.members().containsKey(member.clientId()) && rate(member) > 0;
        return LAG_FACTOR * rate(member) < medianRate
                && (secondsOfWork(member) > 0 || (tookPart && medianRate >= SIGNIFICANT_RATE));
    }

    private double rate(Member member) {
        Member earlier = before.members().get(member.clientId());
        // A new connection counts from 0.
        long base = earlier == null || earlier.completed() > member.completed() ? 0 : earlier.completed();
        return (member.completed() - base) * 1_000.0 / Math.max(1, millis);
    }

    /** Returns how long a member needs for its messages. The smaller of the two reports counts, to ignore bursts. */
    private double secondsOfWork(Member member) {
        Member earlier = before.members().get(member.clientId());
        return earlier == null
                ? 0
                : Math.min(earlier.held() + earlier.waiting(), member.held() + member.waiting())
                        / Math.max(1, rate(member));
    }

    private GroupMemberStatus status(Member member, boolean lagging, SharedStrategy strategy, long clusterMillis) {
        return new GroupMemberStatus(
                member.clientId(),
                member.has(Condition.CONNECTED),
                lagging,
                Stream.of(Condition.values())
                        .filter(each -> each != Condition.CONNECTED && member.has(each))
                        .map(GroupMeasurement::nameOf)
                        .toList(),
                member.held(),
                member.oldestAtMillis() == Message.NEVER
                        ? null
                        : ClusterTime.toInstant(member.oldestAtMillis(), clusterMillis),
                member.completed(),
                Math.round(rate(member)),
                strategy.isOrdered() ? member.waiting() : null);
    }

    private static String nameOf(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
