package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import java.util.List;

/** One client that receives the streams of all publishers, and passes each to its {@link Subscriber} for checking. */
public final class FanInSubscriber implements ClientBehavior {

    private final List<Subscriber> streams;

    /** @param streams by stream number */
    public FanInSubscriber(List<Subscriber> streams) {
        this.streams = streams;
    }

    @Override
    public void onReady(Connection ready, boolean present, int receiveMaximum) {
        streams.forEach(stream -> stream.onReady(ready, present, receiveMaximum));
    }

    @Override
    public void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes) {
        int stream = payloadBytes < PublishTemplate.PAYLOAD_HEAD_BYTES ? 0 : in.getInt(payloadAt);
        // An unknown stream number is counted as a fault of the first stream.
        streams.get(stream < 0 || stream >= streams.size() ? 0 : stream)
                .onPublish(flags, packetId, in, payloadAt, payloadBytes);
    }

    /** Counts an unexpected packet: only QoS 2 has further packets, and this client does not support it. */
    @Override
    public void onAck(int type, int packetId, int reason) {
        streams.get(0).onAck(type, packetId, reason);
    }

    @Override
    public void onReadEnd() {
        streams.forEach(Subscriber::onReadEnd);
    }

    @Override
    public void onWritable() {}
}
