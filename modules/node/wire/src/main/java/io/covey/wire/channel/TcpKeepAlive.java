package io.covey.wire.channel;

import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import jdk.net.ExtendedSocketOptions;

/**
 * Configures TCP keepalive, which detects dead clients that have no MQTT Keep Alive and never closed their connection.
 * An idle client stays connected, since its operating system answers the probes.
 */
public final class TcpKeepAlive {
    /** The idle time before the first keepalive probe. */
    static final int IDLE_SECONDS = 600;

    private static final int INTERVAL_SECONDS = 60;
    private static final int PROBES = 5;
    private static final int END_SECONDS = IDLE_SECONDS + PROBES * INTERVAL_SECONDS;

    private static final ChannelOption<Integer> IDLE = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);
    private static final ChannelOption<Integer> INTERVAL = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL);
    private static final ChannelOption<Integer> COUNT = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT);

    /** The Linux constant for the socket option level. */
    private static final int SOL_SOCKET = 1;

    /** The Linux constant for the TCP option level. */
    private static final int IPPROTO_TCP = 6;

    private TcpKeepAlive() {}

    /** Enables TCP keepalive on a new connection. Some platforms ignore the intervals and use their own. */
    public static void begin(Channel channel) {
        ChannelConfig config = channel.config();
        boolean epoll = channel instanceof EpollSocketChannel;
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPIDLE : IDLE, IDLE_SECONDS);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPINTVL : INTERVAL, INTERVAL_SECONDS);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPCNT : COUNT, PROBES);
    }

    /**
     * Enables TCP keepalive on a server socket, so that accepted sockets inherit it. This saves four system calls per
     * connection.
     *
     * @return false if the transport requires setting the options on each connection
     */
    public static boolean enableOnListener(Channel listening) {
        if (!(listening instanceof EpollServerSocketChannel)) {
            return false;
        }
        ChannelConfig config = listening.config();
        return config.setOption(new IntegerUnixChannelOption("SO_KEEPALIVE", SOL_SOCKET, 9), 1)
                && config.setOption(new IntegerUnixChannelOption("TCP_KEEPIDLE", IPPROTO_TCP, 4), IDLE_SECONDS)
                && config.setOption(new IntegerUnixChannelOption("TCP_KEEPINTVL", IPPROTO_TCP, 5), INTERVAL_SECONDS)
                && config.setOption(new IntegerUnixChannelOption("TCP_KEEPCNT", IPPROTO_TCP, 6), PROBES);
    }

    /**
     * Disables TCP keepalive for a client with a long MQTT Keep Alive. Such a device may switch off its radio between
     * packets and miss the probes.
     */
    static void disableForLongKeepAlive(Channel channel, ControlPacket first) {
        if (first instanceof Connect connect && connect.keepAliveSeconds() * 3L / 2 > END_SECONDS) {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, false);
        }
    }
}
