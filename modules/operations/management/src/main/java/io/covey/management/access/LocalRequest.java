package io.covey.management.access;

import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.SocketAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Recognises requests from the node's own host. */
final class LocalRequest {
    private static final Pattern PORT = Pattern.compile(":\\d*$");
    private static final Pattern LITERAL = Pattern.compile("\\[.*]|\\d{1,3}(\\.\\d{1,3}){3}");
    private static final Set<String> PROXY_HEADERS = Set.of("forwarded", "via", "x-real-ip");

    private LocalRequest() {}

    /**
     * Returns whether the client's address is a loopback address or equals the server's. Requests with a forwarding
     * header are not local. A local proxy that adds no such header, which is the default in nginx and HAProxy, cannot
     * be detected.
     */
    static boolean isFromThisHost(HttpServerRequest request) {
        SocketAddress remote = request.remoteAddress();
        SocketAddress local = request.localAddress();
        if (remote == null || remote.hostAddress() == null || isForwarded(request)) {
            return false;
        }
        try {
            return InetAddress.getByName(remote.hostAddress()).isLoopbackAddress()
                    || local != null && remote.hostAddress().equals(local.hostAddress());
        } catch (UnknownHostException notAnAddress) {
            return false;
        }
    }

    private static boolean isForwarded(HttpServerRequest request) {
        return request.headers().names().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name -> name.startsWith("x-forwarded-") || PROXY_HEADERS.contains(name));
    }

    /**
     * Returns whether the Host header names this machine. This blocks DNS rebinding, in which an attacker's domain
     * resolves to this machine: the browser treats the request as same-origin, but still sends the attacker's domain as
     * the Host.
     */
    static boolean hasNameOfThisHost(HttpServerRequest request, Set<String> hosts) {
        String header = request.getHeader(HttpHeaders.HOST);
        return header == null || isNameOfThisHost(header, hosts); // null only in HTTP/1.0, which browsers do not use
    }

    /** Returns whether {@code host[:port]} is an address or a name of this machine, which DNS rebinding cannot use. */
    static boolean isNameOfThisHost(String authority, Set<String> hosts) {
        String name = PORT.matcher(authority).replaceFirst("").toLowerCase(Locale.ROOT);
        return LITERAL.matcher(name).matches()
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || hosts.contains(name);
    }
}
