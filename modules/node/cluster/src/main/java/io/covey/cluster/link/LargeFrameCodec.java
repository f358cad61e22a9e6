package io.covey.cluster.link;

import io.covey.protocol.SplicedBytes;
import io.netty.buffer.ByteBuf;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.eventbus.MessageCodec;
import io.vertx.core.internal.buffer.BufferInternal;
import java.nio.ByteBuffer;

/**
 * Encodes a frame with large payloads directly into the event bus message, and decodes it as a view of that message.
 * Vert.x's codec for buffers would copy each payload four more times. The frame extends to the end of the message.
 */
final class LargeFrameCodec implements MessageCodec<SplicedBytes, ByteBuffer> {
    static final String NAME = "covey-frame";

    @Override
    public void encodeToWire(Buffer message, SplicedBytes frame) {
        ((BufferInternal) message).unwrap().ensureWritable(frame.length()); // grow once, not once per payload
        frame.writeTo(message::appendBytes);
    }

    /** Returns a heap buffer whose remaining bytes are the frame. */
    @Override
    public ByteBuffer decodeFromWire(int position, Buffer message) {
        ByteBuf bytes = ((BufferInternal) message).unwrap();
        int length = message.length() - position;
        return bytes.hasArray()
                ? ByteBuffer.wrap(bytes.array(), bytes.arrayOffset() + position, length)
                : ByteBuffer.wrap(message.getBytes(position, position + length));
    }

    @Override
    public ByteBuffer transform(SplicedBytes frame) {
        return ByteBuffer.wrap(frame.toByteArray());
    }

    @Override
    public String name() {
        return NAME;
    }

    /** Returns -1, which marks a codec that is not one of Vert.x's own. */
    @Override
    public byte systemCodecID() {
        return -1;
    }
}
