package io.covey.wire.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslClientHelloHandler;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Waits for a connection's ClientHello, and then replaces itself with a TLS handler that suits the client. */
public final class ClientHelloReader extends SslClientHelloHandler<ClientHello> {
    /** The time for the whole handshake, including the ClientHello. */
    private static final long HANDSHAKE_MILLIS_MAX = 10_000;

    private static final int HELLO_BYTES_MAX = 32 << 10;

    private final TlsHandlers handlers;
    private @Nullable ScheduledFuture<?> timeout;

    public ClientHelloReader(TlsHandlers handlers) {
        super(HELLO_BYTES_MAX);
        this.handlers = handlers;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor().schedule(() -> timedOut(context), HANDSHAKE_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private static void timedOut(ChannelHandlerContext context) {
        context.fireUserEventTriggered(new SslHandshakeCompletionEvent(new SSLException("handshake timed out")));
    }

    @Override
    protected Future<ClientHello> lookup(ChannelHandlerContext context, @Nullable ByteBuf hello) {
        return context.executor().newSucceededFuture(hello == null ? ClientHello.ORDINARY : ClientHello.parse(hello));
    }

    @Override
    protected void onLookupComplete(ChannelHandlerContext context, Future<ClientHello> hello) {
        SslHandler handler = handlers.next(context.channel(), hello.getNow());
        handler.setHandshakeTimeoutMillis(
                Math.max(1, Objects.requireNonNull(timeout).getDelay(TimeUnit.MILLISECONDS)));
        context.pipeline().replace(this, context.name(), handler);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) throws Exception {
        if (timeout != null) {
            timeout.cancel(false);
        }
        super.handlerRemoved0(context);
    }
}
