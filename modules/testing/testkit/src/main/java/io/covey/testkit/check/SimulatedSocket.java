package io.covey.testkit.check;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.broker.spi.MessageSource;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Publish;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A client's network connection to a process. Packets stay in order in each direction, and are buffered while the
 * process is frozen. The connection closes when the process exits.
 */
public final class SimulatedSocket implements ClientConnection {
    /** The client side of the connection. */
    public interface ClientEnd {
        void arrived(SimulatedSocket socket, ControlPacket packet);

        void closed(SimulatedSocket socket);

        /** Returns whether the client stands for an MQTT client or for the REST API. */
        default MessageSource source() {
            return MessageSource.CLIENT;
        }
    }

    /** Observes each packet as it is sent. */
    public interface PacketObserver {
        void fromServer(SimulatedSocket socket, ControlPacket packet);

        void fromClient(SimulatedSocket socket, ControlPacket packet);

        /** Returns the packet that the node reads in place of a client's packet, or null if a deliberate bug drops it. */
        @Nullable
        ControlPacket tamper(SimulatedSocket socket, ControlPacket packet);
    }

    private final EventQueue events;
    private final SimulatedProcess process;
    private final ClientEnd client;
    private final String clientId;
    private final PacketObserver watch;
    private final LongSupplier clusterMillis;
    private final Deque<ControlPacket> unread = new ArrayDeque<>();
    private @Nullable ClientInput input;
    private boolean reading = true;
    private boolean serverClosed;
    private boolean clientClosed;
    private boolean lostReported;
    private boolean full;
    private boolean inputClosed;
    private boolean answered;
    private int packetsRead;
    private long toServerMicros;
    private long toClientMicros;

    /** @param clusterMillis the cluster time at the node */
    public SimulatedSocket(
            EventQueue events,
            SimulatedProcess process,
            String clientId,
            ClientEnd client,
            PacketObserver watch,
            LongSupplier clusterMillis) {
        this.clusterMillis = clusterMillis;
        this.events = events;
        this.process = process;
        this.clientId = clientId;
        this.client = client;
        this.watch = watch;
    }

    public SimulatedProcess process() {
        return process;
    }

    public String clientId() {
        return clientId;
    }

    /** Returns whether either side has closed the connection, or the process has exited. */
    public boolean isOver() {
        return clientClosed || serverClosed || !process.isAlive();
    }

    public void attach(ClientInput serverInput) {
        input = serverInput;
        drain();
    }

    /** Sends a packet from the client to the node. */
    public void transmit(ControlPacket packet) {
        if (clientClosed) {
            return;
        }
        watch.fromClient(this, packet);
        toServerMicros = Math.max(toServerMicros, events.nowMicros() + events.between(20, 800));
        events.after(toServerMicros - events.nowMicros(), process, () -> {
            ControlPacket read = watch.tamper(this, packet);
            if (read != null) {
                unread.add(read);
                drain();
            }
        });
    }

    private void drain() {
        ClientInput attached = input;
        while (attached != null && reading && !serverClosed && !unread.isEmpty()) {
            packetsRead++;
            attached.packet(unread.remove());
        }
        if (inputClosed && !hasUnprocessedInput()) {
            reportLost();
        }
    }

    private boolean hasUnprocessedInput() {
        return !serverClosed && (!unread.isEmpty() || (packetsRead > 1 && !answered));
    }

    /** Handles the client's close. As on a real listener, its remaining packets are processed first. */
    private void endInput() {
        if (input != null && hasUnprocessedInput()) {
            inputClosed = true;
            full = true;
            input.inputClosed();
        } else {
            reportLost();
        }
    }

    /** Makes the socket unwritable for good, as a client does that stops reading. */
    public void fill() {
        events.after(1, process, () -> {
            if (input != null && !serverClosed && !lostReported && !full) {
                full = true;
                input.writable(false);
            }
        });
    }

    /** Closes the client side without DISCONNECT. */
    public void abort() {
        if (clientClosed) {
            return;
        }
        clientClosed = true;
        toServerMicros = Math.max(toServerMicros, events.nowMicros() + events.between(20, 800));
        events.after(toServerMicros - events.nowMicros(), process, this::endInput);
    }

    private void reportLost() {
        ClientInput attached = input;
        if (!lostReported && attached != null) {
            lostReported = true;
            attached.lost();
        }
    }

    /** Closes the client side after a delay, because the process has exited. */
    public void processEnded() {
        events.after(events.between(100, 300_000), this::closeClient);
    }

    private void closeClient() {
        if (!clientClosed) {
            clientClosed = true;
            client.closed(this);
        }
    }

    @Override
    public void send(ControlPacket packet) {
        if (serverClosed) {
            return;
        }
        answered |= packet instanceof ConnAck;
        if (inputClosed) {
            events.after(1, process, this::drain);
        }
        watch.fromServer(this, packet);
        toClientMicros = Math.max(toClientMicros, events.nowMicros() + events.between(20, 800));
        events.after(toClientMicros - events.nowMicros(), () -> {
            if (!clientClosed) {
                client.arrived(this, packet);
            }
        });
    }

    @Override
    public void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias) {
        Message message = delivery.message();
        long left = message.expiresAtMillis() - clusterMillis.getAsLong();
        if (!serverClosed && !dup && left <= 0) {
            throw new History.InvariantViolated("[MQTT-3.3.2-5]: host " + process.host() + " sent to " + clientId
                    + " an expired message: " + new String(message.payload(), StandardCharsets.UTF_8));
        }
        Properties.Builder properties = Properties.builder();
        if (message.expiresAtMillis() != Message.NEVER) {
            properties.add(Property.MESSAGE_EXPIRY_INTERVAL, Math.max(0, left + 999) / 1_000);
        }
        message.properties().userProperties().forEach(pair -> properties.addUserProperty(pair.name(), pair.value()));
        send(new Publish(
                dup,
                delivery.qos(),
                delivery.retain(),
                message.topic(),
                packetId,
                properties.build(),
                message.payload()));
    }

    @Override
    public void reading(boolean on) {
        reading = on;
        if (on) {
            events.after(1, process, this::drain);
        }
    }

    @Override
    public boolean isWritable() {
        return !full;
    }

    @Override
    public void close() {
        if (serverClosed) {
            return;
        }
        serverClosed = true;
        toClientMicros = Math.max(toClientMicros, events.nowMicros() + events.between(20, 800));
        events.after(toClientMicros - events.nowMicros(), this::closeClient);
        events.after(1, process, this::reportLost);
    }

    @Override
    public String remoteAddress() {
        return "client";
    }

    @Override
    public String listener() {
        return "simulated";
    }

    @Override
    public MessageSource source() {
        return client.source();
    }
}
