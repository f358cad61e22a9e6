package io.covey.wire.websocket;

import io.covey.wire.channel.MqttChannel;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerProtocolHandler.HandshakeComplete;
import io.netty.util.ReferenceCountUtil;

/**
 * Converts between WebSocket frames and bytes, without copying. Packets need not be aligned with frames [MQTT-6.0.0-2].
 * Adds {@link MqttChannel} to the pipeline when the upgrade completes.
 */
public final class WebSocketByteCodec extends ChannelDuplexHandler {
    private final MqttChannel mqtt;

    public WebSocketByteCodec(MqttChannel mqtt) {
        this.mqtt = mqtt;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof HandshakeComplete) {
            context.pipeline().addAfter(context.name(), MqttChannel.NAME, mqtt);
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    /** Handles errors of the WebSocket codec, which can occur before {@link MqttChannel} is in the pipeline. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        mqtt.exceptionCaught(context, cause);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof BinaryWebSocketFrame binary) {
            context.fireChannelRead(binary.content());
        } else if (message instanceof ContinuationWebSocketFrame more) {
            context.fireChannelRead(more.content());
        } else {
            ReferenceCountUtil.release(message);
            if (message instanceof TextWebSocketFrame) {
                mqtt.closeForText(); // [MQTT-6.0.0-1]
            }
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the caller has the promise
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        context.write(message instanceof ByteBuf bytes ? new BinaryWebSocketFrame(bytes) : message, promise);
    }
}
