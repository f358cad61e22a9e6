package io.covey.benchmarks.tunnel;

import io.covey.wire.channel.ConnectionGate;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.vertx.core.internal.VertxBootstrap;
import io.vertx.core.spi.VertxServiceProvider;
import io.vertx.core.spi.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Opens a tunnel port on loopback beside each MQTT listener of an unchanged node. {@code scripts/bench connected}
 * registers it with Vert.x's service loader, in a copy of the distribution.
 */
public final class TunnelLauncher implements VertxServiceProvider {
    /** The first handler of an MQTT listener's server socket. It is package-private. */
    private static final String LISTENER_HANDLER = "io.covey.wire.AcceptedSockets";

    /** The latest server socket of each MQTT port. */
    private static final Map<Integer, AtomicReference<Channel>> SERVERS = new ConcurrentHashMap<>();

    @Override
    public void init(VertxBootstrap bootstrap) {
        Transport real = bootstrap.transport();
        if (real != null) {
            bootstrap.transport((Transport) Proxy.newProxyInstance(
                    Transport.class.getClassLoader(),
                    new Class<?>[] {Transport.class},
                    (proxy, method, arguments) -> method.getName().equals("serverChannelFactory")
                            ? observed(real.serverChannelFactory((Boolean) arguments[0]))
                            : method.invoke(real, arguments)));
        }
    }

    private static ChannelFactory<ServerChannel> observed(ChannelFactory<? extends ServerChannel> factory) {
        return () -> {
            ServerChannel server = factory.newChannel();
            server.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelActive(ChannelHandlerContext context) throws ReflectiveOperationException {
                    context.fireChannelActive();
                    bound(server);
                }
            });
            return server;
        };
    }

    private static void bound(Channel server) throws ReflectiveOperationException {
        for (ChannelHandler handler : server.pipeline().toMap().values()) {
            if (handler.getClass().getName().equals(LISTENER_HANDLER)
                    && server.localAddress() instanceof InetSocketAddress address) {
                Field field = handler.getClass().getDeclaredField("gate");
                field.setAccessible(true);
                ConnectionGate gate = (ConnectionGate) field.get(handler);
                AtomicReference<Channel> latest =
                        SERVERS.computeIfAbsent(address.getPort(), port -> new AtomicReference<>());
                if (latest.getAndSet(server) == null) {
                    Tunnel.daemon("tunnel-acceptor", () -> accept(address.getPort(), latest, gate));
                }
            }
        }
    }

    private static void accept(int mqttPort, AtomicReference<Channel> server, ConnectionGate gate) {
        try (ServerSocket port = new ServerSocket(mqttPort + Tunnel.PORT_OFFSET, 1, InetAddress.getLoopbackAddress())) {
            while (true) {
                Tunnel tunnel = new Tunnel(port.accept());
                tunnel.start(new TunnelListener(tunnel, () -> Objects.requireNonNull(server.get()), gate));
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
