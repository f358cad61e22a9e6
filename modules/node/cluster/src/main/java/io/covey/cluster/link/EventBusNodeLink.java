package io.covey.cluster.link;

import com.hazelcast.cluster.Member;
import io.covey.broker.link.NodeMessageCodec;
import io.covey.cluster.membership.HazelcastMembership;
import io.covey.cluster.replication.PartitionHost;
import io.covey.control.NodeLink;
import io.covey.control.NodeMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.SplicedBytes;
import io.covey.routing.ShardAddress;
import io.covey.storage.format.PayloadPool;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.DeliveryOptions;
import io.vertx.core.eventbus.Message;
import io.vertx.core.eventbus.MessageConsumer;
import io.vertx.core.eventbus.MessageProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends messages between nodes over the clustered Vert.x event bus. Each node listens on its own address. The link's
 * event loop batches the messages for one node into a frame. Messages are dropped and counted if the buffer is full or
 * the target node has left [persist before delivery].
 */
public final class EventBusNodeLink implements NodeLink {

    private static final String NAME = "covey";

    /** The heartbeat interval: each node is sent a frame this often, even without messages. */
    private static final long HELLO_MILLIS = 3_000;

    /** A warning is logged after this long without a frame from a member. */
    private static final long SILENCE_MILLIS = 10_000;

    /** A link makes progress if it has written a frame within this time. */
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int REASON_CHARS_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.cluster.EventBusNodeLink");

    private final Vertx vertx;
    private final Context context;
    private final HazelcastMembership membership;
    private final PartitionHost host;
    private final FrameAuthenticator seals;
    private final FrameTunnel tunnel;
    private final BiConsumer<ShardAddress, NodeMessage> receiver;
    private final ConcurrentHashMap<Long, Peer> peers = new ConcurrentHashMap<>();
    private final LongAdder dropped = new LongAdder();
    private long droppedReported;
    private @Nullable String unreadable;

    /**
     * @param seals authenticates frames with the cluster secret
     * @param receiver receives messages for this incarnation: on the link's event loop, or on the sender's thread if
     *     they are local
     */
    public EventBusNodeLink(
            Vertx vertx,
            HazelcastMembership membership,
            PartitionHost host,
            FrameAuthenticator seals,
            FrameTunnel tunnel,
            BiConsumer<ShardAddress, NodeMessage> receiver) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.membership = membership;
        this.host = host;
        this.seals = seals;
        this.tunnel = tunnel;
        this.receiver = receiver;
    }

    /** Starts listening. {@code ready} runs on the link's event loop. */
    public void start(String nodeId, Consumer<@Nullable Throwable> ready) {
        context.runOnContext(begin -> {
            // Frames are bytes, so no class has to be deserialized by name.
            MessageConsumer<Object> consumer = vertx.eventBus()
                    .registerCodec(new LargeFrameCodec())
                    .serializableChecker(className -> false)
                    .clusterSerializableChecker(className -> false)
                    .consumer(EventBusCluster.address(NAME, nodeId), message -> receive(nodeId, message));
            tunnel.listen(
                    frame -> context.runOnContext(turn -> read(ByteBuffer.wrap(frame), FrameAuthenticator.UNSEALED)));
            consumer.completion().onComplete(done -> ready.accept(done.cause()));
            vertx.setPeriodic(HELLO_MILLIS, timer -> checkPeers());
        });
    }

    @Override
    public void send(ShardAddress target, NodeMessage message) {
        if (target.node() == host.incarnation()) {
            receiver.accept(target, message);
            return;
        }
        Peer peer = peer(target.node());
        if (peer == null) {
            dropped.increment();
        } else {
            peer.add(target, message);
        }
    }

    /** Returns the number of messages dropped since startup. */
    public long dropped() {
        return dropped.sum();
    }

    Context context() {
        return context;
    }

    FrameTunnel tunnel() {
        return tunnel;
    }

    long transferredBytes(String nodeId) {
        return peers.values().stream()
                .filter(peer -> peer.nodeId.equals(nodeId))
                .mapToLong(peer -> peer.transferredBytes.sum())
                .sum();
    }

    /** Counts a dropped message, and keeps the reason for the next warning. Runs on the link's event loop. */
    void dropUnreadable(String reason) {
        unreadable = reason;
        dropped.increment();
    }

    private @Nullable Peer peer(long node) {
        Peer known = peers.get(node);
        if (known != null) {
            return known;
        }
        String nodeId = membership.nodeIdOf(node);
        return nodeId == null ? null : peers.computeIfAbsent(node, added -> new Peer(node, nodeId));
    }

    /** Authenticates and reads a frame from the event bus. */
    private void receive(String nodeId, Message<Object> received) {
        ByteBuffer frame = frame(received);
        if (frame == null) {
            dropped.increment();
            return;
        }
        long number =
                seals.isEnabled() ? seals.numberIn(received.headers(), nodeId, frame) : FrameAuthenticator.UNSEALED;
        if (number == FrameAuthenticator.BROKEN) {
            dropUnreadable("a frame that is not authenticated with cluster.secret");
            return;
        }
        read(frame, number);
    }

    /** Reads an authenticated frame: the sender's incarnation and its messages. */
    private void read(ByteBuffer frame, long number) {
        ByteReader in = new ByteReader(frame.array(), frame.arrayOffset() + frame.position(), frame.remaining())
                .with(PayloadPool.payloadReader());
        Peer peer = peer(in.i64());
        if (peer != null && !peer.isNew(number)) {
            dropped.increment();
            return;
        }
        if (peer != null) {
            peer.heardNanos = System.nanoTime();
            peer.transferredBytes.add(frame.remaining());
        }
        try {
            NodeMessageCodec.read(in, (target, message) -> {
                if (target.node() == host.incarnation()) {
                    receiver.accept(target, message);
                }
            });
        } catch (IllegalArgumentException | IndexOutOfBoundsException foreign) {
            dropUnreadable(foreign.toString());
        }
    }

    /** Returns the bytes of a frame, or null after noting for the log why the message is none. */
    private @Nullable ByteBuffer frame(Message<Object> received) {
        try {
            Object body = received.body() instanceof Buffer small ? ByteBuffer.wrap(small.getBytes()) : received.body();
            if (body instanceof ByteBuffer frame && frame.remaining() >= Long.BYTES) {
                return frame;
            }
            unreadable = "a message that is not a frame";
        } catch (RuntimeException rejected) {
            String reason = String.valueOf(rejected.getMessage()); // has the class name, which is untrusted
            unreadable = "a body that cannot be deserialized: "
                    + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
                            .replaceAll("[^ -~]", "?");
        }
        return null;
    }

    /** Removes departed peers, sends a heartbeat frame to the others, and logs those that are silent. */
    private void checkPeers() {
        Map<Long, String> members = membership.nodeIds();
        peers.keySet().removeIf(node -> !members.containsKey(node));
        for (long node : members.keySet()) {
            Peer peer = node == host.incarnation() ? null : peer(node);
            if (peer != null) {
                peer.greet();
                peer.reportSilence();
            }
        }
        if (unreadable != null) {
            LOG.warn("dropped an unreadable message from another node; reason={}", unreadable);
            unreadable = null;
        }
        long lost = dropped.sum();
        if (lost > droppedReported) {
            LOG.warn("dropped messages between nodes; count={}", lost - droppedReported);
            droppedReported = lost;
        }
    }

    /** A remote incarnation and its outgoing buffer. */
    private final class Peer {
        private final long node;
        private final MessageProducer<Buffer> producer;
        private final MessageProducer<SplicedBytes> largeProducer;
        private final PendingFrame pending;
        private final LongAdder transferredBytes = new LongAdder();
        private boolean flushComes;
        private volatile long writtenNanos = System.nanoTime();

        private volatile long heardNanos = System.nanoTime();
        private boolean silent;
        private final String nodeId;

        /** The highest frame number received from this node. Confined to the link's event loop. */
        private long newest;

        /** The node's member, once it has been found. Only the event loop writes this and the next two fields. */
        private volatile @Nullable Member member;

        /** The tunnel has one frame in flight, because Hazelcast would not keep several in order. */
        private boolean isTunnelBusy;

        private boolean isFlushDeferred;

        Peer(long node, String nodeId) {
            this.node = node;
            this.nodeId = nodeId;
            this.pending = new PendingFrame(node, host::incarnation);
            this.producer = vertx.eventBus().sender(EventBusCluster.address(NAME, nodeId));
            this.largeProducer = vertx.eventBus()
                    .sender(
                            EventBusCluster.address(NAME, nodeId),
                            new DeliveryOptions().setCodecName(LargeFrameCodec.NAME));
        }

        synchronized void add(ShardAddress target, NodeMessage message) {
            Member known = member;
            if (PendingFrame.renewsLease(message) && known != null && isSlow()) {
                overtake(known, target, message);
            } else if (pending.add(target.shard(), message)) {
                flushSoon();
            } else {
                dropped.increment();
            }
        }

        /** A link that writes nothing is broken, not slow. Its node cannot serve, and must lose its lease. */
        private boolean isSlow() {
            return pending.isCongested() && System.nanoTime() - writtenNanos < PROGRESS_NANOS;
        }

        /** Sends a lease message ahead of the queued data. The lease protocol tolerates reordering and loss. */
        private void overtake(Member known, ShardAddress target, NodeMessage message) {
            PendingFrame single = new PendingFrame(node, host::incarnation);
            single.add(target.shard(), message);
            var unused = tunnel.sendUrgently(
                            known.getAddress(), single.take().bytes().getBytes())
                    .thenAccept(delivered -> dropped.add(delivered ? 0 : 1));
        }

        synchronized void greet() {
            flushSoon();
        }

        private void flushSoon() {
            if (!flushComes) {
                flushComes = true;
                context.runOnContext(turn -> flush());
            }
        }

        private void flush() {
            if (member == null) {
                member = tunnel.member(nodeId);
            }
            Member known = member;
            if (known == null || !tunnel.isNeededFor(known)) {
                sendOnEventBus();
            } else if (isTunnelBusy) {
                isFlushDeferred = true;
            } else {
                sendInTunnel(known);
            }
        }

        private void sendInTunnel(Member target) {
            PendingFrame.Frame taken = take();
            byte[] frame = taken.bytes().getBytes();
            isTunnelBusy = true;
            Future.fromCompletionStage(tunnel.send(target.getAddress(), frame), context)
                    .onComplete(delivered -> {
                        if (!Boolean.TRUE.equals(delivered.result())) {
                            dropped.increment();
                        }
                        written(frame.length, taken.payloadBytes());
                        isTunnelBusy = false;
                        if (isFlushDeferred) {
                            isFlushDeferred = false;
                            flush();
                        }
                    });
        }

        private void sendOnEventBus() {
            PendingFrame.Frame taken = take();
            long payloadBytes = taken.payloadBytes();
            int length = taken.length();
            try {
                write(taken).onComplete(done -> {
                    if (done.succeeded()) {
                        transferredBytes.add(length);
                        writtenNanos = System.nanoTime();
                    }
                    written(length, payloadBytes);
                });
            } catch (RuntimeException connectionEnds) {
                // Vert.x throws if the connection is closing, and never completes the write.
                dropped.increment();
                written(length, payloadBytes);
            }
        }

        private Future<Void> write(PendingFrame.Frame frame) {
            if (frame instanceof PendingFrame.LargeFrame large) {
                if (seals.isEnabled()) {
                    List<ByteBuffer> parts = new ArrayList<>();
                    large.content()
                            .writeTo((bytes, offset, length) -> parts.add(ByteBuffer.wrap(bytes, offset, length)));
                    DeliveryOptions sealed = seals.sealed(nodeId, parts);
                    largeProducer.deliveryOptions(sealed.setCodecName(LargeFrameCodec.NAME));
                }
                return largeProducer.write(large.content());
            }
            Buffer bytes = frame.bytes();
            if (seals.isEnabled()) {
                producer.deliveryOptions(seals.sealed(nodeId, bytes.getBytes()));
            }
            return producer.write(bytes);
        }

        private synchronized PendingFrame.Frame take() {
            flushComes = false;
            return pending.take();
        }

        private synchronized void written(int length, long payloadBytes) {
            pending.written(length, payloadBytes);
        }

        /** Replay protection: returns false for a frame number that was already received. */
        boolean isNew(long number) {
            if (number != FrameAuthenticator.UNSEALED && number <= newest) {
                return false;
            }
            newest = Math.max(newest, number);
            return true;
        }

        void reportSilence() {
            long silentMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - heardNanos);
            if (silentMillis > SILENCE_MILLIS != silent) {
                silent = !silent;
                if (silent) {
                    LOG.warn(
                            "no event bus traffic from a node; node={} silentMillis={}",
                            membership.nameOf(node),
                            silentMillis);
                } else {
                    LOG.info("event bus traffic from a node resumed; node={}", membership.nameOf(node));
                }
            }
        }
    }
}
