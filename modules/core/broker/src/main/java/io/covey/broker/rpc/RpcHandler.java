package io.covey.broker.rpc;

import java.util.function.Consumer;

/** Handles management requests from any node of the cluster. */
public interface RpcHandler {
    /**
     * Handles a request. The response may be sent from any thread, or never. Called on an event loop that serves
     * clients, so it must not block.
     */
    void answer(byte[] request, Consumer<byte[]> answer);
}
