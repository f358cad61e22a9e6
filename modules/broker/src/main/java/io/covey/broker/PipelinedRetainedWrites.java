package io.covey.broker;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Has buckets store a connection's retained messages while earlier packets still wait for their turn, so that a client which sends many is not held up by
 * a round trip for each. All its messages are spread in their order all the same. It exists only while packets wait.
 *
 * <p>A message is not stored before each earlier one of its topic is spread: somebody who subscribes in between would get the later message
 * first [order is kept]. Nor is any stored while a SUBSCRIBE or UNSUBSCRIBE waits: the client would get it as one that was there
 * before [later takes effect later]. Owned by the shard's loop.
 */
final class PipelinedRetainedWrites {
    private final Consumer<Publication> retain;

    /** Of each topic the newest message that waits; earlier ones lead to it by {@link Publication#nextOfTopic}. */
    private final Map<String, Publication> newest = new HashMap<>();

    /** Retained messages that no earlier one of their topic holds back. */
    private final ArrayDeque<Publication> free = new ArrayDeque<>();

    /** How many SUBSCRIBEs and UNSUBSCRIBEs wait. */
    private int requests;

    /**
     * @param retain stores a message
     * @param waiting the packets that wait already, in their order
     */
    PipelinedRetainedWrites(Consumer<Publication> retain, Iterable<QueuedPacket> waiting) {
        this.retain = retain;
        waiting.forEach(this::added);
    }

    /** A packet joins those that wait. */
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

    /** The first packet that waits is on its way. */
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
        if (publication.message.retain()) {
            free.add(publication);
        }
    }

    /** Has those stored whose time has come. */
    void go() {
        Publication publication = free.peek();
        while (publication != null && requests == 0 && !publication.numbering) {
            free.remove();
            if (publication.refused == null && !publication.retaining && publication.awaitsRetaining()) {
                retain.accept(publication);
            }
            publication = free.peek();
        }
    }
}
