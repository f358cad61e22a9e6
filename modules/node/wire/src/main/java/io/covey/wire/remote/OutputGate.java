package io.covey.wire.remote;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import java.nio.channels.ClosedChannelException;

/** Holds back the outgoing bytes beyond an allowance; see {@link RemoteOutput#allowBytes}. Runs on one loop. */
final class OutputGate extends ChannelOutboundHandlerAdapter {
    private final CoalescingBufferQueue held;
    private long allowance;

    OutputGate(Channel channel) {
        held = new CoalescingBufferQueue(channel, 4, true);
    }

    @Override
    public void write(ChannelHandlerContext context, Object bytes, ChannelPromise promise) {
        held.add((ByteBuf) bytes, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        allow(context, 0);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the writers have the promises
    void allow(ChannelHandlerContext context, long bytes) {
        allowance += bytes;
        int count = (int) Math.min(allowance, held.readableBytes());
        if (count > 0) {
            allowance -= count;
            ChannelPromise promise = context.newPromise();
            context.write(held.remove(count, promise), promise);
        }
        context.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (context.channel().isActive()) {
            held.writeAndRemoveAll(context);
            context.flush();
        } else {
            held.releaseAndFailAll(new ClosedChannelException());
        }
    }
}
