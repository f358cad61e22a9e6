package io.covey.wire.channel;

import io.covey.wire.loop.CloseThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import org.jspecify.annotations.Nullable;

/**
 * Sends large payloads to one socket in chunks, each when the socket has taken the one before. All receivers thus share the payload's array, also behind
 * TLS and WebSocket, which would otherwise copy the whole payload for each of them. Later writes queue behind the payload, and the channel is not writable
 * meanwhile. It is the pipeline's last handler, added with the first large payload. Owned by the connection's loop.
 */
public final class PayloadStream extends ChannelOutboundHandlerAdapter {
    public static final int CHUNK_BYTES = 32 << 10;

    /** Chunks grow to this size while the socket takes each one whole, which saves system calls. */
    static final int CHUNK_BYTES_MAX = 128 << 10;

    /** After this many bytes the loop serves other sockets first. */
    private static final int BYTES_PER_TURN = 256 << 10;

    private static final int WRITABILITY_INDEX = 1;

    private final PendingWriteQueue queue;

    /** How many bytes of the first queued payload are written. */
    private int offset;

    private int chunkBytes = CHUNK_BYTES;
    private long chunksWritten;

    /** Whether a chunk is being written, or its completion is awaited. */
    private boolean busy;

    PayloadStream(Channel channel) {
        queue = new PendingWriteQueue(channel);
    }

    /** Returns the payload that is being sent, or null. */
    byte @Nullable [] payload() {
        return queue.current() instanceof byte[] payload ? payload : null;
    }

    /** Returns a counter that increases whenever the client reads. */
    long progress() {
        return chunksWritten;
    }

    /** Queues a {@code byte[]} as a payload to stream. Other messages pass through, in order. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller has the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof byte[] || !queue.isEmpty()) {
            queue.add(message, promise);
        } else {
            context.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (queue.isEmpty()) {
            context.flush();
        } else if (!busy) {
            drain(context);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the writers have the promises
    private void drain(ChannelHandlerContext context) {
        busy = true;
        int bytes = 0;
        for (Object next = queue.current(); next != null; next = queue.current()) {
            if (!(next instanceof byte[] payload)) {
                ReferenceCountUtil.retain(next); // the queue releases what it removes
                context.write(next, queue.remove());
            } else if (offset == payload.length) {
                offset = 0;
                queue.remove().trySuccess();
            } else {
                bytes += Math.min(chunkBytes, payload.length - offset);
                ChannelFuture written = writeChunk(context, payload);
                chunkBytes = written.isSuccess() ? Math.min(2 * chunkBytes, CHUNK_BYTES_MAX) : CHUNK_BYTES;
                if (!written.isSuccess() || bytes >= BYTES_PER_TURN) {
                    setWritable(context, false);
                    written.addListener(done -> resume(context, done.isSuccess()));
                    return;
                }
            }
        }
        busy = false;
        setWritable(context, true);
        context.flush();
    }

    private ChannelFuture writeChunk(ChannelHandlerContext context, byte[] payload) {
        int length = Math.min(chunkBytes, payload.length - offset);
        ByteBuf chunk = context.alloc().directBuffer(length, length).writeBytes(payload, offset, length);
        offset += length;
        chunksWritten++;
        return context.writeAndFlush(chunk);
    }

    private void resume(ChannelHandlerContext context, boolean written) {
        if (written) {
            // Deferred, because the listener may run inside a flush of the socket or the TLS handler.
            context.executor().execute(() -> drain(context));
        } else {
            CloseThrottle.closeNow(context.channel()); // the client received a truncated packet
        }
    }

    private static void setWritable(ChannelHandlerContext context, boolean writable) {
        ChannelOutboundBuffer buffer = context.channel().unsafe().outboundBuffer();
        if (buffer != null) { // null once the channel is closed
            buffer.setUserDefinedWritability(WRITABILITY_INDEX, writable);
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        while (!queue.isEmpty()) {
            ChannelPromise promise = queue.remove();
            if (!promise.isVoid()) {
                promise.tryFailure(new ClosedChannelException());
            }
        }
    }
}
