package io.covey.broker;

import io.covey.bucket.OutboxEffect;
import io.covey.bucket.OutboxEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Publishes wills at their place among the other publishes of the client: after everything from the connection that was lost, and before everything
 * from the client's next connection. Bounded by the outboxes. Owned by the shard's loop.
 */
final class WillPublisher {
    private final Shard shard;
    private final Map<String, List<Will>> ofClients = new HashMap<>();

    /** A will that is not published yet, or not everywhere. */
    private static final class Will {
        private final int partition;
        private final long number;
        private final List<Followers> followers = new ArrayList<>(1);
        /** Publishes the will when earlier publishes of the client are complete; null before that is known and once it has begun. */
        private @Nullable Runnable held;
        /** False from the bucket's response that lists the will until the results of that response have been handled. */
        private boolean submitted;

        private Will(int partition, long number) {
            this.partition = partition;
            this.number = number;
        }
    }

    /** A step that waits for some wills. */
    private static final class Followers {
        private final Runnable next;
        private int wills;

        private Followers(int wills, Runnable next) {
            this.wills = wills;
            this.next = next;
        }
    }

    WillPublisher(Shard shard) {
        this.shard = shard;
    }

    /** A bucket has a new outbox entry. If it is a will, publishes of connections that open from now on wait for it. */
    void created(int partition, OutboxEntry entry) {
        if (entry.effect() instanceof OutboxEffect.Publish will) {
            find(will.clientId(), partition, entry.number());
        }
    }

    private Will find(String clientId, int partition, long number) {
        List<Will> wills = ofClients.computeIfAbsent(clientId, id -> new ArrayList<>(1));
        for (Will will : wills) {
            if (will.number == number && will.partition == partition) {
                return will;
            }
        }
        Will will = new Will(partition, number);
        wills.add(will);
        return will;
    }

    /** Publishes a will when all publishes of the client's earlier connections are complete. */
    void publish(String clientId, int partition, long number, Runnable publish) {
        Will will = find(clientId, partition, number);
        will.submitted = true;
        // A connection that waits for the will is later than the will, so the will must not wait for it in turn.
        if (will.followers.isEmpty()
                && (shard.takeovers.isPending(clientId) || shard.registry.isDraining(clientId, Long.MAX_VALUE))) {
            will.held = publish;
        } else {
            publish.run();
        }
    }

    /**
     * Handles a new connection of the client. If an earlier one was opened by the same batch, that one stops waiting for the wills in
     * the batch's response: its own will may be among them, and has to follow its publishes.
     */
    void sessionOpened(String clientId) {
        for (Will will : List.copyOf(ofClients.getOrDefault(clientId, List.of()))) {
            if (!will.submitted) {
                List<Followers> earlier = List.copyOf(will.followers);
                will.followers.clear();
                earlier.forEach(WillPublisher::proceed);
            }
        }
    }

    /** All publishes of the client's earlier connections are complete: publishes the wills that waited for that. */
    void release(String clientId) {
        for (Will will : List.copyOf(ofClients.getOrDefault(clientId, List.of()))) {
            Runnable publish = will.held;
            if (publish != null) {
                will.held = null;
                publish.run();
            }
        }
    }

    /** A will has reached all its receivers, or is on its way in a channel. */
    void published(String clientId, int partition, long number) {
        List<Will> wills = ofClients.getOrDefault(clientId, List.of());
        for (Will will : wills) {
            if (will.number == number && will.partition == partition) {
                wills.remove(will);
                if (wills.isEmpty()) {
                    ofClients.remove(clientId);
                }
                will.followers.forEach(WillPublisher::proceed);
                return;
            }
        }
    }

    private static void proceed(Followers followers) {
        followers.wills--;
        if (followers.wills == 0) {
            followers.next.run();
        }
    }

    /** Whether wills of the client's earlier connections are not published yet. */
    boolean isComing(String clientId) {
        return ofClients.containsKey(clientId);
    }

    /** Whether publishes of a later connection here wait for wills of this client. */
    boolean isAwaited(String clientId) {
        return ofClients.getOrDefault(clientId, List.of()).stream().anyMatch(will -> !will.followers.isEmpty());
    }

    /** Runs {@code next} when these wills are published. There must be some. */
    void precede(String clientId, Runnable next) {
        List<Will> wills = ofClients.getOrDefault(clientId, List.of());
        Followers followers = new Followers(wills.size(), next);
        wills.forEach(will -> will.followers.add(followers));
        shard.willQueues.dispatch(clientId);
    }

    /** Drops everything, because the incarnation is over. */
    void close() {
        ofClients.clear();
    }
}
