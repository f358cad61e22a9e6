package io.covey.broker.publish;

import io.covey.broker.registry.SessionHandle;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a connection's messages on a topic in order when their QoS changes [message ordering]. A persistent session
 * gets QoS 1 and 2 through its bucket and QoS 0 directly, so a message waits for its predecessor on the other path.
 * A publisher that uses one QoS never waits. Confined to the shard's event loop.
 */
final class MixedQosOrder {
    private final FanOut fanOut;
    private final SessionHandle session;

    /** The last of the linked QoS 1 and 2 publications that buckets have yet to confirm. */
    private @Nullable Publication newest;

    /** The publication that the first queued one waits for. */
    private @Nullable Publication awaited;

    /** A bit for the hash of each topic whose QoS 0 messages other shards may not have yet. */
    private long channelledTopics;

    private boolean awaitsChannels;
    private int unconfirmedRetained;

    /** Whether hints of confirmed publications may be waiting for the end of the loop iteration. */
    private boolean hinted;

    MixedQosOrder(FanOut fanOut, SessionHandle session) {
        this.fanOut = fanOut;
        this.session = session;
    }

    /** Returns whether the first queued message has to wait. The session is settled when it may continue. */
    boolean blocks(Message message) {
        if (awaited != null || awaitsChannels) {
            return true;
        }
        return message.qos() == QoS.AT_MOST_ONCE ? awaitBuckets(message.topic()) : awaitChannels(message.topic());
    }

    private boolean awaitBuckets(String topic) {
        for (Publication each = newest; each != null; each = each.olderUnconfirmed) {
            String other = each.message.topic();
            if (other.hashCode() == topic.hashCode() && other.equals(topic)) {
                awaited = fanOut.hasDirectReceivers(topic) ? each : null;
                return awaited != null;
            }
        }
        if (hinted) {
            hinted = false;
            fanOut.flushHints();
        }
        return false;
    }

    private boolean awaitChannels(String topic) {
        if ((channelledTopics & (1L << topic.hashCode())) != 0
                && fanOut.destinations(topic).numbered().partitions().length > 0) {
            channelledTopics = 0;
            awaitsChannels = true;
            fanOut.afterChannels(() -> {
                awaitsChannels = false;
                session.settle();
            });
        }
        return awaitsChannels;
    }

    /** Returns whether buckets have yet to confirm the live copies of a retained message. */
    boolean hasUnconfirmedRetained() {
        return unconfirmedRetained > 0;
    }

    /** Returns the oldest QoS 1 or 2 publication that buckets have yet to confirm, or null. */
    @Nullable
    Publication oldestUnconfirmed() {
        Publication oldest = newest;
        while (oldest != null && oldest.olderUnconfirmed != null) {
            oldest = oldest.olderUnconfirmed;
        }
        return oldest;
    }

    /** Returns whether a dispatched publication is in flight on a path that a message of another QoS bypasses. */
    static boolean canBeOvertaken(Publication publication) {
        return publication.message.qos() == QoS.AT_MOST_ONCE
                ? publication.channelled
                : publication.stage == Publication.Stage.DISPATCHED;
    }

    /** Records a dispatched publication that {@link #canBeOvertaken}. */
    void dispatched(Publication publication) {
        if (publication.message.qos() == QoS.AT_MOST_ONCE) {
            channelledTopics |= 1L << publication.message.topic().hashCode();
        } else {
            publication.olderUnconfirmed = newest;
            if (newest != null) {
                newest.newerUnconfirmed = publication;
            }
            newest = publication;
            unconfirmedRetained += publication.message.retain() ? 1 : 0;
        }
    }

    /** Records a publication that has finished. */
    void finished(Publication publication) {
        Publication older = publication.olderUnconfirmed;
        Publication newer = publication.newerUnconfirmed;
        if (newer != null) {
            newer.olderUnconfirmed = older;
        } else if (newest == publication) {
            newest = older;
        } else {
            return;
        }
        if (older != null) {
            older.newerUnconfirmed = newer;
        }
        publication.olderUnconfirmed = null;
        publication.newerUnconfirmed = null;
        awaited = awaited == publication ? null : awaited;
        hinted = true;
        unconfirmedRetained -= publication.message.retain() ? 1 : 0;
    }
}
