package io.covey.wire.tls;

import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.MqttChannel;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.settings.ListenerSettings;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/**
 * Waits for the TLS handler before it in the pipeline to complete the handshake. Then continues setting up the
 * connection, or logs why the handshake failed.
 */
public final class TlsHandshake extends ChannelInboundHandlerAdapter {
    private final ListenerSettings settings;
    private final ConnectionGate gate;
    private final MqttChannel mqtt;
    private final Runnable next;

    public TlsHandshake(ListenerSettings settings, ConnectionGate gate, MqttChannel mqtt, Runnable next) {
        this.settings = settings;
        this.gate = gate;
        this.mqtt = mqtt;
        this.next = next;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof SslHandshakeCompletionEvent handshake)) {
            context.fireUserEventTriggered(event);
        } else if (handshake.isSuccess()) {
            sendQuickAck(context.channel());
            next.run();
            context.pipeline().remove(this);
        } else {
            HandshakeFailure known = HandshakeFailure.of(handshake.cause());
            if (known != null) {
                gate.refusedBeforeMqtt(settings.name(), mqtt.remoteAddress(), "tls", known.why(), known.remedy());
            }
            CloseThrottle.closeNow(context.channel());
        }
    }

    /**
     * Sends the TCP ACK for the client's last handshake message immediately, avoiding the 40 ms delayed ACK. A TLS 1.3
     * server has nothing to send at this point, and many devices hold their CONNECT until that ACK arrives (Nagle's
     * algorithm).
     */
    private static void sendQuickAck(Channel channel) {
        if (channel instanceof EpollSocketChannel) {
            channel.config().setOption(EpollChannelOption.TCP_QUICKACK, true);
        }
    }

    /** Closes the connection without logging, since the handshake completion event has already reported the failure. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        CloseThrottle.closeNow(context.channel());
    }
}
