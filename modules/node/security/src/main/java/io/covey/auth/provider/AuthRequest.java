package io.covey.auth.provider;

import io.covey.broker.spi.Peer;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.topic.Namespace;
import org.jspecify.annotations.Nullable;

/**
 * A request to authenticate: the client's CONNECT and what the listener knows about its connection.
 *
 * @param namespace that of the listener's fixed tenant, or else the global one
 */
public record AuthRequest(Connect connect, Peer peer, Namespace namespace) {
    private static final byte[] NO_PASSWORD = {};

    public AuthRequest(Connect connect, Peer peer) {
        this(connect, peer, Namespace.GLOBAL);
    }

    public @Nullable String userName() {
        return connect.userName();
    }

    public String clientId() {
        return connect.clientId();
    }

    /** Returns the password, or an empty array if there is none. It must not be modified. */
    public byte[] password() {
        byte[] password = connect.password();
        return password == null ? NO_PASSWORD : password;
    }

    /** Returns whether the client sent neither a user name nor a password. Some libraries send empty ones instead. */
    public boolean isAnonymous() {
        String user = connect.userName();
        return (user == null || user.isEmpty()) && password().length == 0;
    }

    /** Returns the client's IP address. */
    public String host() {
        int port = peer.address().lastIndexOf(':');
        String host = port < 0 ? peer.address() : peer.address().substring(0, port);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
