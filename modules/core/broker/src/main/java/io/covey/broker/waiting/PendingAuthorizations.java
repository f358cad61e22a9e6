package io.covey.broker.waiting;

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
 * One FIFO queue per client of the wills or delayed messages that wait until the ACL has loaded their user. A will also
 * blocks the client's publishes on its topic [message ordering]. Bounded by the outboxes. Confined to the shard's event
 * loop.
 */
public final class PendingAuthorizations {
    private static final long POLL_MICROS_MIN = 2_000;
    private static final long POLL_MICROS_MAX = 500_000;

    private final EventLoop loop;
    private final ShardStatus status;
    private final Consumer<List<SessionHandle>> resume;
    private final Map<String, ClientQueue> queues = new HashMap<>();

    private record Waiting(String topic, BooleanSupplier isLoaded, Runnable start) {}

    private record ClientQueue(ArrayDeque<Waiting> messages, List<SessionHandle> blocked) {}

    public PendingAuthorizations(EventLoop loop, ShardStatus status, Consumer<List<SessionHandle>> resume) {
        this.loop = loop;
        this.status = status;
        this.resume = resume;
    }

    /** Starts a message after the earlier ones of its client, as soon as its user is loaded. That is usually now. */
    public void add(String clientId, String topic, BooleanSupplier isLoaded, Runnable start) {
        ClientQueue queue =
                queues.computeIfAbsent(clientId, id -> new ClientQueue(new ArrayDeque<>(1), new ArrayList<>()));
        queue.messages.add(new Waiting(topic, isLoaded, start));
        if (queue.messages.size() == 1) {
            poll(clientId, queue, POLL_MICROS_MIN);
        }
    }

    private void poll(String clientId, ClientQueue queue, long delayMicros) {
        while (!queue.messages.isEmpty() && queue.messages.element().isLoaded.getAsBoolean()) {
            queue.messages.element().start.run(); // the queue's reference keeps the user loaded
            queue.messages.remove();
            resume.accept(queue.blocked);
        }
        if (queue.messages.isEmpty()) {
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
    public boolean blocks(SessionHandle connection, String topic) {
        ClientQueue queue = queues.get(connection.clientId());
        boolean blocks = queue != null && queue.messages.stream().anyMatch(each -> each.topic.equals(topic));
        if (queue != null && blocks && !queue.blocked.contains(connection)) {
            queue.blocked.add(connection);
        }
        return blocks;
    }

    public void close() {
        queues.clear();
    }

    /** Returns the topic of a client's first waiting message, or the empty string. */
    public String waitingTopic(String clientId) {
        ClientQueue queue = queues.get(clientId);
        return queue == null || queue.messages.isEmpty() ? "" : queue.messages.element().topic;
    }
}
