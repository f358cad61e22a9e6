package io.covey.broker.waiting;

import io.covey.broker.runtime.ShardStatus;
import io.covey.control.EventLoop;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * One FIFO queue per client of the wills or delayed messages that wait until the ACL has loaded their user. Bounded by
 * the outboxes. Confined to the shard's event loop.
 */
public final class PendingAuthorizations {
    private static final long POLL_MICROS_MIN = 2_000;
    private static final long POLL_MICROS_MAX = 500_000;

    private final EventLoop loop;
    private final ShardStatus status;

    private final Map<String, ArrayDeque<Waiting>> queues = new HashMap<>();

    private record Waiting(String topic, BooleanSupplier isLoaded, Runnable start) {}

    public PendingAuthorizations(EventLoop loop, ShardStatus status) {
        this.loop = loop;
        this.status = status;
    }

    /** Starts a message after the earlier ones of its client, as soon as its user is loaded. That is usually now. */
    public void add(String clientId, String topic, BooleanSupplier isLoaded, Runnable start) {
        ArrayDeque<Waiting> queue = queues.computeIfAbsent(clientId, id -> new ArrayDeque<>(1));
        queue.add(new Waiting(topic, isLoaded, start));
        if (queue.size() == 1) {
            poll(clientId, queue, POLL_MICROS_MIN);
        }
    }

    private void poll(String clientId, ArrayDeque<Waiting> queue, long delayMicros) {
        while (!queue.isEmpty() && queue.element().isLoaded.getAsBoolean()) {
            queue.element().start.run(); // the queue's reference keeps the user loaded
            queue.remove();
        }
        if (queue.isEmpty()) {
            queues.remove(clientId);
        } else {
            loop.schedule(delayMicros, () -> {
                if (status.mayServe() && queues.containsKey(clientId)) {
                    poll(clientId, queue, Math.min(2 * delayMicros, POLL_MICROS_MAX));
                }
            });
        }
    }

    public void close() {
        queues.clear();
    }

    /** Returns the topic of a client's first waiting message, or the empty string. */
    public String waitingTopic(String clientId) {
        ArrayDeque<Waiting> queue = queues.get(clientId);
        return queue == null || queue.isEmpty() ? "" : queue.element().topic;
    }
}
