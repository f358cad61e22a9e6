package io.covey.wire.websocket;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;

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
}
