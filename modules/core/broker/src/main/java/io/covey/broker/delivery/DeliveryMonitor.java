package io.covey.broker.delivery;

import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.BrokerEvents;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;

/** Reports the delivery latency and the number of stuck sessions of a shard. Confined to the shard's event loop. */
public final class DeliveryMonitor {

    private final ShardClock clock;
    private final BrokerEvents events;
    private final int stuckMillis;
    private int stuck;

    public DeliveryMonitor(ShardClock clock, BrokerEvents events, int stuckMillis) {
        this.clock = clock;
        this.events = events;
        this.stuckMillis = stuckMillis;
    }

    /** Reports the latency of a PUBLISH to a connection that opened at the given time. Returns the current time. */
    long sent(Delivery delivery, boolean dup, long openedAtMillis) {
        Message message = delivery.message();
        long nowMillis = clock.lastMillis();
        long publishedAtMillis = message.publishedAtMillis();
        // The age of a retained message, or of one from before the connection, is not delivery latency.
        if (!dup && !delivery.retain() && publishedAtMillis >= openedAtMillis && !SystemTopics.isOne(message.topic())) {
            events.publishDelivered(Math.max(0, nowMillis - publishedAtMillis));
        }
        return nowMillis;
    }

    /** Creates a connection's detector, which counts towards this shard's stuck sessions. */
    StuckSessionDetector newDetector() {
        return new StuckSessionDetector(stuckMillis, events, this::countStuck);
    }

    /** Adds 1 or -1 to the number of stuck sessions. */
    private void countStuck(int by) {
        stuck += by;
        events.stuckSessions(stuck);
    }
}
