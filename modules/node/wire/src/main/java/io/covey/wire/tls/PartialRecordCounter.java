package io.covey.wire.tls;

import io.covey.wire.channel.MqttChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Reports to {@link MqttChannel} the bytes of an incomplete TLS record, which can take longer than the Keep Alive on a
 * slow link. Precedes the TLS handler in the pipeline.
 */
public final class PartialRecordCounter extends ChannelInboundHandlerAdapter {
    private final MqttChannel mqtt;

    public PartialRecordCounter(MqttChannel mqtt) {
        this.mqtt = mqtt;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        mqtt.recordGrows(message instanceof ByteBuf arrived ? arrived.readableBytes() : 0);
        context.fireChannelRead(message);
    }
}
