package io.covey.broker.will;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.publish.FanOut;
import io.covey.broker.publish.PendingWills;
import io.covey.broker.publish.Publication;
import io.covey.broker.registry.ConnectionRegistry;
import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardClock;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.control.EventLoop;
import io.covey.routing.ShardAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One FIFO queue per client of the wills that this shard has started to publish but not yet dispatched to lanes and
 * channels. Lanes and channels keep the order from there on, so only a will in these queues can be overtaken
 * [message ordering]. Bounded by the outboxes. Confined to the shard's event loop.
 *
 * <p>The first will of a queue waits until it is stored (RETAIN only) and the channels have capacity. A delayed will
 * also waits for a lookup of its client: if the client has reconnected at another shard, that shard publishes the will
 * instead.
 */
public final class WillQueues implements PendingWills {
    private static final int RETRY_MICROS = 50_000;

    /** From this age of a will on, its client may have reconnected and published. */
    private static final int DELAYED_MILLIS = 100;

    /**
     * From this age on, a will is not left to another shard. That shard has published it by then, or the bucket's
     * response to the CONNECT was too large to list the will.
     */
    private static final int LEFT_MILLIS_MAX = SessionHandle.OPEN_MILLIS_MAX;

    private final ShardAddress self;
    private final EventLoop loop;
    private final ShardClock clock;
    private final ShardStatus status;
    private final Lanes lanes;
    private final ConnectionRegistry<?> registry;
    private final FanOut fanOut;
    private final WillPublisher wills;
    private final UnauthorizedWills unauthorized;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private static final class ClientQueue {
        private final ArrayDeque<QueuedWill> wills = new ArrayDeque<>(1);
        /** Connections with a publish that waits for one of these wills. */
        private final List<SessionHandle> blocked = new ArrayList<>(0);

        private boolean lookupPending;
        private boolean retryScheduled;
    }

    private record QueuedWill(Publication publication, Runnable left) {}

    public WillQueues(
            ShardAddress self,
            EventLoop loop,
            ShardClock clock,
            ShardStatus status,
            Lanes lanes,
            ConnectionRegistry<?> registry,
            FanOut fanOut,
            WillPublisher wills) {
        this.self = self;
        this.loop = loop;
        this.clock = clock;
        this.status = status;
        this.lanes = lanes;
        this.registry = registry;
        this.fanOut = fanOut;
        this.wills = wills;
        this.unauthorized = new UnauthorizedWills(loop, status, this::resume);
    }

    /** Returns the wills that will be added once the ACL can decide about them. */
    UnauthorizedWills unauthorized() {
        return unauthorized;
    }

    /**
     * Queues a will behind the earlier ones of its client, and dispatches it if it need not wait.
     *
     * @param left runs if the will is left to another shard
     */
    void add(Publication will, Runnable left) {
        queues.computeIfAbsent(will.publisher, id -> new ClientQueue()).wills.add(new QueuedWill(will, left));
        dispatch(will.publisher);
    }

    /** Dispatches the client's wills that need not wait any longer. */
    void dispatch(String clientId) {
        dispatch(clientId, false);
    }

    /** @param lookedUp whether a lookup has just shown that no other shard has the client */
    private void dispatch(String clientId, boolean lookedUp) {
        for (ClientQueue queue = queues.get(clientId); queue != null; queue = queues.get(clientId)) {
            Publication will = queue.wills.element().publication;
            if (will.awaitsRetaining()) {
                return;
            }
            if (fanOut.blocked(will.message) != null) {
                retryLater(clientId, queue);
                return;
            }
            // A connection here that waits for the will makes the lookup moot, and the client's bucket may be
            // unavailable.
            if (!lookedUp && !wills.isAwaited(clientId) && (queue.lookupPending || isDelayed(will))) {
                lookUp(clientId, queue);
                return;
            }
            queue.wills.remove();
            if (queue.wills.isEmpty()) {
                queues.remove(clientId);
            }
            fanOut.startWill(will, clock.nowMillis());
            resume(queue.blocked);
        }
    }

    private boolean isDelayed(Publication will) {
        long age = clock.nowMillis() - will.message.publishedAtMillis();
        return age > DELAYED_MILLIS && age < LEFT_MILLIS_MAX;
    }

    private void retryLater(String clientId, ClientQueue queue) {
        if (!queue.retryScheduled) {
            queue.retryScheduled = true;
            loop.schedule(RETRY_MICROS, () -> {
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
        Lane lane = lanes.lane(lanes.partitionOfClient(clientId));
        lane.submit(new Command.DescribeSession(clientId), true, result -> {
            queue.lookupPending = false;
            if (queue.wills.isEmpty()) {
                return; // dispatched meanwhile
            }
            Result.SessionDescription session = ((Result.SessionDescribed) result).session();
            ShardAddress owner = session == null ? null : session.owner();
            if (owner == null || owner.equals(self) || wills.isAwaited(clientId)) {
                dispatch(clientId, true);
            } else if (isConnecting(clientId)) {
                lookUp(clientId, queue); // a CONNECT later in the same batch may have moved the client here
            } else {
                leave(clientId, queue);
            }
        });
    }

    private boolean isConnecting(String clientId) {
        return registry.unsettled(clientId).stream().anyMatch(connection -> !connection.isEnding());
    }

    /**
     * Leaves all queued wills to the shard that has the client: the bucket listed them in its response to that CONNECT.
     */
    private void leave(String clientId, ClientQueue queue) {
        queues.remove(clientId);
        while (!queue.wills.isEmpty()) {
            queue.wills.remove().left.run();
        }
        resume(queue.blocked);
    }

    @Override
    public boolean isComing(String clientId) {
        return wills.isComing(clientId);
    }

    @Override
    public void precede(String clientId, Runnable next) {
        wills.precede(clientId, next);
        dispatch(clientId);
    }

    @Override
    public boolean blocks(SessionHandle connection, String topic) {
        ClientQueue queue = queues.get(connection.clientId());
        if (queue == null
                || queue.wills.stream()
                        .noneMatch(will -> will.publication.message.topic().equals(topic))) {
            return unauthorized.blocks(connection, topic);
        }
        if (!queue.blocked.contains(connection)) {
            queue.blocked.add(connection);
        }
        return true;
    }

    private void resume(List<SessionHandle> blocked) {
        for (SessionHandle connection : blocked) {
            loop.atEndOfTurn(() -> {
                if (status.mayServe()) {
                    clock.nowMillis();
                    connection.settle();
                }
            });
        }
        blocked.clear();
    }

    /** Drops all queued wills, because the incarnation is over. They stay in their outboxes. */
    void close() {
        queues.clear();
        unauthorized.close();
    }

    /** Returns the topic of a client's will that waits for its stored user, or the empty string. */
    public String awaitingUser(String clientId) {
        return unauthorized().waitingTopic(clientId);
    }
}
