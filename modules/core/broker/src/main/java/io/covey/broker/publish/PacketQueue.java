package io.covey.broker.publish;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One publisher's packets that are not dispatched yet, oldest first. Confined to the shard's event loop. */
final class PacketQueue {
    private final ArrayDeque<QueuedPacket> packets = new ArrayDeque<>(0);

    /** Created when a retained message is queued behind other packets, and cleared when the queue is empty. */
    private @Nullable PipelinedRetainedWrites retainedWrites;

    void add(QueuedPacket packet) {
        if (retainedWrites == null
                && packet instanceof Publication publication
                && publication.stage == Publication.Stage.UNRETAINED
                && !packets.isEmpty()) {
            retainedWrites = new PipelinedRetainedWrites(packets);
        }
        packets.add(packet);
        if (retainedWrites != null) {
            retainedWrites.added(packet);
        }
    }

    @Nullable
    QueuedPacket first() {
        return packets.peek();
    }

    void removeFirst() {
        QueuedPacket first = packets.remove();
        if (retainedWrites != null) {
            retainedWrites.removed(first);
            retainedWrites = packets.isEmpty() ? null : retainedWrites;
        }
    }

    /** Starts the stage retain for the publications behind the first one that need not wait for it. */
    void retainAhead(PublishPath path) {
        if (retainedWrites != null) {
            retainedWrites.start(path);
        }
    }

    Stream<Publication> publications() {
        return packets.stream().filter(Publication.class::isInstance).map(Publication.class::cast);
    }

    /** Removes and returns all packets. */
    List<QueuedPacket> clear() {
        List<QueuedPacket> all = List.copyOf(packets);
        packets.clear();
        retainedWrites = null;
        return all;
    }
}
