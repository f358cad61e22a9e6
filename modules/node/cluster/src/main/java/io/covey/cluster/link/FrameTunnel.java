package io.covey.cluster.link;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import io.covey.grid.GridMember;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Carries the frames of the node link over Hazelcast's connection while a rolling restart turns encryption on or off.
 * An event bus uses TLS for all its connections or for none, so a node that encrypts and one that does not
 * cannot reach each other's. Lease renewals also use the tunnel while the
 * event bus is congested. Thread-safe.
 */
public final class FrameTunnel {
    /** Member attribute: whether the member's event bus uses the certificates that derive from the cluster secret. */
    public static final String ATTRIBUTE = "covey.event-bus-encrypted";

    private static final String CONTEXT_KEY = FrameTunnel.class.getName();

    private final HazelcastInstance hazelcast;
    private final GridMember grid;
    private final boolean isEncrypted;

    private record Receiver(Consumer<byte[]> frames) {}

    public FrameTunnel(HazelcastInstance hazelcast) {
        this.hazelcast = hazelcast;
        this.grid = GridMember.of(hazelcast);
        this.isEncrypted = isEncrypted(hazelcast.getCluster().getLocalMember());
    }

    private static boolean isEncrypted(Member member) {
        return Boolean.parseBoolean(member.getAttribute(ATTRIBUTE));
    }

    /** Passes all frames that arrive from now on to the receiver, on one of Hazelcast's threads. */
    void listen(Consumer<byte[]> receiver) {
        hazelcast.getUserContext().put(CONTEXT_KEY, new Receiver(receiver));
    }

    /** Passes a frame to the member's receiver. Returns false if it has none yet. */
    static boolean deliver(HazelcastInstance member, byte[] frame) {
        if (frame.length >= Long.BYTES && member.getUserContext().get(CONTEXT_KEY) instanceof Receiver receiver) {
            receiver.frames.accept(frame);
            return true;
        }
        return false;
    }

    /** Returns the member with this Vert.x node id, or null if it has left or this member has shut down. */
    @Nullable
    Member member(String nodeId) {
        return EventBusCluster.member(hazelcast, nodeId);
    }

    /** Returns whether frames for this member must use the tunnel. */
    boolean isNeededFor(Member member) {
        return isEncrypted(member) != isEncrypted;
    }

    /** Sends a frame, without retries. The result is whether it was delivered. */
    CompletableFuture<Boolean> send(Address member, byte[] frame) {
        return invoke(member, new FrameOperation(frame, false));
    }

    /** Like {@link #send}, but the frame overtakes the batches that are queued on the connection. */
    CompletableFuture<Boolean> sendUrgently(Address member, byte[] frame) {
        return invoke(member, new FrameOperation(frame, true));
    }

    private CompletableFuture<Boolean> invoke(Address member, FrameOperation operation) {
        return grid.invokeOnce(member, operation)
                .handle((response, failure) -> failure == null && Boolean.TRUE.equals(grid.toObject(response)));
    }
}
