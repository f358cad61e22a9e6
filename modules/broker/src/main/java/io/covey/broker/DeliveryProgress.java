package io.covey.broker;

import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/** Watches what one connection is sent: how late messages leave, and whether the session is stuck. Owned by the shard's loop. */
final class DeliveryProgress {
    private final Shard shard;
    private long openedAtMillis;
    private long sentAtMillis;
    private @Nullable StuckSessionDetector stuck;

    DeliveryProgress(Shard shard) {
        this.shard = shard;
    }

    /** CONNACK leaves. */
    void opened(long nowMillis) {
        openedAtMillis = nowMillis;
        sentAtMillis = nowMillis;
    }

    /** A PUBLISH was sent. */
    void sent(Delivery delivery, boolean dup) {
        Message message = delivery.message();
        long nowMillis = shard.lastMillis();
        long publishedAtMillis = message.publishedAtMillis();
        // A message from the time before the connection, or a retained one, is old without being late.
        if (!dup && !delivery.retain() && publishedAtMillis >= openedAtMillis && !SystemTopics.isOne(message.topic())) {
            shard.events.publishDelivered(Math.max(0, nowMillis - publishedAtMillis));
        }
        if (delivery.qos() != QoS.AT_MOST_ONCE) {
            sentAtMillis = nowMillis;
            moved();
        }
    }

    /** The bucket holds messages for the session that have not arrived here. */
    void behind(boolean hasRoom, long nowMillis) {
        if (stuck == null) {
            stuck = new StuckSessionDetector(shard.settings.upkeep().stuckMillis(), shard.events, shard::countStuck);
        }
        stuck.behind(hasRoom, nowMillis);
    }

    /** A fetch has brought messages, the oldest of which was published at this time. */
    void fetched(boolean hasRoom, long firstPublishedAtMillis, long nowMillis) {
        if (stuck != null) {
            stuck.fetched(hasRoom, Math.max(sentAtMillis, firstPublishedAtMillis), nowMillis);
        }
    }

    /** The session is not stuck: a message of its queue was sent, or the connection is over. */
    void moved() {
        if (stuck != null) {
            stuck.moved();
        }
    }

    /** Cluster time at which the last message of QoS 1 or 2 was sent, or CONNACK. */
    long sentAtMillis() {
        return sentAtMillis;
    }

    LiveConnection.Stuck stuck() {
        StuckSessionDetector watch = stuck;
        return watch == null
                ? LiveConnection.Stuck.NEVER
                : new LiveConnection.Stuck(watch.isStuck(), watch.times(), watch.foundAtMillis());
    }
}
