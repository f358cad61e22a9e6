package io.covey.config;

import io.netty.util.NetUtil;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.lang3.StringUtils;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation. Never performs a DNS lookup.
 *
 * @param text the range as written in the configuration
 * @param bits the prefix length
 */
public record AddressRange(String text, InetAddress address, int bits) {
    private static final Pattern WRITTEN = Pattern.compile("(?<address>[\\p{XDigit}:.]+)(?:/(?<bits>\\d{1,3}))?");

    /**
     * Reads an address, or a range in CIDR notation such as 10.0.0.0/8.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static AddressRange of(String text) {
        Matcher parts = WRITTEN.matcher(text);
        InetAddress address = parts.matches() ? addressOf(parts.group("address")) : null;
        int bits = address == null || parts.group("bits") == null ? -1 : Integer.parseInt(parts.group("bits"));
        int bitsMax = address == null ? -1 : address.getAddress().length * Byte.SIZE;
        if (address == null || bits > bitsMax) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an IP address; expected an address such as 192.168.0.7, or a range such as"
                            + " 10.0.0.0/8");
        }
        return new AddressRange(text, address, bits < 0 ? bitsMax : bits);
    }

    /** Returns whether an address is in this range. IPv4 addresses match only IPv4 ranges. */
    public boolean contains(InetAddress other) {
        byte[] mine = address.getAddress();
        byte[] its = other.getAddress();
        int differingBits = new BigInteger(1, mine).xor(new BigInteger(1, its)).bitLength();
        return mine.length == its.length && differingBits <= mine.length * Byte.SIZE - bits;
    }

    /** Parses an IP address literal, which may have a scope such as %eth0. Returns null if the text is not one. */
    public static @Nullable InetAddress addressOf(String text) {
        return NetUtil.createInetAddressFromIpAddressString(StringUtils.substringBefore(text, '%'));
    }

    /** Returns whether an address literal, which may have a scope such as %eth0, is in this range. */
    public boolean contains(String other) {
        InetAddress parsed = addressOf(other);
        return parsed != null && contains(parsed);
    }
}
