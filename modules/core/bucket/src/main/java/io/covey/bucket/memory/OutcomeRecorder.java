package io.covey.bucket.memory;

import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.protocol.Message;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Collects the outcomes of tracked messages during a batch, and shows the queues how far their publication is behind.
 * An outcome is part of the batch that removes its message, so it is recorded exactly once [one outcome].
 */
public final class OutcomeRecorder {
    /** Beyond this lag, tracked messages wait in their queues, which can spill, while outcomes cannot. */
    private static final int STALLED_MILLIS = 2_000;
    /** Beyond this lag, tracked messages are rejected. It is longer than a failover. */
    private static final int FULL_MILLIS = 30_000;

    private List<ClientEvent> outcomes = List.of();
    private List<Broadcasts> broadcasts = List.of();
    private long broadcastOutcomes;
    private long nowMillis;
    private int lagMillis;
    private boolean backlogged;
    private boolean overLimit;

    /** Consecutive broadcasts that one session has lost for the same reason. */
    public record Broadcasts(String clientId, List<TrackedMessage> messages, String reason) {}

    /** Records the outcome of a message if it is tracked. The client id or the group may be empty. */
    public void record(String clientId, String group, Message message, String reason) {
        if (message.isTracked()) {
            record(clientId, new DeliveryOutcome(TrackedMessage.of(message), group, reason));
        }
    }

    /** Records the outcome of a message that has not left its queue for a member of a group. */
    public void record(QueueName queue, TrackedMessage message, String reason) {
        record(
                queue.group() ? "" : queue.name(),
                new DeliveryOutcome(message, queue.group() ? queue.name() : "", reason));
    }

    public void record(String clientId, DeliveryOutcome outcome) {
        outcomes = outcomes.isEmpty() ? new ArrayList<>() : outcomes;
        outcomes.add(new ClientEvent(nowMillis, SessionKind.receiverOf(clientId), 0, "", null, outcome));
    }

    public void record(Broadcasts dropped) {
        broadcasts = broadcasts.isEmpty() ? new ArrayList<>() : broadcasts;
        broadcasts.add(dropped);
        broadcastOutcomes += dropped.messages.size();
    }

    /** Returns the number of outcomes that {@link #takeBroadcasts} would return. */
    public long broadcastOutcomes() {
        return broadcastOutcomes;
    }

    /** Removes the outcomes. They are sorted, because replicas may visit queues in different orders. */
    public List<ClientEvent> takeOutcomes() {
        List<ClientEvent> taken = outcomes;
        outcomes = List.of();
        if (taken.size() > 1) {
            taken.sort(Comparator.comparing(ClientEvent::clientId)
                    .thenComparing(event -> ((DeliveryOutcome) event.detail()).group()));
        }
        return taken;
    }

    /** Removes the dropped broadcasts, sorted like {@link #takeOutcomes}. */
    public List<Broadcasts> takeBroadcasts() {
        List<Broadcasts> taken = broadcasts;
        broadcastOutcomes = 0;
        broadcasts = List.of();
        if (taken.size() > 1) {
            taken.sort(Comparator.comparing(Broadcasts::clientId));
        }
        return taken;
    }

    /**
     * Sets the state of the event log, before and after each batch.
     *
     * @param backlogSinceMillis the time of the oldest waiting event, or {@link Message#NEVER} if only a few wait
     */
    public void update(long batchMillis, long backlogSinceMillis, boolean isOverLimit) {
        nowMillis = batchMillis;
        backlogged = backlogSinceMillis != Message.NEVER;
        lagMillis = backlogged ? (int) Math.min(FULL_MILLIS, batchMillis - backlogSinceMillis) : 0;
        overLimit = isOverLimit;
    }

    public int lagMillis() {
        return lagMillis;
    }

    /** Returns whether drops from disk, for which no client waits, must be postponed. */
    public boolean isBacklogged() {
        return backlogged;
    }

    /** Returns whether a message must not be dispatched now. */
    public boolean delays(Message message) {
        return lagMillis >= STALLED_MILLIS && message.isTracked();
    }

    /** Returns whether new tracked messages are rejected. */
    public boolean isFull() {
        return overLimit || lagMillis >= FULL_MILLIS;
    }
}
