package io.covey.grid;

import com.hazelcast.internal.util.AddressUtil;
import com.hazelcast.internal.util.AddressUtil.AddressHolder;

/**
 * The address of a possible member.
 *
 * @param host a host name, or an IP address without brackets
 */
public record HostAndPort(String host, int port) {
    /** Parses {@code host}, {@code host:port}, {@code [::1]} or {@code [::1]:port}. */
    public static HostAndPort of(String text, int defaultPort) {
        AddressHolder holder = AddressUtil.getAddressHolder(text, defaultPort);
        return new HostAndPort(holder.getAddress(), holder.getPort());
    }
}
