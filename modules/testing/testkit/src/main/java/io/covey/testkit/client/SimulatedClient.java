package io.covey.testkit.client;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.PingResp;
import io.covey.testkit.check.History;
import io.covey.testkit.check.SimulatedSocket;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client that conforms to the MQTT specification. It connects to a random node, reconnects after every disconnect,
 * and resumes incomplete handshakes.
 */
public abstract class SimulatedClient implements SimulatedSocket.ClientEnd {
    /** The Session Expiry Interval of a session that never expires. */
    protected static final long NEVER_EXPIRES = 0xFFFF_FFFFL;

    private static final long CONNACK_LIMIT_MICROS = 4_000_000;
    private static final long RETRY_MICROS = 300_000;
    private static final long PING_MICROS = 300_000;

    /** The nodes that clients connect to. */
    public interface Nodes {
        /** Opens a socket to a node, or returns null if that node is not listening. */
        @Nullable
        SimulatedSocket connect(String clientId, SimulatedSocket.ClientEnd client);

        /** Returns whether all nodes serve clients and all buckets are fully replicated. */
        boolean allServe();

        /** Returns whether a power cut may have lost a change that was made at this time and never confirmed. */
        boolean mayHaveLostChangeAt(long micros);

        /** Adds a client's action to the trace. */
        void traceClient(String clientId, String action);

        /** Returns whether a connection is closed, or a node may consider it closed. */
        boolean mayBeOver(SimulatedSocket socket);

        /** Returns the cluster time at a node, or {@link Long#MAX_VALUE} if it has left. */
        long clusterMillisAt(SimulatedProcess node);
    }

    /** The environment that all clients share. */
    public record Environment(EventQueue events, History history, Nodes nodes) {}

    /**
     * The session options of a CONNECT. Before MQTT 5.0 there is no expiry: a clean session ends with the connection,
     * and any other never expires.
     */
    public record SessionOptions(boolean cleanStart, long expirySeconds, Connect.@Nullable Will will) {
        public static final SessionOptions PERSISTENT = new SessionOptions(false, NEVER_EXPIRES, null);
        public static final SessionOptions TRANSIENT = new SessionOptions(true, 0, null);
    }

    /** A half-open connection: abandoned by the client, but possibly still open for its node. */
    private static final class HalfOpenConnection implements SimulatedSocket.ClientEnd {
        @Override
        public void arrived(SimulatedSocket socket, ControlPacket packet) {}

        @Override
        public void closed(SimulatedSocket socket) {}
    }

    protected final EventQueue events;
    protected final History history;
    protected final String id;
    protected final ProtocolVersion version;
    protected final Nodes nodes;
    private final int receiveMaximum;
    private @Nullable SimulatedSocket socket;
    private @Nullable SimulatedProcess peer;
    private final List<SimulatedSocket> forgotten = new ArrayList<>();
    /** When the client sent each CONNECT that was accepted. */
    private final List<Long> acceptedMicros = new ArrayList<>();

    private boolean connected;
    private boolean stopped;
    private boolean offline;
    private boolean gone;
    /** When the client sent the last packet to which the node responded. */
    private long knownAliveMicros;

    private long connectSentMicros;
    /** When the client sent the outstanding PINGREQ. */
    private long pingSentMicros = History.NEVER;

    protected SimulatedClient(Environment world, String id, boolean needsV5) {
        this(world, id, needsV5 || world.events().chance(0.5) ? ProtocolVersion.V5 : ProtocolVersion.V3_1_1);
    }

    protected SimulatedClient(Environment world, String id, ProtocolVersion version) {
        this.events = world.events();
        this.history = world.history();
        this.nodes = world.nodes();
        this.id = id;
        this.version = version;
        this.receiveMaximum = (int) events.between(1, 12);
    }

    /** Returns the client's Receive Maximum. */
    protected int receiveMaximum() {
        return receiveMaximum;
    }

    /** Returns the session options for the next CONNECT. */
    protected SessionOptions sessionOptions() {
        return SessionOptions.PERSISTENT;
    }

    public boolean isConnected() {
        return connected;
    }

    /** Returns whether the client has disconnected permanently. */
    boolean isGone() {
        return gone;
    }

    /** Returns how many CONNECTs that the client sent after the given time were accepted. */
    long acceptedSince(long micros) {
        return acceptedMicros.stream().filter(sent -> sent > micros).count();
    }

    /** Stops the client from starting new activity. */
    public void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    long knownAliveMicros() {
        return knownAliveMicros;
    }

    long connectSentMicros() {
        return connectSentMicros;
    }

    /** Returns the node incarnation of the current or most recent connection. */
    SimulatedProcess peer() {
        return Objects.requireNonNull(peer);
    }

    public void connect() {
        if (offline || socket != null) {
            return;
        }
        SimulatedSocket opened = nodes.connect(id, this);
        if (opened == null) {
            events.after(events.between(RETRY_MICROS / 2, RETRY_MICROS), this::connect);
            return;
        }
        socket = opened;
        peer = opened.process();
        connectSentMicros = events.nowMicros();
        opened.transmit(connectPacket(sessionOptions()));
        connecting();
        events.after(CONNACK_LIMIT_MICROS, () -> {
            if (socket == opened && !connected) {
                drop();
            }
        });
    }

    private Connect connectPacket(SessionOptions sessionOptions) {
        Properties properties = version.isV5()
                ? Properties.builder()
                        .add(Property.SESSION_EXPIRY_INTERVAL, sessionOptions.expirySeconds())
                        .add(Property.RECEIVE_MAXIMUM, receiveMaximum())
                        .build()
                : Properties.EMPTY;
        return new Connect(
                version,
                false,
                sessionOptions.cleanStart(),
                0,
                properties,
                idInConnect(),
                sessionOptions.will(),
                userName(),
                null);
    }

    /** Returns the client id that the client sends. The checks know it by {@link #id}, which is unique in the run. */
    protected String idInConnect() {
        return id;
    }

    /** Returns the User Name, which the nodes take as the client's tenant, or null. */
    protected @Nullable String userName() {
        return null;
    }

    /** Aborts the connection and reconnects after a random delay. */
    public void drop() {
        SimulatedSocket current = socket;
        if (current != null) {
            current.abort();
            closed(current);
        }
    }

    /** Reconnects without closing the old connection, which stays open for its node. */
    void reconnectWithoutClosing() {
        SimulatedSocket current = socket;
        if (current != null && connected) {
            forgotten.add(current);
            closed(current);
        }
    }

    /** Opens a second connection with this client id and ignores it. */
    void openDuplicateConnection() {
        SimulatedSocket ghost = nodes.connect(id, new HalfOpenConnection());
        if (ghost != null) {
            forgotten.add(ghost);
            ghost.transmit(connectPacket(sessionOptions()));
        }
    }

    /** Aborts the connection and reconnects after the given time. */
    public void disconnectFor(long micros) {
        offline = true;
        drop();
        events.after(micros, () -> {
            offline = gone;
            connect();
        });
    }

    /** Aborts the connection and never reconnects. */
    void disconnectPermanently() {
        gone = true;
        offline = true;
        drop();
        forgotten.forEach(SimulatedSocket::abort); // the nodes now detect the half-open connections
    }

    /** Sends DISCONNECT and waits until the node closes the connection. */
    protected void disconnect(ReasonCode reason) {
        send(new Disconnect(reason, Properties.EMPTY));
    }

    @Override
    public void closed(SimulatedSocket which) {
        if (which != socket) {
            return;
        }
        boolean was = connected;
        socket = null;
        connected = false;
        ended(was);
        if (!offline) {
            events.after(events.between(1000, RETRY_MICROS), this::connect);
        }
    }

    /** Called when the connection has closed or a connection attempt has failed. */
    protected void ended(boolean wasConnected) {}

    @Override
    public void arrived(SimulatedSocket from, ControlPacket packet) {
        if (from != socket) {
            return;
        }
        if (packet instanceof ConnAck connAck) {
            connAck(connAck);
        } else if (packet instanceof PingResp) {
            knownAliveMicros = Math.max(knownAliveMicros, pingSentMicros);
            pingSentMicros = History.NEVER;
            pong();
        } else {
            packet(packet);
        }
    }

    private void connAck(ConnAck connAck) {
        if (connAck.reason() != ReasonCode.SUCCESS) {
            drop();
            return;
        }
        acceptedMicros.add(connectSentMicros);
        knownAliveMicros = connectSentMicros;
        pingSentMicros = History.NEVER;
        connected = true;
        connected(connAck.sessionPresent());
    }

    /** Sends PINGREQ, unless one is outstanding. */
    protected void ping() {
        if (pingSentMicros == History.NEVER) {
            pingSentMicros = events.nowMicros();
            send(new PingReq());
        }
    }

    /** Pings until the connection closes, to establish when the node was last alive. */
    protected void keepAlive() {
        ping();
        SimulatedSocket on = socket;
        events.after(PING_MICROS, () -> {
            if (on == socket && connected && !stopped) {
                keepAlive();
            }
        });
    }

    protected void send(ControlPacket packet) {
        SimulatedSocket current = socket;
        if (current != null) {
            current.transmit(packet);
        }
    }

    /** Makes the node's side of the socket unwritable until the connection closes. */
    protected void stopReading() {
        if (socket != null) {
            socket.fill();
        }
    }

    /** Sends a packet after a delay, unless the connection has closed by then. */
    protected void sendAfter(long micros, ControlPacket packet) {
        SimulatedSocket on = socket;
        events.after(micros, () -> {
            if (on == socket && connected) {
                send(packet);
            }
        });
    }

    /** Called after CONNECT is sent. The client may send further packets without waiting for CONNACK [MQTT-3.1.4-5]. */
    protected void connecting() {}

    /** Handles a successful CONNACK. */
    protected abstract void connected(boolean sessionPresent);

    /** Handles any packet other than CONNACK and PINGRESP. */
    protected abstract void packet(ControlPacket packet);

    /** Handles PINGRESP. */
    protected void pong() {}

    /** Returns whether the client has no pending work. */
    public abstract boolean isIdle();
}
