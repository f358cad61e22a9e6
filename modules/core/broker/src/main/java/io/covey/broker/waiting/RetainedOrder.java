package io.covey.broker.waiting;

import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the packets that depend on the retained messages of a client's earlier SUBSCRIBEs [per-client ordering].
 * Exists only while those are being sent. Confined to the shard's event loop.
 */
final class RetainedOrder {
    final OrderingBarrier barrier;
    private final Predicate<String> subscribed;

    /** The packet that waits, so that it is not matched again after each acknowledgement. */
    private @Nullable Object blocked;

    /** @param subscribed tests whether the client itself may receive a topic */
    RetainedOrder(OrderingBarrier barrier, Predicate<String> subscribed) {
        this.barrier = barrier;
        this.subscribed = subscribed;
    }

    /** Returns whether the first queued packet, a publish on this topic, has to wait. */
    boolean blocksPublish(Object first, String topic) {
        return blocks(first, () -> subscribed.test(topic));
    }

    /** Returns whether the first queued packet has to wait. */
    boolean blocks(Object first, BooleanSupplier dependsOnRetained) {
        barrier.await();
        if (first != blocked && dependsOnRetained.getAsBoolean()) {
            blocked = first;
        }
        return first == blocked;
    }
}
