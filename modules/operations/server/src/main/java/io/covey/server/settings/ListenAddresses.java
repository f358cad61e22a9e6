package io.covey.server.settings;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;

/**
 * Maps a configured host to the addresses to listen on. {@code localhost} always means both 127.0.0.1 and ::1,
 * regardless of /etc/hosts, because some clients try only one of them. Without IPv6 it means 127.0.0.1.
 */
public final class ListenAddresses {
    static final String IPV4_LOOPBACK = "127.0.0.1";
    static final String IPV6_LOOPBACK = "[::1]";

    private static final boolean HAS_IPV6 = hasIpv6();

    private ListenAddresses() {}

    /** Returns the addresses to listen on. IPv6 addresses are in brackets. */
    public static List<String> of(String host) {
        return of(host, HAS_IPV6);
    }

    static List<String> of(String host, boolean hasIpv6) {
        if (!isLocalhost(host)) {
            // 0.0.0.0 and [::] both mean all addresses, but [::] does not exist without IPv6.
            return List.of(isAny(host) && !hasIpv6 ? "0.0.0.0" : host);
        }
        return hasIpv6 ? List.of(IPV4_LOOPBACK, IPV6_LOOPBACK) : List.of(IPV4_LOOPBACK);
    }

    /** Returns the address that a local program uses to connect to a listener with this host. */
    static String connectAddress(String host) {
        return isAny(host) || isLocalhost(host) ? IPV4_LOOPBACK : host;
    }

    /** Returns whether the host is the wildcard address. */
    static boolean isAny(String host) {
        return host.equals("0.0.0.0") || host.equals("[::]");
    }

    private static boolean isLocalhost(String host) {
        return host.equalsIgnoreCase("localhost");
    }

    /** Returns whether IPv6 is available. The kernel, the container network or a JVM option may disable it. */
    private static boolean hasIpv6() {
        try {
            return NetworkInterface.getByInetAddress(InetAddress.getByName(IPV6_LOOPBACK)) != null;
        } catch (SocketException | UnknownHostException none) {
            return false;
        }
    }
}
