package io.covey.broker.delivery;

import io.covey.broker.runtime.ShardClock;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.NodeSettings;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import java.util.LinkedHashSet;
import java.util.Set;

/** Reports the delivery latency and the number of stuck sessions of a shard. Confined to the shard's event loop. */
public final class DeliveryMonitor {

    private final ShardClock clock;
    private final BrokerEvents events;
    private final int stuckMillis;
    private final EventLoop loop;
    private final int reportMillisMax;

    /** The detectors of the connections that are waiting. */
    private final Set<StuckSessionDetector> watched = new LinkedHashSet<>();

    private boolean sweeping;
    private int stuck;

    public DeliveryMonitor(EventLoop loop, ShardClock clock, BrokerEvents events, NodeSettings.Maintenance settings) {
        this.loop = loop;
        this.reportMillisMax = Math.max(3 * settings.reconcileMillis(), settings.stuckMillis());
        this.clock = clock;
        this.events = events;
        this.stuckMillis = settings.stuckMillis();
    }

    /** Reports the latency of a PUBLISH to a connection that opened at the given time. */
    void sent(Delivery delivery, long openedAtMillis) {
        long publishedAtMillis = delivery.message().publishedAtMillis();
        // The age of a retained message, or of one from before the connection, is not delivery latency.
        if (!delivery.retain() && publishedAtMillis >= openedAtMillis) {
            events.publishDelivered(Math.max(0, clock.lastMillis() - publishedAtMillis));
        }
    }

    long nowMillis() {
        return clock.lastMillis();
    }

    /** Creates a connection's detector, which counts towards this shard's stuck sessions. */
    StuckSessionDetector newDetector() {
        return new StuckSessionDetector(stuckMillis, events, this);
    }

    void watch(StuckSessionDetector detector) {
        watched.add(detector);
        scheduleSweep();
    }

    void unwatch(StuckSessionDetector detector) {
        watched.remove(detector);
    }

    private void scheduleSweep() {
        if (!sweeping && !watched.isEmpty()) {
            sweeping = true;
            loop.schedule(1_000L * reportMillisMax, this::sweep);
        }
    }

    /** Ends the waits that the buckets no longer report, for example because the message has expired. */
    private void sweep() {
        sweeping = false;
        long overMillis = clock.nowMillis() - reportMillisMax;
        watched.stream()
                .filter(each -> each.reportedAtMillis() < overMillis)
                .toList()
                .forEach(StuckSessionDetector::moved);
        scheduleSweep();
    }

    /** Adds 1 or -1 to the number of stuck sessions. */
    void countStuck(int by) {
        stuck += by;
        events.stuckSessions(stuck);
    }
}
