package io.covey.wire;

import io.covey.wire.channel.ConnectionGate;
import io.covey.wire.channel.TcpKeepAlive;
import io.covey.wire.loop.VertxEventLoop;
import io.covey.wire.settings.AddressFamily;
import io.covey.wire.settings.ForwardedHeader;
import io.covey.wire.settings.ListenerSettings;
import io.covey.wire.settings.UnixSocket;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Closes an accepted connection immediately if the process is short of file descriptors or the client's address has
 * reached a limit. This is the first handler of the server socket, so it runs on the acceptor thread. A later check
 * would not suffice: connections can arrive faster than the event loops set them up, exhaust the descriptors and starve
 * connected clients.
 */
@Sharable
final class AcceptedSockets extends ChannelInboundHandlerAdapter {
    /**
     * The maximum number of accepts per acceptor iteration. Netty's default is one, after which it polls all sockets
     * again.
     */
    private static final int PER_TURN = 256;

    private final String listener;

    /** Whether clients connect directly. Behind a proxy, the client's address is known only after the PROXY header. */
    private final boolean direct;

    private final @Nullable ForwardedHeader forwarded;

    /** Null for a listener on a port. Clients of a Unix domain socket have no address limits and no TCP keepalive. */
    private final @Nullable UnixSocket unixSocket;

    private final AddressFamily family;
    private final ConnectionGate gate;
    private final AcceptThrottle acceptThrottle;
    private final ChannelFutureListener onClose = this::closed;

    /** The server sockets on which this handler is installed. */
    private final Set<Channel> listening = ConcurrentHashMap.newKeySet();

    /** Whether accepted sockets inherit the {@link TcpKeepAlive} options. All server sockets use the same transport. */
    private volatile boolean keepAliveInherited;

    /** @param loops the event loops that serve connections */
    AcceptedSockets(ListenerSettings settings, ConnectionGate gate, List<VertxEventLoop> loops) {
        acceptThrottle =
                new AcceptThrottle(loops.stream().map(VertxEventLoop::load).toList(), gate, this::abandoned);
        this.listener = settings.name();
        this.direct = settings.proxies().isEmpty();
        this.forwarded = settings.forwarded();
        this.unixSocket = settings.socket();
        this.family = settings.family();
        this.gate = gate;
    }

    /** Netty calls this method before it binds the listening socket. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel socket = context.channel();
        listening.add(socket);
        keepAliveInherited = TcpKeepAlive.enableOnListener(socket);
        DefaultMaxMessagesRecvByteBufAllocator turns = socket.config().getRecvByteBufAllocator();
        turns.maxMessagesPerRead(PER_TURN);
        // The epoll transport takes each accept for a partial read, and would stop after it.
        turns.respectMaybeMoreData(false);
    }

    /**
     * Closes the server sockets. Vert.x would detach the event loops first and close the sockets later, and log an
     * error for each connection accepted in between.
     */
    Future<Void> close() {
        List<Future<Void>> closed = new ArrayList<>();
        for (Channel socket : listening) {
            Promise<Void> done = Promise.promise();
            boolean wasBound = socket.isActive();
            socket.close().addListener(ignored -> {
                acceptThrottle.close().forEach(this::refuse);
                try {
                    if (unixSocket != null && wasBound) {
                        unixSocket.delete(); // only the native transport does this itself
                    }
                    done.complete();
                } catch (IOException failure) {
                    done.fail(failure);
                }
            });
            closed.add(done.future());
        }
        return Future.join(closed).mapEmpty();
    }

    private void closed(ChannelFuture connection) {
        gate.socketClosed();
        acceptThrottle.left(connection.channel());
    }

    AcceptThrottle.Verdict verdict(Channel connection) {
        return acceptThrottle.verdict(connection);
    }

    /** Closes a waiting connection. Only a registered channel notifies the listeners that release its limits. */
    private void abandoned(Channel connection) {
        gate.refused(listener, ConnectionGate.Refusal.ABANDONED);
        connection.config().setAutoRead(false);
        connection.parent().eventLoop().register(connection).addListener(ChannelFutureListener.CLOSE);
    }

    /** Records that an event loop sets up the connection in its current iteration. */
    void taken(VertxEventLoop loop, Channel connection) {
        loop.load().admitted();
        loop.atEndOfTurn(() -> acceptThrottle.left(connection));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (!gate.socketOpened()) {
            refuse(connection);
            gate.refused(listener, ConnectionGate.Refusal.DESCRIPTORS);
        } else if (unixSocket == null && !family.includes(connection.remoteAddress())) {
            refuse(connection);
            gate.refused(listener, ConnectionGate.Refusal.ADDRESS_FAMILY);
        } else if (direct
                && unixSocket == null
                && (forwarded == null || !forwarded.trusts(connection.remoteAddress()))
                && !admits(connection)) {
            refuse(connection);
        } else {
            connection.closeFuture().addListener(onClose);
            if (!keepAliveInherited && unixSocket == null) {
                TcpKeepAlive.begin(connection);
            }
            acceptThrottle.arrived(context, connection);
        }
    }

    private void refuse(Channel connection) {
        gate.socketClosed();
        connection.unsafe().closeForcibly();
    }

    /** Applies the per-address limits and returns whether the connection is admitted. Call this once per connection. */
    private boolean admits(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress client
                && gate.enter(listener, client, connection);
    }
}
