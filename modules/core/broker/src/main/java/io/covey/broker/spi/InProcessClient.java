package io.covey.broker.spi;

import io.covey.control.EventLoop;
import io.covey.protocol.Property;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT client inside the node, whose packets take the same path as any client's from the event loop on. This class
 * runs the connection's lifecycle, and a subclass handles the packets that the broker sends.
 *
 * <p>The broker is not reentrant: while it calls a method of {@link ClientConnection}, a subclass must not call {@link
 * #packet} or {@link #drop}, but submit that work to the loop. Confined to the event loop of the client's shard.
 */
public abstract class InProcessClient implements ClientConnection {
    /** The Receive Maximum of a CONNACK that has none. */
    protected static final int RECEIVE_MAXIMUM_DEFAULT = 65_535;

    protected final EventLoop loop;
    private final String name;
    private @Nullable ClientInput input;
    private boolean dropped;

    /** @param name stands for the listener and the peer's address in logs and metrics */
    protected InProcessClient(EventLoop loop, String name) {
        this.loop = loop;
        this.name = name;
    }

    /** Returns the number of unacknowledged publishes that the broker accepts. */
    protected static int receiveMaximumOf(ConnAck ack) {
        return (int) ack.properties().number(Property.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM_DEFAULT);
    }

    /**
     * Opens the connection and sends CONNECT, unless the client has been dropped.
     *
     * @param broker accepts the connection
     */
    protected final void connect(Function<ClientConnection, ClientInput> broker, Connect connect) {
        if (!dropped) {
            ClientInput connected = broker.apply(this);
            input = connected;
            if (!isWritable()) {
                connected.writable(false);
            }
            connected.packet(connect);
        }
    }

    /** Sends a packet to the broker. Does nothing unless the connection is open. */
    public final void packet(ControlPacket packet) {
        if (input != null && !dropped) {
            input.packet(packet);
        }
    }

    /** Notifies the broker that {@link #isWritable} has become true. */
    protected final void becameWritable() {
        if (input != null && !dropped) {
            input.writable(true);
        }
    }

    /** Closes the connection without DISCONNECT, and without a call of {@link #closedByBroker}. Idempotent. */
    public final void drop() {
        if (!dropped) {
            dropped = true;
            if (input != null) {
                input.lost();
            }
        }
    }

    /** Returns whether either side has closed the connection. */
    protected final boolean isDropped() {
        return dropped;
    }

    /** Reports that the broker has closed or refused the connection. Called at most once, outside the broker's call. */
    protected void closedByBroker() {}

    @Override
    public void close() {
        loop.submit(() -> {
            if (!dropped) {
                drop();
                closedByBroker();
            }
        });
    }

    /** Ignores back-pressure, which suits a client that respects the Receive Maximum. */
    @Override
    public void reading(boolean on) {}

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public final String remoteAddress() {
        return name;
    }

    @Override
    public final String listener() {
        return name;
    }
}
