package io.covey.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation. Never performs a DNS lookup.
 *
 * @param text the range as written in the configuration
 * @param bits the prefix length
 */
public record AddressRange(String text, InetAddress address, int bits) {
    private static final Pattern WRITTEN = Pattern.compile(
            "(?<address>\\d{1,3}(?:\\.\\d{1,3}){3}|[0-9A-Fa-f:.]*:[0-9A-Fa-f:.]*)(?:/(?<bits>\\d{1,3}))?");

    /**
     * Reads an address, or a range in CIDR notation such as 10.0.0.0/8.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static AddressRange of(String text) {
        Matcher parts = WRITTEN.matcher(text);
        InetAddress address = parts.matches() ? address(parts.group("address")) : null;
        int bits = address == null || parts.group("bits") == null ? -1 : Integer.parseInt(parts.group("bits"));
        int bitsMax = address == null ? -1 : address.getAddress().length * Byte.SIZE;
        if (address == null || bits > bitsMax) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not an IP address; expected an address such as 192.168.0.7, or a range such as"
                            + " 10.0.0.0/8");
        }
        return new AddressRange(text, address, bits < 0 ? bitsMax : bits);
    }

    /** Parses an IP address literal. Returns null if the text is not one. */
    private static @Nullable InetAddress address(String text) {
        boolean written = WRITTEN.matcher(text).matches();
        try {
            if (!written || text.indexOf(':') >= 0) {
                return written ? InetAddress.getByName(text) : null;
            }
            byte[] bytes = new byte[4]; // InetAddress.getByName would treat 999.1.1.1 as a host name
            String[] parts = text.split("\\.", -1);
            for (int i = 0; i < bytes.length; i++) {
                int part = Integer.parseInt(parts[i]);
                if (part > 255) {
                    return null;
                }
                bytes[i] = (byte) part;
            }
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException noAddress) {
            return null;
        }
    }

    /** Returns whether an address is in this range. IPv4 addresses match only IPv4 ranges. */
    public boolean contains(InetAddress other) {
        byte[] mine = address.getAddress();
        byte[] its = other.getAddress();
        if (mine.length != its.length) {
            return false;
        }
        int whole = bits / Byte.SIZE;
        for (int i = 0; i < whole; i++) {
            if (mine[i] != its[i]) {
                return false;
            }
        }
        int rest = bits % Byte.SIZE;
        return rest == 0 || (mine[whole] ^ its[whole]) >> (Byte.SIZE - rest) == 0;
    }

    /** Parses an IP address literal, which may have a scope such as %eth0. Returns null if the text is not one. */
    public static @Nullable InetAddress addressOf(String text) {
        int scope = text.indexOf('%');
        return address(scope < 0 ? text : text.substring(0, scope));
    }

    /** Returns whether an address literal, which may have a scope such as %eth0, is in this range. */
    public boolean contains(String other) {
        InetAddress parsed = addressOf(other);
        return parsed != null && contains(parsed);
    }
}
