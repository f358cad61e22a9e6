package io.covey.bucket.queue;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** Lists or takes entries across the dispatched and waiting parts of a {@link DeliveryQueue}. It is a temporary view. */
public final class QueueScans {
    private final DeliveryQueue queue;

    QueueScans(DeliveryQueue queue) {
        this.queue = queue;
    }

    /**
     * Lists entries from the head of the queue, up to {@code max} entries or about {@code bytesMax} bytes. Waiting
     * entries are listed with the sequences that they would get next, up to the first that is on disk.
     */
    public void list(boolean onlyWaiting, int max, long bytesMax, List<QueueEntry> out) {
        long[] bytesLeft = {bytesMax};
        ObjLongConsumer<QueuedMessage> add = (entry, sequence) -> {
            if (out.size() < max && bytesLeft[0] > 0 && !(onlyWaiting && entry.share() != null)) {
                out.add(entry.entry(sequence, false));
                bytesLeft[0] -= entry.queueBytes();
            }
        };
        if (!onlyWaiting) {
            queue.dispatched().forEachMessage(add);
        }
        int merged = queue.backlog().mergedSize(queue.backlog().head().size());
        for (int i = 0; i < merged && out.size() < max && bytesLeft[0] > 0; i++) {
            add.accept(Objects.requireNonNull(queue.backlog().head().at(i)), queue.nextSequence() + i);
        }
    }

    /**
     * Raises each topic's timestamp in the map to the publish time of the newest retained message for that topic in
     * this queue's memory.
     */
    public void raiseToNewestRetained(Map<String, Long> publishedAtMillis) {
        Consumer<QueuedMessage> raise = entry -> {
            Message message = entry.held().message();
            if (message.retain()) {
                publishedAtMillis.computeIfPresent(
                        message.topic(), (topic, known) -> Math.max(known, message.publishedAtMillis()));
            }
        };
        queue.forEachInMemory(raise);
        PendingBroadcasts broadcasts = queue.backlog().broadcasts();
        if (broadcasts != null) {
            broadcasts.forEachInMemory(raise);
        }
    }

    /** Removes the waiting entries of a Shared Subscription, and adds their messages to {@code out}, oldest first. */
    public void takeWaiting(SharedSubscriptionState share, boolean withQos2, List<Message> out) {
        queue.backlog()
                .removeIf(entry -> entry.share() == share && (withQos2 || entry.qos() != QoS.EXACTLY_ONCE), entry -> {
                    out.add(entry.messageToReturn());
                    queue.discard(entry);
                });
    }

    /** Like {@link #listDispatchedQos1}, but also removes the entries. */
    public void takeDispatchedQos1(SharedSubscriptionState share, List<Message> out) {
        List<Long> taken = new ArrayList<>();
        forEachDispatchedQos1(share, (entry, sequence) -> {
            out.add(entry.messageToReturn());
            taken.add(sequence);
        });
        taken.forEach(sequence ->
                queue.discard(Objects.requireNonNull(queue.dispatched().release(sequence))));
    }

    /** Appends the dispatched QoS 1 messages of a Shared Subscription to {@code out}, oldest first. */
    public void listDispatchedQos1(SharedSubscriptionState share, List<Message> out) {
        forEachDispatchedQos1(share, (entry, sequence) -> out.add(entry.messageToReturn()));
    }

    private void forEachDispatchedQos1(SharedSubscriptionState share, ObjLongConsumer<QueuedMessage> action) {
        queue.dispatched().forEachMessage((entry, sequence) -> {
            if (entry.share() == share && entry.qos() == QoS.AT_LEAST_ONCE) {
                action.accept(entry, sequence);
            }
        });
    }
}
