package io.covey.broker.will;

import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Publishes wills in order with the client's other publishes: after those of the lost connection, and before those of
 * its next connection. Bounded by the outboxes. Confined to the shard's event loop.
 */
public final class WillPublisher {
    private final Predicate<String> hasEarlierConnection;
    private final Map<String, List<Will>> ofClients = new HashMap<>();

    /** A will that has not reached all its receivers yet. */
    private static final class Will {
        private final int partition;
        private final long number;
        private final List<Followers> followers = new ArrayList<>(1);
        /**
         * Publishes the will once the client's earlier publishes are complete. Null unless the will is waiting for
         * that.
         */
        private @Nullable Runnable held;
        /**
         * False from the bucket's response that lists the will until the results of that response have been handled.
         */
        private boolean submitted;

        private Will(int partition, long number) {
            this.partition = partition;
            this.number = number;
        }
    }

    /** A callback that waits for a number of wills. */
    private static final class Followers {
        private final Runnable next;
        private int wills;

        private Followers(int wills, Runnable next) {
            this.wills = wills;
            this.next = next;
        }
    }

    /** @param hasEarlierConnection tests whether a closed connection of a client id may still be publishing */
    public WillPublisher(Predicate<String> hasEarlierConnection) {
        this.hasEarlierConnection = hasEarlierConnection;
    }

    /** Records a new outbox entry. If it is a will, the publishes of connections that open from now on wait for it. */
    void created(int partition, OutboxEntry entry) {
        if (entry.effect() instanceof OutboxEffect.PublishWill will) {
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
        // A connection that waits for the will is later than the will, so waiting for that connection would deadlock.
        if (will.followers.isEmpty() && hasEarlierConnection.test(clientId)) {
            will.held = publish;
        } else {
            publish.run();
        }
    }

    /**
     * Handles a new connection of the client. If an earlier one was opened by the same batch, that one stops waiting
     * for the wills in the batch's response: its own will may be among them, and has to follow its publishes.
     */
    public void sessionOpened(String clientId) {
        for (Will will : List.copyOf(ofClients.getOrDefault(clientId, List.of()))) {
            if (!will.submitted) {
                List<Followers> earlier = List.copyOf(will.followers);
                will.followers.clear();
                earlier.forEach(WillPublisher::proceed);
            }
        }
    }

    /**
     * Publishes the wills that waited for the publishes of the client's earlier connections, which are now complete.
     */
    public void release(String clientId) {
        for (Will will : List.copyOf(ofClients.getOrDefault(clientId, List.of()))) {
            Runnable publish = will.held;
            if (publish != null) {
                will.held = null;
                publish.run();
            }
        }
    }

    /** Records that a will has reached all its receivers or their channels. */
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

    /** Returns whether wills of the client's earlier connections are still pending. */
    boolean isComing(String clientId) {
        return ofClients.containsKey(clientId);
    }

    /** Returns whether a later connection on this shard is waiting for this client's wills. */
    boolean isAwaited(String clientId) {
        return ofClients.getOrDefault(clientId, List.of()).stream().anyMatch(will -> !will.followers.isEmpty());
    }

    /** Runs {@code next} when the client's pending wills are published. There must be at least one. */
    void precede(String clientId, Runnable next) {
        List<Will> wills = ofClients.getOrDefault(clientId, List.of());
        Followers followers = new Followers(wills.size(), next);
        wills.forEach(will -> will.followers.add(followers));
    }

    /** Drops everything, because the incarnation is over. */
    void close() {
        ofClients.clear();
    }
}
