package io.covey.wire.websocket;

import io.covey.wire.channel.MqttChannel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import java.io.IOException;

/**
 * Drops WebSocket pings while the channel is not writable. Netty would answer each ping, and the pongs would pile up. A
 * server may answer only the latest ping (RFC 6455, 5.5.3).
 */
@ChannelHandler.Sharable
final class WebSocketPingFilter extends ChannelInboundHandlerAdapter {
    static final WebSocketPingFilter LIMIT = new WebSocketPingFilter();

    private WebSocketPingFilter() {}

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof PingWebSocketFrame ping && !context.channel().isWritable()) {
            ping.release();
        } else {
            context.fireChannelRead(message);
        }
    }

    /** Passes socket errors around Netty's WebSocket handler, which would close the socket with its unread input. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException && context.pipeline().get(MqttChannel.NAME) instanceof MqttChannel mqtt) {
            mqtt.failed(cause);
        } else {
            context.fireExceptionCaught(cause);
        }
    }
}
