package io.covey.connection.delivery;

import io.covey.bucket.model.QueueEntry;
import io.covey.connection.spi.ConnectionEffects;
import io.covey.protocol.Delivery;
import java.util.List;

/** Restores the order of a persistent session's queue, whose messages arrive as hints from the publishers' shards. */
public final class DeliverySequencer extends Resequencer<QueueEntry> {
    /** Keeps the buffer small, because a node has many connections. */
    static final int AHEAD_MAX = 64;

    private final ConnectionEffects effects;
    private final OutboundDeliveries deliveries;

    /** @param nextSequence the first sequence that the bucket has not dispatched yet */
    public DeliverySequencer(ConnectionEffects effects, OutboundDeliveries deliveries, long nextSequence) {
        super(nextSequence, AHEAD_MAX);
        this.effects = effects;
        this.deliveries = deliveries;
        deliveries.follow(this);
    }

    /** Fetches the messages up to this sequence, whose hints arrived before the session was open. */
    public void known(long sequence, long nowMillis) {
        if (sequence >= nextSequence()) {
            expect(sequence + 1);
            fetchNow(nowMillis);
        }
    }

    public void hinted(long sequence, Delivery delivery, long nowMillis) {
        if (claim(sequence)) {
            deliveries.next(sequence, delivery, nowMillis);
        } else {
            offer(sequence, new QueueEntry(sequence, delivery, QueueEntry.State.HANDED, false), nowMillis);
        }
        advance(nowMillis);
    }

    /** Handles entries dispatched by the bucket. */
    public void dispatched(List<QueueEntry> entries, long nowMillis) {
        for (int i = 0; i < entries.size(); i++) {
            offer(entries.get(i).sequence(), entries.get(i), nowMillis);
        }
        responded(nowMillis);
    }

    @Override
    protected void deliver(long sequence, QueueEntry entry, long nowMillis) {
        deliveries.next(entry, nowMillis);
    }

    @Override
    protected void fetch(long fromSequence) {
        effects.fetch(fromSequence);
    }

    @Override
    protected void wakeAt(long millis) {
        effects.wakeAt(millis);
    }
}
