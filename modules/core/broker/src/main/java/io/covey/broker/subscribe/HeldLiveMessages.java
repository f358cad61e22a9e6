package io.covey.broker.subscribe;

import io.covey.protocol.Delivery;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The live messages that wait for the retained messages of a SUBSCRIBE. Programs take the first message without the
 * RETAIN flag as the end of the stored state. Confined to the shard's event loop.
 */
final class HeldLiveMessages {
    private static final int MESSAGES_MAX = 4_096;
    private static final long BYTES_MAX = 4 << 20;

    /** The SUBSCRIBEs whose retained messages come first. */
    final List<SubscribeFlow> awaited = new ArrayList<>(1);

    private final List<Delivery> deliveries = new ArrayList<>();

    private final Set<String> topics = new HashSet<>();
    private long bytes;

    /** Adds a message. Returns false if no further one fits. */
    boolean add(Delivery delivery) {
        deliveries.add(delivery);
        topics.add(delivery.message().topic());
        bytes += delivery.message().sizeBytes();
        return deliveries.size() < MESSAGES_MAX && bytes < BYTES_MAX;
    }

    boolean contains(String topic) {
        return topics.contains(topic);
    }

    /** Passes on all messages, in order. */
    void release(Consumer<Delivery> receiver) {

        deliveries.forEach(receiver);
    }
}
