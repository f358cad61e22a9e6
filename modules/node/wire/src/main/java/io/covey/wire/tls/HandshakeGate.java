package io.covey.wire.tls;

import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.loop.CloseThrottle;
import io.covey.wire.loop.HandshakeThrottle;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds back what a client sends during its TLS handshake until the {@link HandshakeThrottle} has time for it. Any
 * message can be the expensive one: after a HelloRetryRequest, it is the second ClientHello.
 */
public final class HandshakeGate extends ChannelInboundHandlerAdapter {

    private final HandshakeThrottle throttle;
    private final ConnectionGate gate;
    private final String listener;
    private final long beganNanos = System.nanoTime();
    private final List<ByteBuf> held = new ArrayList<>(0);
    private boolean inputClosed;

    public HandshakeGate(HandshakeThrottle throttle, ConnectionGate gate, String listener) {
        this.throttle = throttle;
        this.gate = gate;
        this.listener = listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (held.isEmpty() && throttle.hasTime()) {
            context.fireChannelRead(bytes);
            return;
        }
        held.add((ByteBuf) bytes);
        if (held.size() == 1) {
            long sinceNanos = gate.nanos();
            context.channel().config().setAutoRead(false);
            throttle.enqueue(beganNanos, () -> proceed(context, gate.nanos() - sinceNanos));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        if (held.isEmpty()) {
            context.fireChannelReadComplete(); // otherwise the TLS handler would request more bytes
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE && !held.isEmpty()) {
            inputClosed = true;
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    private void proceed(ChannelHandlerContext context, long waitedNanos) {
        List<ByteBuf> reads = List.copyOf(held);
        held.clear();
        boolean abandoned =
                !context.channel().isActive() || inputClosed && waitedNanos >= ConnectionGate.ABANDONED_NANOS;
        if (abandoned || waitedNanos >= gate.acceptTimeoutNanos()) {
            reads.forEach(ByteBuf::release);
            gate.refused(listener, abandoned ? ConnectionGate.Refusal.ABANDONED : ConnectionGate.Refusal.BUSY);
            CloseThrottle.closeNow(context.channel());
            return;
        }
        context.channel().config().setAutoRead(true);
        reads.forEach(context::fireChannelRead);
        context.fireChannelReadComplete();
        if (inputClosed) {
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }
}
