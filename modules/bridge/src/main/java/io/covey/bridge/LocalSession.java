package io.covey.bridge;

import io.covey.broker.ClientConnection;
import io.covey.broker.ClientInput;
import io.covey.bucket.QueueLimits;
import io.covey.bucket.Result;
import io.covey.control.EventLoop;
import io.covey.protocol.ConnAck;
import io.covey.protocol.Connect;
import io.covey.protocol.ControlPacket;
import io.covey.protocol.Delivery;
import io.covey.protocol.Disconnect;
import io.covey.protocol.PingReq;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.PubRel;
import io.covey.protocol.SubAck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bridge as a client of its own cluster, without a socket. Its session is a durable one like any other: its queue holds what the remote broker has not
 * acknowledged, and a node that opens it ends the bridge on the node that had it before [one owner]. Owned by the event loop.
 */
final class LocalSession implements ClientConnection {
    /** The listener of all bridges, in metrics and in the list of clients. */
    static final String LISTENER = "bridge";

    private static final long NEVER_EXPIRES_SECONDS = 0xFFFF_FFFFL;
    private static final int RECEIVE_MAXIMUM_DEFAULT = 65_535;

    private final EventLoop loop;
    private final QueueLimits queue;
    private final Owner owner;
    private final List<PubRel> releases = new ArrayList<>();
    private @Nullable ClientInput input;
    private @Nullable OutgoingRelay outgoing;
    private @Nullable IncomingRelay incoming;
    private String why = "this cluster has closed the session's connection";
    private int receiveMaximum = RECEIVE_MAXIMUM_DEFAULT;
    private int keepAliveSeconds;
    private long pingedMillis;
    private List<Result.Receipt> unreleased = List.of();
    private boolean present;
    private boolean ready;
    private boolean over;

    /** What the session tells the bridge that has opened it. */
    interface Owner {
        void opened(LocalSession session, ConnAck answer);

        void subscribed(LocalSession session, SubAck answer);

        /** This cluster has ended the connection, or refused it. */
        void ended(LocalSession session, String why);
    }

    /** @param queue limits of what waits for the remote broker */
    LocalSession(EventLoop loop, QueueLimits queue, Owner owner) {
        this.loop = loop;
        this.queue = queue;
        this.owner = owner;
    }

    /**
     * Opens the session. Until {@link #copy} the cluster sends no messages to it.
     *
     * @param cluster accepts the connection
     * @param receiveMaximum how many messages may be on their way to the remote broker
     */
    void open(Function<ClientConnection, ClientInput> cluster, Credentials credentials, int receiveMaximum) {
        ClientInput connected = cluster.apply(this);
        input = connected;
        connected.writable(false);
        Properties properties = Properties.builder()
                .add(Property.SESSION_EXPIRY_INTERVAL, NEVER_EXPIRES_SECONDS)
                .add(Property.RECEIVE_MAXIMUM, receiveMaximum)
                .build();
        connected.packet(new Connect(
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

    /** Copies messages in both directions from now on. */
    void copy(OutgoingRelay to, IncomingRelay from) {
        outgoing = to;
        incoming = from;
        releases.forEach(to::release);
        releases.clear();
        if (input != null && !over) {
            input.writable(true);
        }
    }

    /** Sends a packet to this cluster. Must not be called while this cluster sends one. */
    void packet(ControlPacket packet) {
        if (input != null && !over) {
            input.packet(packet);
        }
    }

    /** How many publishes this cluster takes before it has acknowledged the first. */
    int receiveMaximum() {
        return receiveMaximum;
    }

    /** Returns the incoming QoS 2 messages that waited for PUBREL when the session was opened. */
    List<Result.Receipt> unreleased() {
        return unreleased;
    }

    /** Returns whether the session existed before this connection. */
    boolean wasPresent() {
        return present;
    }

    /** Notes that the session has been subscribed; returns false if that was noted before. */
    boolean markReady() {
        boolean first = !ready;
        ready = true;
        return first;
    }

    /** Sends PINGREQ if this cluster demands a Keep Alive; to be called regularly. */
    void keepAlive(long nowMillis) {
        if (keepAliveSeconds > 0 && nowMillis - pingedMillis >= keepAliveSeconds * 500L) {
            pingedMillis = nowMillis;
            packet(new PingReq());
        }
    }

    /** Leaves the session, which stays. Must not be called while this cluster sends a packet. */
    void leave() {
        if (input != null && !over) {
            over = true;
            input.lost();
        }
    }

    @Override
    public void send(ControlPacket packet) {
        switch (packet.type()) {
            case CONNACK -> greeted((ConnAck) packet);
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
                    incoming.answered(packet);
                }
            }
            case DISCONNECT ->
                why = "this cluster has ended the session's connection: " + ((Disconnect) packet).reason();
            default -> {} // PINGRESP, UNSUBACK: nothing waits for them
        }
    }

    private void greeted(ConnAck answer) {
        if (answer.reason().isError()) {
            why = "this cluster has refused the session: " + answer.reason();
            return; // it closes the connection next
        }
        receiveMaximum = (int) answer.properties().number(Property.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM_DEFAULT);
        present = answer.sessionPresent();
        keepAliveSeconds = (int) answer.properties().number(Property.SERVER_KEEP_ALIVE, 0);
        loop.submit(() -> owner.opened(this, answer));
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        if (outgoing == null) {
            throw new IllegalStateException("a message for a bridge that is not connected");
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
    public void close() {
        loop.submit(() -> {
            if (!over) {
                leave();
                owner.ended(this, why);
            }
        });
    }

    @Override
    public void resumed(List<Result.Receipt> received) {
        unreleased = received;
    }

    @Override
    public QueueLimits queueLimits() {
        return queue;
    }

    @Override
    public boolean isOfCluster() {
        return true;
    }

    @Override
    public String remoteAddress() {
        return LISTENER;
    }

    @Override
    public String listener() {
        return LISTENER;
    }
}
