package io.covey.broker.operator;

import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.GroupQueuesQuery.Home;
import io.covey.bucket.command.GroupQueuesQuery.Member;
import io.covey.bucket.command.GroupQueuesQuery.Queue;
import io.covey.bucket.model.GroupSize;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The sum of a group's queues.
 *
 * @param home null if the group does not exist, is not converted yet, or its home partition did not respond
 * @param size includes the messages that are set aside
 * @param members by client id
 * @param missing the partitions that did not respond
 */
public record GroupReport(
        @Nullable Home home, GroupSize size, long setAside, Map<String, Member> members, List<Integer> missing) {
    /** Sums the queues, which must be sorted by part. */
    public static GroupReport of(QueryPage<Queue> page) {
        List<Queue> queues = page.first();
        return new GroupReport(
                queues.isEmpty() ? null : queues.get(0).home(),
                queues.stream().map(Queue::size).reduce(GroupSize.EMPTY, GroupSize::plus),
                queues.stream().mapToLong(Queue::setAside).sum(),
                queues.stream()
                        .flatMap(queue -> queue.members().stream())
                        .collect(Collectors.toMap(Member::clientId, member -> member, Member::plus)),
                page.missing());
    }
}
