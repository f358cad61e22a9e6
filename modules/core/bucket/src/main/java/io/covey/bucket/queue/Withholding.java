package io.covey.bucket.queue;

import io.covey.bucket.command.Result.WithheldState;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The state of a session's queue while the ACL denies some of its messages (ADR 0047). These wait in a second queue,
 * the <em>store</em>. On each topic, the dispatched messages that the connection has checked are the oldest. Those in
 * the store follow, and then all others [message ordering].
 *
 * <p>A <em>recheck</em> pauses the queue and dispatches each message of the store once. Those that are still denied
 * return to its end, so the store is in order again when the recheck is complete. It may span several connections.
 */
public final class Withholding {
    /** The most topics of the store that are recorded. Beyond them, only the ACL's fingerprint avoids a recheck. */
    public static final int TOPICS_MAX = 32;

    private static final int TOPIC_CHARACTERS_MAX = 2_048;
    private static final int STATE_BYTES = 80;
    private static final int TOPIC_BYTES = 48;

    /** How long the front of the store stays in memory for a recheck. */
    private static final long PIN_MILLIS = 2_000;

    /** No connection has sent an entry from this sequence on, unless the entry is marked as a duplicate. */
    private long checkedBelow;

    private int heldMessages;
    private long heldBytes;

    /** The {@link QueuedMessage#order} of the entries that have entered the store since the last recheck began. */
    private long generation = 1;

    /** While this is set, all unchecked entries come from the store. Otherwise none does. */
    private boolean rechecking;

    private boolean paused;

    /** What the memory account has for this state. */
    long chargedBytes;

    // What is known about the entries of this generation; see WithheldState.
    private List<String> topics = List.of();
    private boolean allTopics = true;
    private long deniedBy = WithheldState.UNKNOWN_ACL;

    /** Returns whether the queue must not dispatch its waiting entries, because withheld ones may precede them. */
    public boolean isPaused() {
        return paused;
    }

    /** Returns whether a recheck is incomplete, so that the store is not in order. */
    public boolean isRechecking() {
        return rechecking;
    }

    /** Returns the number of denied messages that stay dispatched. */
    public int heldMessages() {
        return heldMessages;
    }

    long heldBytes() {
        return heldBytes;
    }

    public long checkedBelow() {
        return checkedBelow;
    }

    /** Returns whether the ACL is known to have denied this topic. */
    public boolean denies(String topic) {
        return topics.contains(topic);
    }

    /** Like {@link #denies}, but true for all topics if too many are withheld to record them. */
    public boolean mayDeny(String topic) {
        return !allTopics || denies(topic);
    }

    /** Returns the state for the connection. */
    public WithheldState describe(boolean stored) {
        return new WithheldState(stored, paused, topics, allTopics, deniedBy);
    }

    /** Returns the estimated size of this state. */
    long bytes() {
        return STATE_BYTES + (long) TOPIC_BYTES * topics.size() + 2L * topicCharacters();
    }

    private int topicCharacters() {
        return topics.stream().mapToInt(String::length).sum();
    }

    /** Records the connection's progress, and the dispatched messages that it holds back. */
    public void checked(long belowSequence, int messages, long bytes) {
        checkedBelow = belowSequence;
        heldMessages = messages;
        heldBytes = bytes;
    }

    /** Records the fingerprint of an ACL that denies all entries of this generation. */
    public void deniedBy(long acl) {
        deniedBy = acl;
    }

    /** Records that the store has no entry of this generation. */
    public void clearTopics() {
        topics = List.of();
        allTopics = true;
    }

    /** Returns whether a dispatched entry must keep its sequence. A group's message may have to return to the group. */
    public static boolean staysDispatched(DeliveryQueue queue, long sequence) {
        QueuedMessage entry = queue.dispatched().find(sequence);
        return entry != null
                && (entry.share() != null
                        || entry.isPlaceholder()
                        || sequence < queue.dispatched().dupBelow()); // [MQTT-4.4.0-1]
    }

    /** Moves a denied entry to the end of the store, within its limits. An unknown sequence is ignored. */
    public void moveDenied(DeliveryQueue queue, long sequence, DeliveryQueue store, BucketLimits ofBucket) {
        QueuedMessage entry = queue.dispatched().release(sequence);
        if (entry == null) {
            return;
        }
        BucketLimits limits = store.effective(ofBucket);
        if (limits.queueOverflow() == QueueOverflow.REFUSE // no limit, or an earlier format that rejects the publishers
                || queue.backlog().holdsReceipts()
                || store.dropOldestToFit(entry.queueBytes(), limits)) {
            recordTopic(entry.held().message().topic());
            append(entry, store);
        } else {
            store.drops().reportFull(entry.messageToReturn(), limits);
        }
        queue.discard(entry);
    }

    private void recordTopic(String topic) {
        if (topics.contains(topic)) {
            return;
        }
        if (topics.size() < TOPICS_MAX && topicCharacters() + topic.length() <= TOPIC_CHARACTERS_MAX) {
            topics = Stream.concat(topics.stream(), Stream.of(topic)).toList();
        } else {
            allTopics = false;
        }
    }

    /** Like {@link #moveDenied}, for an entry that the ACL may allow. It is never dropped, and forces a recheck. */
    public void moveUndecided(DeliveryQueue queue, long sequence, DeliveryQueue store) {
        QueuedMessage entry = queue.dispatched().release(sequence);
        if (entry != null) {
            allTopics = false;
            deniedBy = WithheldState.UNKNOWN_ACL;
            append(entry, store);
            queue.discard(entry);
        }
    }

    private void append(QueuedMessage entry, DeliveryQueue store) {
        entry.setOrder(generation);
        store.add(entry, 0);
    }

    /** Returns the sequences of the entries that no connection has checked and that can move, ascending. */
    private List<Long> unchecked(DeliveryQueue queue) {
        List<QueueEntry> entries = new ArrayList<>();
        queue.listDispatched(checkedBelow, entries);
        return entries.stream()
                .map(QueueEntry::sequence)
                .filter(sequence -> !staysDispatched(queue, sequence))
                .toList();
    }

    /**
     * Returns the entries that a closed connection has not checked to where they came from.
     *
     * @param moving whether a rejected move may still return newer entries to the front of the queue
     */
    public void disconnected(DeliveryQueue queue, DeliveryQueue store, boolean moving) {
        List<Long> unchecked = unchecked(queue);
        if (moving && !rechecking) {
            unchecked.forEach(sequence -> moveUndecided(queue, sequence, store));
        } else {
            DeliveryQueue origin = rechecking ? store : queue;
            for (int i = unchecked.size() - 1; i >= 0; i--) {
                QueuedMessage entry = Objects.requireNonNull(queue.dispatched().release(unchecked.get(i)));
                origin.charge(entry);
                origin.requeue(entry);
                queue.discard(entry);
            }
        }
        checked(0, 0, 0);
        paused = rechecking;
    }

    /**
     * Completes, begins or continues a recheck, and pauses the queue while one is needed.
     *
     * @param requested whether the ACL may allow an entry of this generation
     * @param storeMoving whether a rejected move may still return entries to the front of the store
     */
    public void recheck(
            DeliveryQueue queue,
            DeliveryQueue store,
            boolean requested,
            boolean storeMoving,
            int window,
            long nowMillis) {
        Backlog backlog = store.backlog();
        if ((rechecking || requested) && unchecked(queue).isEmpty()) {
            QueuedMessage next = backlog.first();
            rechecking &= next == null ? !backlog.isEmpty() : next.order() < generation;
            if (requested && !rechecking && !storeMoving && !backlog.isEmpty()) {
                generation++;
                rechecking = true;
                clearTopics();
            }
        }
        // Parked entries are older, and need the next sequences [MQTT-4.4.0-1].
        if (rechecking && !queue.dispatched().isResuming()) {
            dispatch(queue, store, window, nowMillis);
        }
        paused = rechecking || (requested && (storeMoving || !backlog.isEmpty()));
    }

    private void dispatch(DeliveryQueue queue, DeliveryQueue store, int window, long nowMillis) {
        Backlog backlog = store.backlog();
        QueuedMessage next = backlog.first();
        for (; next != null && next.order() < generation; next = backlog.first()) {
            if (backlog.isFirstRecalled(next, queue.clientId())) {
                store.dropRecalled(backlog.removeFirst());
                store.reportRecalled(1);
            } else if (next.isExpired(nowMillis)) { // [MQTT-3.3.2-5]
                store.dropExpired(backlog.removeFirst());
            } else if (queue.hasWindowSpace(next.queueBytes(), window)) {
                queue.dispatchAhead(backlog.removeFirst());
                store.discard(next);
            } else {
                return;
            }
        }
        if (next == null && !backlog.isEmpty()) {
            backlog.pinUntil(nowMillis + PIN_MILLIS);
        }
    }

    /** Returns whether a QoS 2 message is dispatched at or after a sequence. */
    public static boolean hasQos2From(DeliveryQueue queue, long sequence) {
        List<QueueEntry> entries = new ArrayList<>();
        queue.listDispatched(sequence, entries);
        return entries.stream().anyMatch(entry -> entry.qos() == QoS.EXACTLY_ONCE);
    }

    void write(ByteWriter out) {
        out.varLong(checkedBelow).varInt(heldMessages).varLong(heldBytes);
        describe(true).write(out.varLong(generation).bool(rechecking));
    }

    static Withholding read(ByteReader in) {
        Withholding state = new Withholding();
        state.checked(in.varLong(), in.varInt(), in.varLong());
        state.generation = in.varLong();
        state.rechecking = in.bool();
        WithheldState described = WithheldState.read(in);
        state.paused = described.paused();
        state.topics = described.topics();
        state.allTopics = described.allTopics();
        state.deniedBy = described.deniedBy();
        state.chargedBytes = state.bytes();
        return state;
    }
}
