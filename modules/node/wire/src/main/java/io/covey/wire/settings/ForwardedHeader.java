package io.covey.wire.settings;

import io.covey.config.AddressRange;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP header in which trusted proxies pass the address of a WebSocket client.
 *
 * @param name {@code x-forwarded-for}, or {@code forwarded} (RFC 7239)
 * @param proxies the trusted proxies
 */
public record ForwardedHeader(String name, TrustedProxies proxies) {
    private static final String FOR = "for=";

    /** An IPv4 or bracketed IPv6 address with a port, which may be obfuscated. */
    private static final Pattern WITH_PORT = Pattern.compile("([\\d.]+|\\[[^]]+]):[\\w.-]+");

    public ForwardedHeader(String name, List<AddressRange> proxies) {
        this(name, new TrustedProxies(proxies));
    }

    /** Returns whether this peer is a trusted proxy. */
    public boolean trusts(@Nullable SocketAddress peer) {
        return peer instanceof InetSocketAddress socket && proxies.contains(socket.getAddress());
    }

    /**
     * Returns the client's address with port 0, or null if the header is missing or invalid. Each proxy appends the
     * address of its peer, so the client is the last entry that is not a trusted proxy. It may have forged earlier ones.
     *
     * @param values all values of the header, in order
     */
    public @Nullable InetSocketAddress client(List<String> values) {
        String header = String.join(",", values);
        boolean isStandard = name.equals("forwarded");
        InetSocketAddress client = null;
        for (String entry : splitFromEnd(header, ',')) {
            if (isStandard && entry.isEmpty()) {
                continue; // RFC 9110, 5.6.1.2
            }
            client = address(isStandard ? forParameter(entry) : entry);
            if (!trusts(client)) {
                break;
            }
        }
        return client;
    }

    /**
     * Splits at the separators outside quoted strings, last part first. In this direction, an open quote from the client
     * cannot hide what a proxy has appended.
     */
    private static List<String> splitFromEnd(String text, char separator) {
        List<String> parts = new ArrayList<>();
        boolean quoted = false;
        int end = text.length();
        for (int i = end - 1; i >= 0; i--) {
            quoted ^= isQuote(text, i);
            if (!quoted && text.charAt(i) == separator) {
                parts.add(text.substring(i + 1, end).trim());
                end = i;
            }
        }
        parts.add(text.substring(0, end).trim());
        return parts;
    }

    /** Returns whether the character is a quote that no backslash escapes. */
    private static boolean isQuote(String text, int at) {
        if (text.charAt(at) != '"') {
            return false;
        }
        int start = at;
        while (start > 0 && text.charAt(start - 1) == '\\') {
            start--;
        }
        return (at - start) % 2 == 0;
    }

    /** Returns the empty string if the element is ambiguous. */
    private static String forParameter(String element) {
        List<String> found = splitFromEnd(element, ';').stream()
                .filter(pair -> pair.regionMatches(true, 0, FOR, 0, FOR.length()))
                .toList();
        boolean balanced = IntStream.range(0, element.length())
                                .filter(i -> isQuote(element, i))
                                .count()
                        % 2
                == 0;
        return found.size() == 1 && balanced
                ? found.get(0).substring(FOR.length()).replace("\"", "")
                : "";
    }

    private static @Nullable InetSocketAddress address(String node) {
        Matcher withPort = WITH_PORT.matcher(node);
        InetAddress address =
                NetUtil.createInetAddressFromIpAddressString(withPort.matches() ? withPort.group(1) : node);
        return address == null ? null : new InetSocketAddress(address, 0);
    }
}
