package io.covey.server;

import io.covey.broker.Node;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;
import io.covey.control.EventLoop;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Tracks the connections of an embedded node by client id, so that a test can close one. Thread-safe. */
final class ConnectedClients {
    private final Map<String, TrackedConnection> clients = new ConcurrentHashMap<>();

    /**
     * Passes a new connection to the node, and registers it when its CONNECT arrives. Runs on the shard's event loop.
     */
    ClientInput accept(Node node, int shard, List<EventLoop> loops, ClientConnection wire) {
        return new TrackedConnection(node.connect(shard, wire), loops.get(shard), wire);
    }

    /** Returns the ids of the connected clients, except ids that the broker assigned. */
    Set<String> ids() {
        return new TreeSet<>(clients.keySet());
    }

    /** Closes a client's network connection without a DISCONNECT. Returns false if the client is not connected. */
    boolean disconnect(String clientId) {
        TrackedConnection client = clients.get(clientId);
        if (client != null) {
            client.loop.submit(client.wire::close);
        }
        return client != null;
    }

    private final class TrackedConnection implements ClientInput {
        private final ClientInput node;
        private final EventLoop loop;
        private final ClientConnection wire;
        private @Nullable String clientId;

        TrackedConnection(ClientInput node, EventLoop loop, ClientConnection wire) {
            this.node = node;
            this.loop = loop;
            this.wire = wire;
        }

        @Override
        public void packet(ControlPacket packet) {
            if (clientId == null && packet instanceof Connect connect) {
                clientId = connect.clientId();
                if (!connect.clientId().isEmpty()) {
                    clients.put(connect.clientId(), this);
                }
            }
            node.packet(packet);
        }

        @Override
        public void violated(ProtocolViolation violation, @Nullable ProtocolVersion version) {
            node.violated(violation, version);
        }

        @Override
        public void writable(boolean writable) {
            node.writable(writable);
        }

        @Override
        public void inputClosed() {
            node.inputClosed();
        }

        @Override
        public void discarded(int publishes) {
            node.discarded(publishes);
        }

        @Override
        public void lost() {
            if (clientId != null) {
                clients.remove(clientId, this);
            }
            node.lost();
        }
    }
}
