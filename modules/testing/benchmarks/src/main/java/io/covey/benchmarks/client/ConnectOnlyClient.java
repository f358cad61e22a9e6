package io.covey.benchmarks.client;

import java.nio.ByteBuffer;

/** A client that only connects, to create or delete a session. */
public final class ConnectOnlyClient implements ClientBehavior {

    @Override
    public void onReady(Connection connection, boolean sessionPresent, int receiveMaximum) {}

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {}

    @Override
    public void onAck(int type, int packetId, int reason) {}

    @Override
    public void onReadEnd() {}

    @Override
    public void onWritable() {}
}
