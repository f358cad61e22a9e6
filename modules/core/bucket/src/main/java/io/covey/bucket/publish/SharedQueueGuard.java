package io.covey.bucket.publish;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.group.GroupHome;
import io.covey.bucket.group.GroupTable;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.queue.DeliveryQueue;
import io.covey.bucket.queue.SpillableQueue;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.session.DurableState;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a message if its tenant has more than its fair share of a nearly full queue that tenants share. Shards
 * apply the same rule to all publishers a second later, but a flood fills a short queue sooner [tenant isolation].
 */
final class SharedQueueGuard {
    private final MemoryAccount memoryAccount;
    private final GroupTable groups;

    SharedQueueGuard(MemoryAccount memoryAccount, GroupTable groups) {
        this.memoryAccount = memoryAccount;
        this.groups = groups;
    }

    boolean rejects(Command.Append append, List<DurableState> sessions, List<GroupHome> shared) {
        if (memoryAccount.tenants().shared().isEmpty() || !memoryAccount.hasFormat(ReplayedFormat.FAIR_TENANTS)) {
            return false;
        }
        boolean above = false;
        for (int i = 0; i < sessions.size() && !above; i++) {
            DeliveryQueue queue = sessions.get(i).queue();
            above = queue.tenant().isEmpty() && isAboveShare(append.message(), queue.clientId(), queue);
        }
        for (int i = 0; i < shared.size() && !above; i++) {
            String filter = shared.get(i).filter();
            above = isAboveShare(append.message(), filter, groups.backlog(new QueueName(filter, true)));
        }
        return above && isRejectable(append);
    }

    private boolean isAboveShare(Message message, String consumer, @Nullable SpillableQueue queue) {
        BucketLimits limits = memoryAccount.limits();
        if (queue == null || !queue.isShort(limits)) {
            return false;
        }
        TenantSizes sizes = memoryAccount.tenants().shared().getOrDefault(consumer, TenantSizes.NONE);
        return queue.asShared(consumer, sizes, limits).aboveFairShare().contains(Namespace.tenantOf(message.topic()));
    }

    /** An outbox would lose a message that is not deferred. */
    private static boolean isRejectable(Command.Append append) {
        return !DeduplicationId.issuerOf(append.origin()).isOutbox() || append.fence() != DeferralFence.NONE;
    }
}
