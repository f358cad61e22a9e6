package io.covey.wire.websocket;

import io.covey.wire.channel.MqttChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Reports to {@link MqttChannel} the bytes that Netty buffers for an incomplete WebSocket frame. Precedes Netty's codec
 * in the pipeline.
 */
public final class PartialFrameCounter extends ChannelInboundHandlerAdapter {
    private final MqttChannel mqtt;

    public PartialFrameCounter(MqttChannel mqtt) {
        this.mqtt = mqtt;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        int bytes = message instanceof ByteBuf arrived ? arrived.readableBytes() : 0;
        mqtt.frameGrows(bytes);
        context.fireChannelRead(message);
        mqtt.countUnfinished();
    }
}
