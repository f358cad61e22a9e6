package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.PacketHandler;
import io.covey.benchmarks.client.PacketReader;
import io.covey.benchmarks.client.WireFormat;
import io.covey.benchmarks.report.DriverFailure;
import io.covey.benchmarks.tunnel.Tunnel;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT 5 client of a {@link TunnelFleet} with a persistent session: a device, or a consumer of the devices' wills.
 * Each connection attempt has its own id, which is also the payload of its will. Guarded by the fleet.
 */
final class TunnelClient implements PacketHandler {
    static final int KEEP_ALIVE_SECONDS = 60;

    private static final int VERSION = 5;
    private static final int PAYLOAD_BYTES = 64;
    private static final int CONNECT_TIMEOUT_MILLIS = 30_000;
    private static final int BACKOFF_MILLIS_MIN = 2_000;
    private static final int BACKOFF_DOUBLINGS_MAX = 4;
    private static final int FIRST_ERROR_CODE = 0x80;
    private static final int NONE = -1;

    private final TunnelFleet fleet;
    private final int number;

    /** The Packet Identifiers of the wills that wait for PUBREL; null for a device. */
    private final @Nullable BitSet unreleased;

    private @Nullable Tunnel tunnel;
    private byte @Nullable [] partial;
    private int node = NONE;
    private int id;
    private int failures;
    private boolean accepted;
    private boolean subscribed;

    /** The time of the next connection attempt, of its timeout, or of the next ping. */
    private long dueMillis;

    private long pingedMillis;
    private int published = NONE;
    private long publishedMillis;

    TunnelClient(TunnelFleet fleet, int number) {
        this.fleet = fleet;
        this.number = number;
        this.id = number;
        this.unreleased = number < TunnelFleet.CONSUMERS ? new BitSet() : null;
    }

    /** Returns whether the client has an open connection with this id. */
    boolean has(int connectionId) {
        return tunnel != null && id == connectionId;
    }

    boolean uses(Tunnel other) {
        return other.equals(tunnel);
    }

    boolean isReady() {
        return accepted && subscribed;
    }

    int id() {
        return id;
    }

    int node() {
        return node;
    }

    /** Starts the first connection attempt. */
    void start(long nowMillis) {
        connect(number % TunnelFleet.NODES, nowMillis);
    }

    void tick(long nowMillis) {
        if (nowMillis < dueMillis) {
            return;
        }
        if (tunnel == null) {
            connect(fleet.otherNode(node), nowMillis);
        } else if (!accepted) {
            tunnel.close(id);
            closed();
        } else {
            dueMillis = nowMillis + KEEP_ALIVE_SECONDS * 1_000L;
            pingedMillis = nowMillis;
            send(WireFormat.pingReq());
        }
    }

    private void connect(int to, long nowMillis) {
        node = to;
        tunnel = fleet.tunnel(to);
        if (tunnel == null) {
            return;
        }
        id = Math.addExact(id, fleet.size());
        dueMillis = nowMillis + CONNECT_TIMEOUT_MILLIS;
        tunnel.open(id);
        if (unreleased == null) {
            String topic = "will/" + number % TunnelFleet.CONSUMERS + "/" + number;
            byte[] will = ByteBuffer.allocate(Integer.BYTES).putInt(id).array();
            send(WireFormat.connectWithWill("device-" + number, KEEP_ALIVE_SECONDS, topic, will));
        } else {
            send(WireFormat.connect("wills-" + number, false, true, KEEP_ALIVE_SECONDS, VERSION));
        }
    }

    /** Publishes a numbered message to a device, unless this client is not ready or awaits a PUBACK. */
    void publish(int serial, int device, long nowMillis) {
        if (isReady() && published == NONE) {
            published = serial;
            publishedMillis = nowMillis;
            byte[] head = WireFormat.publishHead(commandTopic(device), 1, PAYLOAD_BYTES, VERSION);
            ByteBuffer packet = ByteBuffer.allocate(head.length + Short.BYTES + 1 + PAYLOAD_BYTES);
            send(packet.put(head)
                    .putShort((short) 2)
                    .put((byte) 0)
                    .putInt(serial)
                    .array());
        }
    }

    private static String commandTopic(int device) {
        return "device/" + device + "/command";
    }

    private void send(byte[] packet) {
        Objects.requireNonNull(tunnel).send(id, packet);
    }

    private void acknowledge(int type, int packetId) {
        ByteBuffer packet = ByteBuffer.allocate(WireFormat.ACK_BYTES);
        WireFormat.writeAck(packet, type, packetId);
        send(packet.array());
    }

    void received(byte[] bytes) {
        ByteBuffer in = partial == null
                ? ByteBuffer.wrap(bytes)
                : ByteBuffer.allocate(partial.length + bytes.length)
                        .put(partial)
                        .put(bytes)
                        .flip();
        PacketReader.read(in, VERSION, this);
        partial = in.hasRemaining() ? new byte[in.remaining()] : null;
        if (partial != null) {
            in.get(partial);
        }
    }

    /** Handles the end of the connection, and schedules the next attempt with exponential backoff and jitter. */
    void closed() {
        if (accepted && unreleased == null) {
            fleet.wills.expect(id);
        }
        fleet.closed(node, accepted, isReady());
        failures = accepted || unreleased != null ? 0 : Math.min(failures + 1, BACKOFF_DOUBLINGS_MAX);
        dueMillis = fleet.nowMillis() + fleet.random(BACKOFF_MILLIS_MIN << failures);
        tunnel = null;
        partial = null;
        accepted = false;
        published = NONE;
    }

    @Override
    public void onConnAck(boolean sessionPresent, int code, int receiveMaximum) {
        if (code != 0) {
            return; // the node closes the connection
        }
        accepted = true;
        dueMillis = fleet.nowMillis() + fleet.random(KEEP_ALIVE_SECONDS * 1_000);
        if (subscribed && !sessionPresent) {
            fleet.lostSessions++;
            subscribed = false;
        }
        if (subscribed) {
            fleet.ready++;
        } else if (unreleased == null) {
            send(WireFormat.subscribe(1, commandTopic(number), 1, VERSION));
        } else {
            send(WireFormat.subscribe(1, "will/" + number + "/+", 2, VERSION));
        }
    }

    @Override
    public void onSubAck(int packetId, int code) {
        if (code >= FIRST_ERROR_CODE) {
            throw new DriverFailure("a subscription was rejected with code " + code + "; raise the heap");
        }
        subscribed = true;
        fleet.ready++;
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        if (unreleased == null) {
            fleet.messages.arrive(in.getInt(payloadAt));
            acknowledge(WireFormat.PUBACK, packetId);
            return;
        }
        if (!unreleased.get(packetId)) {
            unreleased.set(packetId);
            fleet.wills.arrive(in.getInt(payloadAt));
        }
        acknowledge(WireFormat.PUBREC, packetId);
    }

    @Override
    public void onAck(int type, int packetId, int reason) {
        if (type == WireFormat.PINGRESP) {
            fleet.pinged(node, pingedMillis);
        } else if (type == WireFormat.PUBACK) {
            fleet.acknowledged(node, published, reason < FIRST_ERROR_CODE, publishedMillis);
            published = NONE;
        } else if (type == WireFormat.PUBREL) {
            Objects.requireNonNull(unreleased).clear(packetId);
            acknowledge(WireFormat.PUBCOMP, packetId);
        }
    }

    @Override
    public void onDisconnect(int reason) {
        fleet.disconnected(reason); // the node closes the connection
    }
}
