package io.covey.bridge.relay;

import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.settings.Credentials;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.InProcessClient;
import io.covey.broker.spi.MessageSource;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueLimits;
import io.covey.control.EventLoop;
import io.covey.protocol.Delivery;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PubRel;
import io.covey.protocol.packet.SubAck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The bridge's in-process client connection to its own cluster. It uses an ordinary persistent session, whose queue
 * holds the messages that the remote broker has not acknowledged. Opening the session takes the bridge over from the
 * node that ran it before [single session owner]. Owned by the event loop.
 */
public final class LocalSession extends InProcessClient {
    /** The listener name of all bridges, in metrics and in the client list. */
    static final String LISTENER = "bridge";

    private static final long NEVER_EXPIRES_SECONDS = 0xFFFF_FFFFL;

    private final QueueLimits queue;
    private final Listener owner;
    private final List<PubRel> releases = new ArrayList<>();
    private @Nullable OutgoingRelay outgoing;
    private @Nullable IncomingRelay incoming;
    private String reason = "this cluster closed the bridge's local connection";
    private int receiveMaximum = RECEIVE_MAXIMUM_DEFAULT;
    private int keepAliveSeconds;
    private long pingedMillis;
    private List<Result.PendingPubrel> unreleased = List.of();
    private boolean present;
    private boolean ready;

    /** Callbacks to the bridge that opened the session. */
    public interface Listener {
        void opened(LocalSession session, ConnAck answer);

        void subscribed(LocalSession session, SubAck answer);

        /** Called when this cluster has closed or refused the connection. */
        void ended(LocalSession session, String reason);
    }

    /** @param queue the limits of the queue for the remote broker */
    public LocalSession(EventLoop loop, QueueLimits queue, Listener owner) {
        super(loop, LISTENER);
        this.queue = queue;
        this.owner = owner;
    }

    /**
     * Opens the session. The cluster delivers no messages to it until {@link #startForwarding} is called.
     *
     * @param cluster accepts the connection
     * @param receiveMaximum the maximum number of messages in flight to the remote broker
     */
    public void open(Function<ClientConnection, ClientInput> cluster, Credentials credentials, int receiveMaximum) {
        Properties properties = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, NEVER_EXPIRES_SECONDS)
                .add(Property.RECEIVE_MAXIMUM, receiveMaximum)
                .build();
        connect(
                cluster,
                new Connect(
                        ProtocolVersion.V5,
                        false,
                        false,
                        0,
                        properties,
                        credentials.clientId(),
                        null,
                        credentials.userName(),
                        credentials.password()));
    }

    /** Starts forwarding messages in both directions. */
    void startForwarding(OutgoingRelay to, IncomingRelay from) {
        outgoing = to;
        incoming = from;
        releases.forEach(to::release);
        releases.clear();
        becameWritable();
    }

    /** Returns this cluster's Receive Maximum. */
    public int receiveMaximum() {
        return receiveMaximum;
    }

    /** Returns the incoming QoS 2 messages that waited for PUBREL when the session was opened. */
    List<Result.PendingPubrel> unreleased() {
        return unreleased;
    }

    /** Returns whether the session existed before this connection. */
    public boolean wasPresent() {
        return present;
    }

    /** Notes that the session has been subscribed; returns false if that was noted before. */
    public boolean markReady() {
        boolean first = !ready;
        ready = true;
        return first;
    }

    /** Sends PINGREQ if this cluster demands a Keep Alive; to be called regularly. */
    public void keepAlive(long nowMillis) {
        if (keepAliveSeconds > 0 && nowMillis - pingedMillis >= keepAliveSeconds * 500L) {
            pingedMillis = nowMillis;
            packet(new PingReq());
        }
    }

    /** Disconnects and keeps the session. Must not be called while this cluster sends a packet. */
    public void disconnect() {
        drop();
    }

    @Override
    public void send(ControlPacket packet) {
        switch (packet.type()) {
            case CONNACK -> onConnAck((ConnAck) packet);
            case SUBACK -> loop.submit(() -> owner.subscribed(this, (SubAck) packet));
            case PUBREL -> {
                if (outgoing == null) {
                    releases.add((PubRel) packet);
                } else {
                    outgoing.release((PubRel) packet);
                }
            }
            case PUBACK, PUBREC, PUBCOMP -> {
                if (incoming != null) {
                    incoming.onLocalAck(packet);
                }
            }
            case DISCONNECT ->
                reason = "this cluster disconnected the bridge: " + BridgeLog.code(((Disconnect) packet).reason());
            default -> {} // PINGRESP, UNSUBACK: nothing waits for them
        }
    }

    private void onConnAck(ConnAck answer) {
        if (answer.reason().isError()) {
            reason = "this cluster refused the bridge's local connection: " + BridgeLog.code(answer.reason());
            return; // the cluster closes the connection next
        }
        receiveMaximum = receiveMaximumOf(answer);
        present = answer.sessionPresent();
        keepAliveSeconds = (int) answer.properties().number(Property.SERVER_KEEP_ALIVE, 0);
        loop.submit(() -> owner.opened(this, answer));
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        if (outgoing == null) {
            throw new IllegalStateException("cannot deliver a message to a bridge that is not connected");
        }
        outgoing.publish(delivery, packetId, dup);
    }

    @Override
    public void reading(boolean on) {
        if (incoming != null) {
            incoming.reading(on);
        }
    }

    @Override
    public boolean isWritable() {
        return outgoing != null;
    }

    @Override
    protected void closedByBroker() {
        owner.ended(this, reason);
    }

    @Override
    public void resumed(List<Result.PendingPubrel> received) {
        unreleased = received;
    }

    @Override
    public QueueLimits queueLimits() {
        return queue;
    }

    @Override
    public boolean isInternal() {
        return true;
    }

    @Override
    public MessageSource source() {
        return MessageSource.BRIDGE;
    }
}
