package io.covey.broker.will;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One FIFO queue per client of the wills that wait until the ACL has loaded their user. Like those in
 * {@link WillQueues}, they block the client's publishes on their topics [message ordering]. Bounded by the outboxes.
 * Confined to the shard's event loop.
 */
final class UnauthorizedWills {
    private static final long POLL_MICROS_MIN = 2_000;
    private static final long POLL_MICROS_MAX = 500_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Consumer<List<SessionHandle>> resume;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private record Waiting(String topic, BooleanSupplier isLoaded, Runnable start) {}

    private record ClientQueue(ArrayDeque<Waiting> wills, List<SessionHandle> blocked) {}

    UnauthorizedWills(EventLoop loop, ShardStatus status, Consumer<List<SessionHandle>> resume) {
        this.loop = loop;
        this.status = status;
        this.resume = resume;
    }

    /** Starts a will after the earlier ones of its client, as soon as its user is loaded. That is usually now. */
    void add(String clientId, String topic, BooleanSupplier isLoaded, Runnable start) {
        ClientQueue queue =
                queues.computeIfAbsent(clientId, id -> new ClientQueue(new ArrayDeque<>(1), new ArrayList<>()));
        queue.wills.add(new Waiting(topic, isLoaded, start));
        if (queue.wills.size() == 1) {
            poll(clientId, queue, POLL_MICROS_MIN);
        }
    }

    private void poll(String clientId, ClientQueue queue, long delayMicros) {
        while (!queue.wills.isEmpty() && queue.wills.element().isLoaded.getAsBoolean()) {
            queue.wills.element().start.run(); // the queue's reference keeps the user loaded
            queue.wills.remove();
            resume.accept(queue.blocked);
        }
        if (queue.wills.isEmpty()) {
            queues.remove(clientId);
        } else {
            loop.schedule(delayMicros, () -> {
                if (status.mayServe() && queues.containsKey(clientId)) {
                    poll(clientId, queue, Math.min(2 * delayMicros, POLL_MICROS_MAX));
                }
            });
        }
    }

    /** Returns whether a publish must wait for a will on its topic. If so, the connection is resumed later. */
    boolean blocks(SessionHandle connection, String topic) {
        ClientQueue queue = queues.get(connection.clientId());
        boolean blocks = queue != null && queue.wills.stream().anyMatch(will -> will.topic.equals(topic));
        if (queue != null && blocks && !queue.blocked.contains(connection)) {
            queue.blocked.add(connection);
        }
        return blocks;
    }

    void close() {
        queues.clear();
    }

    /** Returns the topic of a client's first waiting will, or the empty string. */
    String waitingTopic(String clientId) {
        ClientQueue queue = queues.get(clientId);
        return queue == null || queue.wills.isEmpty() ? "" : queue.wills.element().topic;
    }
}
