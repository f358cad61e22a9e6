package io.covey.wire;

import io.covey.protocol.Connect;
import io.covey.protocol.ControlPacket;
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
 * Has the operating system ask silent clients' machines whether they are still there. This finds clients without an MQTT Keep Alive that have vanished without
 * closing. A client that is merely silent stays connected, since its machine answers.
 */
final class TcpKeepAlive {
    /** How long a connection is silent before the first question. */
    static final int IDLE_SECONDS = 600;

    private static final int INTERVAL_SECONDS = 60;
    private static final int PROBES = 5;
    private static final int END_SECONDS = IDLE_SECONDS + PROBES * INTERVAL_SECONDS;

    private static final ChannelOption<Integer> IDLE = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE);
    private static final ChannelOption<Integer> INTERVAL = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL);
    private static final ChannelOption<Integer> COUNT = NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT);

    /** Linux' number for options of all sockets. */
    private static final int SOL_SOCKET = 1;

    /** Linux' number for options of TCP. */
    private static final int IPPROTO_TCP = 6;

    private TcpKeepAlive() {}

    /** Turns the questions on for a new connection. Some platforms ignore these times and use their own. */
    static void begin(Channel channel) {
        ChannelConfig config = channel.config();
        boolean epoll = channel instanceof EpollSocketChannel;
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPIDLE : IDLE, IDLE_SECONDS);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPINTVL : INTERVAL, INTERVAL_SECONDS);
        config.setOption(epoll ? EpollChannelOption.TCP_KEEPCNT : COUNT, PROBES);
    }

    /**
     * Has a listening socket turn the questions on for the connections that come from now on, which saves four system calls for each.
     *
     * @return false where only connections themselves have these times
     */
    static boolean handOn(Channel listening) {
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
     * Turns the questions off for a client with a long Keep Alive. Its machine may switch off the radio until the next packet is due, and cannot answer meanwhile.
     */
    static void leaveToClient(Channel channel, ControlPacket first) {
        if (first instanceof Connect connect && connect.keepAliveSeconds() * 3L / 2 > END_SECONDS) {
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, false);
        }
    }
}
