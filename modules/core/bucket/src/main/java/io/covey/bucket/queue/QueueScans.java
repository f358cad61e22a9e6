package io.covey.bucket.queue;

import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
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
     * Like {@link #list}, for the entries after a sequence number. It also lists broadcasts that are in memory.
     *
     * @return the number of all entries after that number, including those on disk
     */
    public int listAfter(long after, int max, long bytesMax, List<QueueEntry> out) {
        long[] bytesLeft = {bytesMax};
        int[] following = {0};
        ObjLongConsumer<QueuedMessage> add = (entry, sequence) -> {
            if (sequence > after && out.size() < max && bytesLeft[0] > 0) {
                out.add(entry.entry(sequence, false));
                bytesLeft[0] -= entry.queueBytes();
            }
        };
        queue.dispatched().forEachMessage((entry, sequence) -> {
            following[0] += sequence > after ? 1 : 0;
            add.accept(entry, sequence);
        });
        long[] next = {queue.nextSequence()};
        forEachReadable(entry -> add.accept(entry, next[0]++));
        long waiting = queue.backlog().size();
        long skipped = after < queue.nextSequence() ? 0 : Math.min(waiting - 1, after - queue.nextSequence()) + 1;
        return following[0] + (int) (waiting - skipped);
    }

    /** Visits the waiting entries in the order of their delivery, up to the first that may be on disk. */
    private void forEachReadable(Consumer<QueuedMessage> action) {
        Backlog backlog = queue.backlog();
        PendingBroadcasts pending = backlog.broadcasts();
        ArrayDeque<QueuedMessage> broadcasts = new ArrayDeque<>();
        if (pending != null) {
            List<QueuedMessage> logged = new ArrayList<>();
            pending.forEachInMemory(logged::add);
            logged.sort(Comparator.comparingLong(QueuedMessage::order));
            broadcasts.addAll(logged);
        }
        int own = backlog.head().size();
        if (pending != null && (broadcasts.size() != pending.size() || backlog.spilled() != null)) {
            broadcasts.clear();
            own = backlog.mergedSize(own);
        }
        for (int i = 0; i < own; i++) {
            QueuedMessage entry = Objects.requireNonNull(backlog.head().at(i));
            while (!broadcasts.isEmpty() && broadcasts.element().order() <= entry.order()) {
                action.accept(broadcasts.remove());
            }
            action.accept(entry);
        }
        broadcasts.forEach(action);
    }

    /**
     * Removes up to {@code max} of the oldest waiting entries in the head, except Shared Subscription messages. Stops at
     * the first one that was published after {@code untilMillis}.
     *
     * @return the number of removed entries, or -1 if the oldest one must first be loaded into the head
     */
    public int removeOldest(long max, long untilMillis, String reason) {
        Backlog backlog = queue.backlog();
        int merged = backlog.mergedSize(backlog.head().size());
        BitSet positions = new BitSet();
        int count = 0;
        int at = 0;
        for (; at < merged && count < max; at++) {
            QueuedMessage entry = Objects.requireNonNull(backlog.head().at(at));
            if (entry.share() == null) {
                if (entry.held().message().publishedAtMillis() > untilMillis) {
                    break;
                }
                positions.set(at);
                count++;
            }
        }
        if (count == 0 && max > 0 && at == merged && (backlog.spilled() != null || backlog.hasBroadcasts())) {
            return -1;
        }
        backlog.removeFromHead(positions, entry -> {
            queue.outcomes().record(entry, reason, false);
            queue.discard(entry);
        });
        return count;
    }

    /** Returns whether one of the queue's own entries in memory, or its newest broadcast, was published after a time. */
    public boolean hasPublishedAfter(long millis) {
        boolean[] found = {false};
        Consumer<QueuedMessage> check = entry ->
                found[0] |= !entry.isPlaceholder() && entry.held().message().publishedAtMillis() > millis;
        queue.forEachInMemory(check);
        PendingBroadcasts broadcasts = queue.backlog().broadcasts();
        QueuedMessage newest = broadcasts != null && queue.backlog().hasBroadcasts() ? broadcasts.last() : null;
        if (newest != null) {
            check.accept(newest);
        }
        return found[0];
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
