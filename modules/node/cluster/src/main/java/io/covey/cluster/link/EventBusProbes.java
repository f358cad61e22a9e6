package io.covey.cluster.link;

import com.hazelcast.cluster.Member;
import io.covey.cluster.MemberAttributes;
import io.covey.grid.MemberFence;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries health probes over the connections of the {@link EventBusNodeLink}, also between nodes that are not members
 * of the same cluster. A probe therefore has its sender's address. Thread-safe.
 */
public final class EventBusProbes {
    private static final String NAME = "covey-probe";
    private static final int ENVELOPE_BYTES = 96;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.EventBusProbes");

    private final Vertx vertx;
    private final Context context;
    private final EventBusCluster cluster;
    private final EventBusNodeLink link;
    private final FrameAuthenticator seals;
    private final Endpoint self;

    private record Endpoint(String nodeId, String hostAndPort) {
        static Endpoint of(Member member) {
            return new Endpoint(
                    member.getAttribute(MemberAttributes.NODE_ID), member.getAttribute(MemberAttributes.EVENT_BUS));
        }
    }

    /** @param seals an authenticator that nothing else uses */
    public EventBusProbes(EventBusNodeLink link, EventBusCluster cluster, FrameAuthenticator seals, Member self) {
        this.context = link.context();
        this.vertx = context.owner();
        this.link = link;
        this.cluster = cluster;
        this.seals = seals;
        this.self = Endpoint.of(self);
    }

    public void listen(MemberFence.ProbeReceiver receiver) {
        onLoop(() -> vertx.eventBus()
                .consumer(EventBusCluster.address(NAME, self.nodeId), message -> receive(message, receiver)));
    }

    /** Returns false if the link to this member uses a {@link FrameTunnel}. */
    public boolean reaches(Member member) {
        return !link.tunnel().isNeededFor(member);
    }

    /** Returns the size of the frames that the link has exchanged with a member's current incarnation. */
    public long transferredBytes(Member member) {
        return link.transferredBytes(Endpoint.of(member).nodeId);
    }

    public void send(Member target, byte[] probe) {
        send(Endpoint.of(target), probe);
    }

    private void send(Endpoint target, byte[] probe) {
        byte[] envelope = new ByteWriter(ENVELOPE_BYTES)
                .string(self.nodeId)
                .string(self.hostAndPort)
                .toByteArray();
        Buffer frame = Buffer.buffer(envelope).appendBytes(probe);
        onLoop(() -> {
            cluster.addProbed(target.nodeId, target.hostAndPort);
            DeliveryOptions options =
                    seals.isEnabled() ? seals.sealed(NAME + target.nodeId, frame.getBytes()) : new DeliveryOptions();
            try {
                vertx.eventBus().send(EventBusCluster.address(NAME, target.nodeId), frame, options);
            } catch (RuntimeException connectionCloses) {
                LOG.debug("cannot send a probe; address={}", target.hostAndPort, connectionCloses);
            }
        });
    }

    private void receive(Message<Object> message, MemberFence.ProbeReceiver receiver) {
        try {
            byte[] frame = ((Buffer) message.body()).getBytes();
            if (seals.numberIn(message.headers(), NAME + self.nodeId, ByteBuffer.wrap(frame))
                    == FrameAuthenticator.BROKEN) {
                link.dropUnreadable("a probe that is not authenticated with cluster.secret");
                return;
            }
            ByteReader in = new ByteReader(frame);
            Endpoint sender = new Endpoint(in.string(), in.string());
            receiver.receive(
                    Arrays.copyOfRange(frame, frame.length - in.remaining(), frame.length),
                    response -> send(sender, response));
        } catch (RuntimeException malformed) {
            link.dropUnreadable("a malformed probe");
        }
    }

    private void onLoop(Runnable task) {
        try {
            context.runOnContext(turn -> task.run());
        } catch (RejectedExecutionException closed) {
            LOG.debug("probe skipped: the event bus has closed");
        }
    }
}
