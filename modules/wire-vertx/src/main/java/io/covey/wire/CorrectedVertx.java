package io.covey.wire;

import io.netty.channel.EventLoopGroup;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.internal.VertxWrapper;
import io.vertx.core.internal.net.NetServerInternal;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.impl.tcp.NetServerBuilder;
import io.vertx.core.spi.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The Vert.x instance that vertx-mqtt's MqttServer gets. It creates server sockets that pass each connection on to {@link ChannelTakeover} (ADR 0002).
 */
final class CorrectedVertx extends VertxWrapper {
    private final EventLoopGroup accepting;
    private final ChannelTakeover takeover;
    private final Transport transport;
    private @Nullable NetServerInternal server;

    /** @param accepting has the thread that accepts connections */
    CorrectedVertx(VertxInternal vertx, EventLoopGroup accepting, ChannelTakeover takeover) {
        super(vertx);
        this.accepting = accepting;
        this.takeover = takeover;
        transport = new CorrectedTransport(vertx.transport(), takeover::prepare);
    }

    @Override
    public Transport transport() {
        return transport;
    }

    @Override
    public NetServerInternal createNetServer(NetServerOptions options) {
        NetServerInternal created = new NetServerBuilder(this, options.copy()).build();
        server = created;
        return new CorrectedNetServer(created, takeover::takeFromVertx);
    }

    /** Vert.x's server sockets ask for the thread that accepts. */
    @Override
    public EventLoopGroup acceptorEventLoopGroup() {
        return accepting;
    }

    /** The server socket of the MqttServer. It can stop accepting and leave its connections open, which the MqttServer cannot. */
    NetServerInternal server() {
        NetServerInternal created = server;
        if (created == null) {
            throw new IllegalStateException("vertx-mqtt has created no server socket");
        }
        return created;
    }
}
