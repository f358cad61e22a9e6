package io.covey.wire.settings;

import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** The IP versions that a listener serves. Java binds a wildcard address for both, so the other is refused on accept. */
public enum AddressFamily {
    ANY,
    IPV4,
    IPV6;

    public boolean includes(SocketAddress peer) {
        return this == ANY
                || peer instanceof InetSocketAddress ip && ip.getAddress() instanceof Inet4Address == (this == IPV4);
    }
}
