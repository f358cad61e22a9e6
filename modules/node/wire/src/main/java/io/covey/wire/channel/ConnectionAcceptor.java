package io.covey.wire.channel;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.ClientInput;

/** Serves the connections that the listeners accept. */
@FunctionalInterface
public interface ConnectionAcceptor {
    /**
     * Accepts a client that has connected and, for WebSocket, completed the upgrade. This method and all methods of the
     * result are called on the shard's event loop.
     *
     * @param shard the index of the shard that serves the connection until it closes
     * @param wire sends packets to the client; usable immediately
     */
    ClientInput connect(int shard, ClientConnection wire);
}
