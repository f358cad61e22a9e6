package io.covey.deadletter;

import io.covey.bucket.command.Result;
import io.covey.bucket.publish.SinkQueues;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.topic.Namespace;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which backlogs of groups without members become dead letters. At the limit, only the tenants with at least an
 * equal share lose messages, and only those that were published later. The others already had their space, so a backlog
 * that is being moved stays complete. Immutable.
 */
public final class BacklogBudget {
    public static final BacklogBudget EMPTY = new BacklogBudget(Map.of(), false);

    /** The cluster time at which each full tenant was first measured as full. */
    private final Map<String, Long> fullSinceMillis;

    private final boolean atQueueLimit;

    private BacklogBudget(Map<String, Long> fullSinceMillis, boolean atQueueLimit) {
        this.fullSinceMillis = fullSinceMillis;
        this.atQueueLimit = atQueueLimit;
    }

    /** Returns the budget after a measurement, which has one listing per partition. */
    public BacklogBudget after(Collection<List<Result.SinkQueueList.Queue>> listings, long bytesMax, long nowMillis) {
        Map<String, Long> bytes = new HashMap<>();
        long total = 0;
        boolean noQueueLeft = false;
        for (List<Result.SinkQueueList.Queue> listing : listings) {
            Map<String, Integer> queues = new HashMap<>();
            int all = 0;
            for (Result.SinkQueueList.Queue queue : listing) {
                DeadLetterQueueId id = DeadLetterQueueId.ofClientId(queue.id());
                if (id != null && id.owner() == Owner.BACKLOGS && queue.messages() > 0) {
                    String tenant = Namespace.tenantOf(id.name());
                    bytes.merge(tenant, queue.bytes(), Long::sum);
                    total += queue.bytes();
                    all++;
                    noQueueLeft |= !SinkQueues.admitsBacklogQueue(queues.merge(tenant, 1, Integer::sum), all);
                }
            }
        }
        Map<String, Long> full = new HashMap<>();
        if (total >= bytesMax) {
            bytes.forEach((tenant, used) -> {
                if (used >= bytesMax / bytes.size()) {
                    full.put(tenant, fullSinceMillis.getOrDefault(tenant, nowMillis));
                }
            });
        }
        return new BacklogBudget(full, noQueueLeft);
    }

    /** Returns whether a message of the group with this filter becomes a dead letter. */
    public boolean keeps(String filter, long publishedAtMillis) {
        return publishedAtMillis <= fullSinceMillis.getOrDefault(Namespace.tenantOf(filter), Long.MAX_VALUE);
    }

    /** Returns whether a partition drops the backlogs of further groups, because it has too many queues. */
    public boolean isAtQueueLimit() {
        return atQueueLimit;
    }
}
