package io.covey.benchmarks.report;

import java.net.InetSocketAddress;

/** The address of a broker node: {@code host:port}, with an IPv6 host in brackets. */
public record NodeAddress(String host, int port) {

    /** @throws IllegalArgumentException if the text is not a valid {@code host:port} */
    public static NodeAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException("'" + text + "' is not host:port");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        int port = portNumber(text.substring(colon + 1));
        if (host.isEmpty() || port < 1 || port > 65_535) {
            throw new IllegalArgumentException("'" + text + "' is not host:port with a port of 1 to 65535");
        }
        return new NodeAddress(host, port);
    }

    private static int portNumber(String digits) {
        return digits.matches("[0-9]{1,5}") ? Integer.parseInt(digits) : -1;
    }

    /** Returns whether the node is on loopback, so that connections can use any source address in 127.0.0.0/8. */
    boolean isLoopback() {
        return host.equals("localhost") || host.startsWith("127.");
    }

    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(host, port);
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
