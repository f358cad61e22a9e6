package io.covey.it;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * By which host clients reach the nodes, and what they log in with.
 *
 * @param host its name is looked up at each connection
 * @param user the empty string: clients log in without credentials
 */
public record Entrance(String host, String user, String password) {
    public static final Entrance LOOPBACK =
            new Entrance(InetAddress.getLoopbackAddress().getHostAddress(), "", "");

    InetSocketAddress address(int port) {
        return new InetSocketAddress(host, port);
    }

    ConnectBytes identify(ConnectBytes connect) {
        return user.isEmpty()
                ? connect
                : connect.userName(user.getBytes(StandardCharsets.UTF_8))
                        .password(password.getBytes(StandardCharsets.UTF_8));
    }
}
