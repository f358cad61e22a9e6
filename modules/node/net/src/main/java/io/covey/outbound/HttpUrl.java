package io.covey.outbound;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An {@code http} or {@code https} URL. Unlike {@link URI#getHost}, it accepts {@code _} in host names, which Docker
 * Compose produces.
 *
 * @param host without the brackets of an IPv6 address
 * @param userInfo the decoded {@code user:password}, or the empty string
 */
record HttpUrl(URI uri, boolean tls, String host, int port, String userInfo) {
    private static final int PORT_MAX = 65_535;
    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(?<user>[^@]*)@)?(?:(?<name>[\\w.-]+)|\\[(?<ipv6>[^]]+)])(?::(?<port>\\d{1,5})?)?");

    /** Returns null if the text is not such a URL. */
    static @Nullable HttpUrl parse(String text) {
        try {
            return of(new URI(text));
        } catch (URISyntaxException malformed) {
            return null;
        }
    }

    private static @Nullable HttpUrl of(URI uri) {
        boolean tls = "https".equalsIgnoreCase(uri.getScheme());
        Matcher parts = AUTHORITY.matcher(uri.getRawAuthority() == null ? "" : uri.getRawAuthority());
        if (!tls && !"http".equalsIgnoreCase(uri.getScheme()) || !parts.matches()) {
            return null;
        }
        int port = parts.group("port") != null ? Integer.parseInt(parts.group("port")) : tls ? 443 : 80;
        String host = parts.group("name") != null ? parts.group("name") : parts.group("ipv6");
        String user = parts.group("user") == null ? "" : parts.group("user").replace("+", "%2B");
        return port == 0 || port > PORT_MAX
                ? null
                : new HttpUrl(
                        URI.create(uri.toASCIIString()),
                        tls,
                        host.toLowerCase(Locale.ROOT),
                        port,
                        URLDecoder.decode(user, StandardCharsets.UTF_8));
    }

    /** Returns the target of a {@code Location} header, or null if it is not an HTTP URL. */
    @Nullable
    HttpUrl resolve(String location) {
        try {
            URI base = uri.getRawPath().isEmpty() ? uri.resolve("/") : uri;
            return of(base.resolve(new URI(location)));
        } catch (URISyntaxException malformed) {
            return null;
        }
    }

    /** Returns the path and query for the request line. */
    String target() {
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
    }

    /** Returns the host in the form used in the Host header. */
    String uriHost() {
        return host.indexOf(':') < 0 ? host : "[" + host + "]";
    }

    /** Returns scheme, host and port. The other parts may contain credentials. */
    String origin() {
        return (tls ? "https://" : "http://") + uriHost() + ":" + port;
    }

    @Override
    public String toString() {
        return origin();
    }
}
