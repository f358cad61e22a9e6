package io.covey.wire.settings;

import io.covey.config.AddressRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of one listener.
 *
 * @param name identifies the listener in logs and metrics; unique within a node
 * @param hosts the bind addresses, such as {@code 0.0.0.0}; IPv6 addresses are in brackets
 * @param port the port on all addresses; 0 selects a free port, see {@code MqttListeners.port}
 * @param webSocketPaths the paths that accept WebSocket upgrades, with or without a trailing slash; ignored for TCP
 * @param tls null for a plaintext listener
 * @param allowedOrigins the allowed WebSocket origins, such as {@code https://app.example}, or {@code *}. If it is
 *     empty, a foreign web page must authenticate. Clients that are not web pages are always allowed
 * @param proxies the trusted proxies, which must send a PROXY protocol header; empty if clients connect directly
 * @param proxiedIdentity how a plaintext listener derives the identity from a client certificate that the proxy
 *     verified; null to use the values in CONNECT
 * @param forwarded how trusted HTTP proxies pass the address of a WebSocket client; null to use the peer's address
 * @param socket the Unix domain socket that replaces the bind addresses and the port, or null
 * @param userNameAsClientId whether the user name in CONNECT replaces the client id
 * @param family the IP versions of the peers that may connect
 */
public record ListenerSettings(
        String name,
        Type type,
        List<String> hosts,
        int port,
        List<String> webSocketPaths,
        Limits limits,
        @Nullable TlsSettings tls,
        TrustedProxies proxies,
        @Nullable CertificateIdentity proxiedIdentity,
        List<String> allowedOrigins,
        @Nullable ForwardedHeader forwarded,
        @Nullable UnixSocket socket,
        boolean userNameAsClientId,
        AddressFamily family) {
    /** The default paths of common client libraries and other brokers. */
    private static final List<String> USUAL_PATHS = List.of("/mqtt", "/ws", "/");

    private static final int PORT_MAX = 65_535;

    /** The transport under MQTT. */
    public enum Type {
        /** A byte stream: TCP or a Unix domain socket. */
        TCP,
        WEBSOCKET
    }

    /**
     * The per-connection limits and the connection limit of a listener.
     *
     * @param packetBytesMax larger packets are rejected with reason code 0x95
     * @param connectBytesMax the maximum size of CONNECT, and of the input buffered before CONNACK
     * @param userPropertiesMax packets with more User Properties are rejected with reason code 0x97
     * @param connectionsMax further connections are closed on accept
     * @param writeHighBytes the write buffer's high-water mark: above it, the broker sends no messages until the buffer
     *     has drained to half
     */
    public record Limits(
            int packetBytesMax, int connectBytesMax, int userPropertiesMax, int connectionsMax, int writeHighBytes) {
        /**
         * The defaults: 1 MiB per packet, 128 KiB per CONNECT, 256 User Properties, unlimited connections, a 64 KiB
         * high-water mark.
         */
        public static final Limits DEFAULT = new Limits(
                /* packetBytesMax= */ 1 << 20,
                /* connectBytesMax= */ 1 << 17,
                /* userPropertiesMax= */ 256,
                /* connectionsMax= */ Integer.MAX_VALUE,
                /* writeHighBytes= */ 1 << 16);

        public Limits {
            if (packetBytesMax < 2
                    || connectBytesMax < 2
                    || userPropertiesMax < 0
                    || connectionsMax < 1
                    || writeHighBytes < 2) {
                throw new IllegalArgumentException("a limit of a listener is too small: " + packetBytesMax + ", "
                        + connectBytesMax + ", " + userPropertiesMax + ", " + connectionsMax + ", " + writeHighBytes);
            }
        }

        /** Returns a copy with the given packet limits. */
        public Limits withPackets(int bytesMax, int connectBytes, int userProperties) {
            return new Limits(bytesMax, connectBytes, userProperties, connectionsMax, writeHighBytes);
        }

        /** Returns a copy with the given connection limit. */
        public Limits withConnectionsMax(int max) {
            return new Limits(packetBytesMax, connectBytesMax, userPropertiesMax, max, writeHighBytes);
        }

        /** Returns a copy with the given write buffer high-water mark. */
        public Limits withWriteHighBytes(int bytes) {
            return new Limits(packetBytesMax, connectBytesMax, userPropertiesMax, connectionsMax, bytes);
        }
    }

    public ListenerSettings {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("listener " + name + ": port " + port + " is not between 0 and 65535");
        }
        hosts = List.copyOf(hosts);
        webSocketPaths = List.copyOf(webSocketPaths);
        allowedOrigins = List.copyOf(allowedOrigins);

        if (hosts.isEmpty() || webSocketPaths.isEmpty()) {
            throw new IllegalArgumentException("listener " + name + ": at least one address and one path are required");
        }
        for (String path : webSocketPaths) {
            if (!path.startsWith("/")) {
                throw new IllegalArgumentException("listener " + name + ": path " + path + " does not begin with /");
            }
        }
    }

    /** Returns the settings of a TCP listener with the default limits. */
    public static ListenerSettings tcp(String name, String host, int port) {
        return new ListenerSettings(
                name,
                Type.TCP,
                List.of(host),
                port,
                USUAL_PATHS,
                Limits.DEFAULT,
                null,
                new TrustedProxies(List.of()),
                null,
                List.of(),
                null,
                null,
                false,
                AddressFamily.ANY);
    }

    /** Returns the settings of a WebSocket listener with the default paths and limits. */
    public static ListenerSettings webSocket(String name, String host, int port) {
        return new ListenerSettings(
                name,
                Type.WEBSOCKET,
                List.of(host),
                port,
                USUAL_PATHS,
                Limits.DEFAULT,
                null,
                new TrustedProxies(List.of()),
                null,
                List.of(),
                null,
                null,
                false,
                AddressFamily.ANY);
    }

    /** Returns a copy with the given limits. */
    public ListenerSettings with(Limits other) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                other,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy with the given bind addresses. */
    public ListenerSettings on(List<String> addresses) {
        return new ListenerSettings(
                name,
                type,
                addresses,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy with the given WebSocket paths. */
    public ListenerSettings at(List<String> paths) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                paths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy with the given TLS settings. */
    public ListenerSettings secured(TlsSettings by) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                by,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy that expects the PROXY protocol from the given addresses. */
    public ListenerSettings behind(List<AddressRange> others) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                new TrustedProxies(others),
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy that takes client identities from certificates verified by the proxies. */
    public ListenerSettings namedByProxies(@Nullable CertificateIdentity identity) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                identity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy that allows only the given WebSocket origins. */
    public ListenerSettings forPagesOf(List<String> origins) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                origins,
                forwarded,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns a copy that takes the addresses of WebSocket clients from the given header. */
    public ListenerSettings forwardedBy(@Nullable ForwardedHeader header) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                header,
                socket,
                userNameAsClientId,
                family);
    }

    /** Returns the settings of a listener on a Unix domain socket, whose only address is the path, with port 0. */
    public static ListenerSettings unix(String name, UnixSocket socket) {
        return new ListenerSettings(
                name,
                Type.TCP,
                List.of(socket.file().toString()),
                0,
                USUAL_PATHS,
                Limits.DEFAULT,
                null,
                new TrustedProxies(List.of()),
                null,
                List.of(),
                null,
                socket,
                false,
                AddressFamily.ANY);
    }

    /** Returns a copy that serves only these IP versions. */
    public ListenerSettings withFamily(AddressFamily served) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                userNameAsClientId,
                served);
    }

    /** Returns a copy that does or does not replace client ids with user names. */
    public ListenerSettings withUserNameAsClientId(boolean replaces) {
        return new ListenerSettings(
                name,
                type,
                hosts,
                port,
                webSocketPaths,
                limits,
                tls,
                proxies,
                proxiedIdentity,
                allowedOrigins,
                forwarded,
                socket,
                replaces,
                family);
    }

    /** Changes what an open listener can change for its next connections. It ignores what it does not use. Thread-safe. */
    public void adjust(TlsProfile profile, List<AddressRange> proxyAddresses) {
        if (tls != null) {
            tls.profile().set(profile);
        }
        proxies.replace(proxyAddresses);
        if (forwarded != null) {
            forwarded.proxies().replace(proxyAddresses);
        }
    }
}
