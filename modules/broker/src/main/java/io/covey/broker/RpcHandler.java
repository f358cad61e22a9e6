package io.covey.broker;

import java.util.function.Consumer;

/** Answers the questions that the management interface of some node asks all nodes. */
public interface RpcHandler {
    /** Answers a question, from any thread, or never. Called on an event loop that serves clients, so it must not block. */
    void answer(byte[] question, Consumer<byte[]> answer);
}
