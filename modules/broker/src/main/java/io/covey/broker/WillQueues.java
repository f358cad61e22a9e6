package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.bucket.Result;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One FIFO queue per client of the wills that this shard has started to publish but not yet dispatched to lanes and
 * channels. Lanes and channels keep the order from there on, so only a will in these queues can be overtaken
 * [message ordering]. Bounded by the outboxes. Confined to the shard's event loop.
 *
 * <p>The first will of a queue waits until it is stored (RETAIN only) and the channels have capacity. A delayed will
 * also waits for a lookup of its client: if the client has reconnected at another shard, that shard publishes the will
 * instead.
 */
final class WillQueues {
    private static final int RETRY_MICROS = 50_000;

    /** From this age of a will on, its client may have reconnected and published. */
    private static final int DELAYED_MILLIS = 100;

    /**
     * From this age on, a will is not left to another shard. That shard has published it by then, or the bucket's
     * response to the CONNECT was too large to list the will.
     */
    private static final int LEFT_MILLIS_MAX = SessionOpener.MILLIS_MAX;

    private final Shard shard;
    private final Consumer<Publication> left;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private static final class ClientQueue {
        private final ArrayDeque<Publication> wills = new ArrayDeque<>(1);
        /** Connections with a publish that waits for one of these wills. */
        private final List<ShardConnection> blocked = new ArrayList<>(0);

        private boolean lookupPending;
        private boolean retryScheduled;
    }

    /** @param left receives each will that is left to another shard */
    WillQueues(Shard shard, Consumer<Publication> left) {
        this.shard = shard;
        this.left = left;
    }

    /** Queues a will behind the earlier ones of its client, and dispatches it if it need not wait. */
    void add(Publication will) {
        queues.computeIfAbsent(will.publisher, id -> new ClientQueue()).wills.add(will);
        dispatch(will.publisher);
    }

    /** Dispatches the client's wills that need not wait any longer. */
    void dispatch(String clientId) {
        dispatch(clientId, false);
    }

    /** @param lookedUp whether a lookup has just shown that no other shard has the client */
    private void dispatch(String clientId, boolean lookedUp) {
        for (ClientQueue queue = queues.get(clientId); queue != null; queue = queues.get(clientId)) {
            Publication will = queue.wills.element();
            if (will.awaitsRetaining()) {
                return;
            }
            if (shard.fanOut.blocked(will.message) != null) {
                retryLater(clientId, queue);
                return;
            }
            // A connection here that waits for the will makes the lookup moot, and the client's bucket may be
            // unavailable.
            if (!lookedUp && !shard.wills.isAwaited(clientId) && (queue.lookupPending || isDelayed(will))) {
                lookUp(clientId, queue);
                return;
            }
            queue.wills.remove();
            if (queue.wills.isEmpty()) {
                queues.remove(clientId);
            }
            shard.fanOut.startWill(will, shard.nowMillis());
            resumeBlocked(queue);
        }
    }

    private boolean isDelayed(Publication will) {
        long age = shard.nowMillis() - will.message.publishedAtMillis();
        return age > DELAYED_MILLIS && age < LEFT_MILLIS_MAX;
    }

    private void retryLater(String clientId, ClientQueue queue) {
        if (!queue.retryScheduled) {
            queue.retryScheduled = true;
            shard.loop.schedule(RETRY_MICROS, () -> {
                queue.retryScheduled = false;
                dispatch(clientId);
            });
        }
    }

    private void lookUp(String clientId, ClientQueue queue) {
        if (queue.lookupPending) {
            return;
        }
        queue.lookupPending = true;
        Lane lane = shard.lanes.lane(shard.lanes.partitionOfClient(clientId));
        lane.submit(new Command.DescribeSession(clientId), true, result -> {
            queue.lookupPending = false;
            if (queue.wills.isEmpty()) {
                return; // dispatched meanwhile
            }
            Result.SessionDescription session = ((Result.SessionDescribed) result).session();
            ShardAddress owner = session == null ? null : session.owner();
            if (owner == null || owner.equals(shard.lanes.self) || shard.wills.isAwaited(clientId)) {
                dispatch(clientId, true);
            } else if (isConnecting(clientId)) {
                lookUp(clientId, queue); // a CONNECT later in the same batch may have moved the client here
            } else {
                leave(clientId, queue);
            }
        });
    }

    private boolean isConnecting(String clientId) {
        return shard.registry.unsettled(clientId).stream().anyMatch(connection -> !connection.isEnding());
    }

    /**
     * Leaves all queued wills to the shard that has the client: the bucket listed them in its response to that CONNECT.
     */
    private void leave(String clientId, ClientQueue queue) {
        queues.remove(clientId);
        while (!queue.wills.isEmpty()) {
            left.accept(queue.wills.remove());
        }
        resumeBlocked(queue);
    }

    /**
     * Returns whether a will of the connection's client is queued for this topic. If so, resumes the connection when
     * the queue advances.
     */
    boolean blocks(ShardConnection connection, String topic) {
        ClientQueue queue = queues.get(connection.clientId());
        if (queue == null
                || queue.wills.stream().noneMatch(will -> will.message.topic().equals(topic))) {
            return false;
        }
        if (!queue.blocked.contains(connection)) {
            queue.blocked.add(connection);
        }
        return true;
    }

    private void resumeBlocked(ClientQueue queue) {
        for (ShardConnection connection : queue.blocked) {
            shard.loop.atEndOfTurn(() -> {
                if (shard.mayServe()) {
                    shard.nowMillis();
                    connection.settle();
                }
            });
        }
        queue.blocked.clear();
    }

    /** Drops all queued wills, because the incarnation is over. They stay in their outboxes. */
    void close() {
        queues.clear();
    }
}
