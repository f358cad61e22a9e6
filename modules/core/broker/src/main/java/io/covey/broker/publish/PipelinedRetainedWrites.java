package io.covey.broker.publish;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Stores a publisher's retained messages while earlier packets are still queued, so that one that sends many does
 * not pay one round trip for each. They are still fanned out in order. Exists only while packets are queued.
 *
 * <p>A message is not stored until all earlier ones on its topic have been fanned out, or a new subscriber would
 * receive the later one first [message ordering]. None is stored while a SUBSCRIBE or UNSUBSCRIBE is queued, or the
 * client would receive it as an existing retained message [per-client ordering]. Confined to the shard's event loop.
 */
final class PipelinedRetainedWrites {
    /** The latest queued message of each topic. Earlier ones link to it through {@link Publication#nextOfTopic}. */
    private final Map<String, Publication> newest = new HashMap<>();

    /** Retained messages that are not blocked by an earlier message on their topic. */
    private final ArrayDeque<Publication> free = new ArrayDeque<>();

    /** The number of queued SUBSCRIBEs and UNSUBSCRIBEs. */
    private int requests;

    /** @param waiting the packets that are already queued, in order */
    PipelinedRetainedWrites(Iterable<QueuedPacket> waiting) {
        waiting.forEach(this::added);
    }

    /** Records a packet that was added to the queue. */
    void added(QueuedPacket turn) {
        if (!(turn instanceof Publication publication)) {
            requests++;
            return;
        }
        Publication earlier = newest.put(publication.message.topic(), publication);
        if (earlier == null) {
            release(publication);
        } else {
            earlier.nextOfTopic = publication;
        }
    }

    /** Records that the first queued packet has been dispatched. */
    void removed(QueuedPacket first) {
        if (!(first instanceof Publication publication)) {
            requests--;
            return;
        }
        Publication next = publication.nextOfTopic;
        if (next == null) {
            newest.remove(publication.message.topic());
        } else {
            publication.nextOfTopic = null;
            release(next);
        }
    }

    private void release(Publication publication) {
        if (publication.stage == Publication.Stage.UNRETAINED) {
            free.add(publication);
        }
    }

    /** Stores the messages that are no longer blocked. */
    void start(PublishPath path) {
        Publication publication = free.peek();
        while (publication != null && requests == 0 && !publication.suspended && publication.mayRetain()) {
            free.remove();
            path.retain(publication);
            publication = free.peek();
        }
    }
}
