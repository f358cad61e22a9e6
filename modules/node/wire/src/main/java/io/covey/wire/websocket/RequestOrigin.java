package io.covey.wire.websocket;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.NetUtil;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Classifies the Origin header of a WebSocket upgrade. A browser lets every web page open a WebSocket to any address,
 * including the user's own machine, and only this header reveals the page (cross-site WebSocket hijacking).
 */
enum RequestOrigin {
    /** No web page: the header is absent, or a client library has made it up. */
    PROGRAM,
    /** A page of the host and port that the client connects to. */
    OWN_PAGE,
    /** Any other page. */
    FOREIGN_PAGE;

    /** What a browser sends for a page. Libraries for microcontrollers send {@code file://} or their project's URL. */
    private static final Pattern OF_PAGE = Pattern.compile("([a-z][a-z0-9+.-]*)://([^/]+)");

    private static final Pattern PORT = Pattern.compile(":\\d+$");

    static RequestOrigin of(HttpHeaders headers) {
        String origin = headers.get(HttpHeaderNames.ORIGIN, "").toLowerCase(Locale.ROOT);
        Matcher page = OF_PAGE.matcher(origin);
        if (!page.matches()) {
            // Any site can get null, with a sandboxed frame. Some browsers send file:// for a local page.
            return origin.equals("null") || (!origin.isEmpty() && isFromBrowser(headers)) ? FOREIGN_PAGE : PROGRAM;
        }
        boolean isSecure = page.group(1).equals("https");
        String authority = page.group(2);
        String target = headers.get(HttpHeaderNames.HOST, "").toLowerCase(Locale.ROOT);
        String host = PORT.matcher(target).replaceFirst("");
        if (!isFromBrowser(headers)) { // Paho and Netty derive an origin from the URL, some libraries without its port
            return authority.equals(target) || authority.equals(host) || hasDefaultPort(authority, target)
                    ? PROGRAM
                    : FOREIGN_PAGE;
        }
        boolean isSameOrigin = authority.equals(target) || target.equals(authority + (isSecure ? ":443" : ":80"));
        // With DNS rebinding, a foreign page has the listener's address under its own name. A certificate prevents
        // that.
        return isSameOrigin && (isSecure || isAddress(host)) ? OWN_PAGE : FOREIGN_PAGE;
    }

    private static boolean hasDefaultPort(String authority, String target) {
        return authority.equals(target + ":80") || authority.equals(target + ":443");
    }

    /** Every browser sends these headers with an upgrade, and a page cannot remove them. */
    private static boolean isFromBrowser(HttpHeaders headers) {
        return headers.get(HttpHeaderNames.USER_AGENT, "").startsWith("Mozilla/")
                || headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
    }

    private static boolean isAddress(String host) {
        return host.equals("localhost") || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }
}
