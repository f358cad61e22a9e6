package io.covey.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.MaxMessagesRecvByteBufAllocator;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Closes accepted connections at once where the process has too few file descriptors, or their address has reached a limit. This handler is the first one of a
 * listening socket, so it runs on the thread that accepts. Further on would be too late: clients may come faster than event loops take them over, use up all descriptors,
 * and keep the loops from the clients that they serve.
 */
@Sharable
final class AcceptedSockets extends ChannelInboundHandlerAdapter {
    /** So many connections a listening socket accepts in one turn of its thread. Netty by itself accepts one, and then looks at all sockets again. */
    private static final int PER_TURN = 256;

    private final String listener;

    /** Whether connections come from clients. A proxy tells the address of its client later. */
    private final boolean direct;

    private final ConnectionGate gate;
    private final AcceptThrottle acceptThrottle;
    private final ChannelFutureListener onClose = this::closed;

    /** The listening sockets that this handler watches. */
    private final Set<Channel> listening = ConcurrentHashMap.newKeySet();

    /** Whether connections come with the times of {@link TcpKeepAlive}. All listening sockets are of one kind. */
    private volatile boolean handsOn;

    /** @param loops how many event loops take connections over */
    AcceptedSockets(ListenerSettings settings, ConnectionGate gate, int loops) {
        acceptThrottle = new AcceptThrottle(loops, gate);
        this.listener = settings.name();
        this.direct = settings.proxies().isEmpty();
        this.gate = gate;
    }

    /** Netty calls this method before it binds the listening socket. */
    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        Channel socket = context.channel();
        listening.add(socket);
        handsOn = TcpKeepAlive.handOn(socket);
        MaxMessagesRecvByteBufAllocator turns = socket.config().getRecvByteBufAllocator();
        turns.maxMessagesPerRead(PER_TURN);
    }

    /**
     * Closes the listening sockets. Vert.x first takes away the loops for new connections, and closes these sockets later. It would log an error for each
     * connection that it accepts between the two.
     */
    Future<Void> close() {
        List<Future<Void>> closed = new ArrayList<>();
        for (Channel socket : listening) {
            Promise<Void> done = Promise.promise();
            socket.close().addListener(ignored -> {
                acceptThrottle.close().forEach(this::refuse);
                done.complete();
            });
            closed.add(done.future());
        }
        return Future.join(closed).mapEmpty();
    }

    private void closed(ChannelFuture connection) {
        gate.socketClosed();
        acceptThrottle.left(connection.channel());
    }

    /** Whether a connection that a loop takes over has waited too long for others to send their CONNECT. */
    boolean isLate(Channel connection) {
        return acceptThrottle.isLate(connection);
    }

    /** A loop takes the connection over in this turn. */
    void taken(VertxEventLoop loop, Channel connection) {
        loop.atEndOfTurn(() -> acceptThrottle.left(connection));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
        Channel connection = (Channel) accepted;
        if (!gate.socketOpened()) {
            refuse(connection);
            gate.refused(listener, ConnectionGate.Refusal.DESCRIPTORS);
        } else if (direct && !admits(connection)) {
            refuse(connection);
        } else {
            connection.closeFuture().addListener(onClose);
            if (!handsOn) {
                TcpKeepAlive.begin(connection);
            }
            acceptThrottle.arrived(context, connection);
        }
    }

    private void refuse(Channel connection) {
        gate.socketClosed();
        connection.unsafe().closeForcibly();
    }

    /** Whether the connection's address may have one more; asked once for each connection. */
    private boolean admits(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress client
                && gate.enter(listener, client, connection);
    }
}
