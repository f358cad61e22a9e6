package io.covey.benchmarks.tunnel;

import io.covey.wire.channel.ConnectionGate;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Passes the connections of one tunnel to the node's server socket, as if it had accepted them. They pass all limits of
 * the listener except that of the file descriptors, because they have none.
 */
final class TunnelListener implements Tunnel.Receiver {
    /** As many events as Netty takes from epoll in one iteration. */
    private static final int READS_PER_TURN = 4_096;

    /** As many connections as a listener accepts in one iteration. */
    private static final int ACCEPTS_PER_TURN = 256;

    private static final Map<EventLoop, ReadyQueue> READS = new ConcurrentHashMap<>();

    private final Tunnel tunnel;
    private final Supplier<Channel> server;
    private final ConnectionGate gate;
    private final ReadyQueue accepts;
    private final Map<Integer, TunnelChannel> channels = new ConcurrentHashMap<>();

    /** @param server supplies the server socket, which each incarnation of the node opens again */
    TunnelListener(Tunnel tunnel, Supplier<Channel> server, ConnectionGate gate) {
        this.tunnel = tunnel;
        this.server = server;
        this.gate = gate;
        this.accepts = new ReadyQueue(server.get().eventLoop(), ACCEPTS_PER_TURN);
    }

    static ReadyQueue reads(EventLoop loop) {
        return READS.computeIfAbsent(loop, first -> {
            StallLog.watch(loop);
            return new ReadyQueue(loop, READS_PER_TURN);
        });
    }

    @Override
    public void opened(int id) {
        Channel listening = server.get();
        if (!listening.isActive()) {
            tunnel.close(id);
            return;
        }
        TunnelChannel channel = new TunnelChannel(listening, this, id);
        channels.put(id, channel);
        accepts.add(() -> {
            gate.socketClosed(); // offsets the descriptor that the listener counts
            if (listening.isActive()) {
                listening.pipeline().fireChannelRead(channel);
            } else {
                channels.remove(id);
                tunnel.close(id);
                gate.socketOpened();
            }
        });
    }

    @Override
    public void received(int id, byte[] bytes) {
        TunnelChannel channel = channels.get(id);
        if (channel != null) {
            channel.received(bytes);
        }
    }

    @Override
    public void closed(int id) {
        TunnelChannel channel = channels.get(id);
        if (channel != null) {
            channel.clientClosed();
        }
    }

    @Override
    public void ended() {
        channels.values().forEach(TunnelChannel::clientClosed);
    }

    void send(int id, byte[] bytes) {
        tunnel.send(id, bytes);
    }

    void nodeClosed(int id) {
        channels.remove(id);
        tunnel.close(id);
        gate.socketOpened();
    }
}
