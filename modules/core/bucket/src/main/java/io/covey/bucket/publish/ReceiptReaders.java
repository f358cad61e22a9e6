package io.covey.bucket.publish;

import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.group.GroupBacklog;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.session.SessionState;
import io.covey.bucket.session.SessionTable;
import io.covey.bucket.session.SubscriptionIndex;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.TreeSet;

/**
 * Finds the queues that have reached their limits with delivery receipts. They keep taking receipts, so that no event
 * waits for them, and shards apply the back-pressure to the publishers of tracked messages.
 */
public final class ReceiptReaders {
    /** The most subscriptions that one query examines for each topic. */
    private static final int READERS_MAX = 256;

    private final MemoryAccount memoryAccount;
    private final SubscriptionIndex index;
    private final SessionTable sessions;
    private final GroupTable groups;

    public ReceiptReaders(
            MemoryAccount memoryAccount, SubscriptionIndex index, SessionTable sessions, GroupTable groups) {
        this.memoryAccount = memoryAccount;
        this.index = index;
        this.sessions = sessions;
        this.groups = groups;
    }

    public Result findFull(MaintenanceCommand.FindFullReader find) {
        TreeSet<String> full = new TreeSet<>();
        for (String topic : find.topics()) {
            index.sample(topic, READERS_MAX, (clientId, subscription) -> {
                SessionState session = sessions.store().peek(clientId);
                DurableState durable = session == null ? null : session.durable();
                if (durable != null && isFullFor(topic, clientId, durable.queue())) {
                    full.add(clientId);
                }
            });
            for (GroupBacklog group : groups.backlogs()) {
                String filter = group.name().name();
                if (isFullFor(topic, filter, group) && TopicFilters.matches(TopicFilters.plainFilter(filter), topic)) {
                    full.add(filter);
                }
            }
        }
        return full.isEmpty()
                ? new Result.SubscriptionList(0, List.of())
                : new Result.SubscriptionList(1, List.of(new Result.MatchingSubscription(full.first(), false, "", 0)));
    }

    /** A queue that tenants share is full only for those above their fair share [tenant isolation]. */
    private boolean isFullFor(String topic, String reader, SpillableQueue queue) {
        if (!queue.isFullReader(memoryAccount.limits())) {
            return false;
        }
        if (!Namespace.isScoped(topic) || !queue.tenant().isEmpty()) {
            return true;
        }
        TenantSizes sizes = memoryAccount.tenants().shared().getOrDefault(reader, TenantSizes.NONE);
        return queue.asShared(reader, sizes, memoryAccount.limits())
                .aboveFairShare()
                .contains(Namespace.tenantOf(topic));
    }
}
