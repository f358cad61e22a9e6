package io.covey.auth;

import io.covey.broker.Peer;
import io.covey.protocol.Connect;
import org.jspecify.annotations.Nullable;

/** A client that asks to connect: what it says of itself, and what the listener knows of it. */
record AuthRequest(Connect connect, Peer peer) {
    private static final byte[] NO_PASSWORD = {};

    @Nullable
    String userName() {
        return connect.userName();
    }

    String clientId() {
        return connect.clientId();
    }

    /** The password; empty where the client sent none. Not to be modified. */
    byte[] password() {
        byte[] password = connect.password();
        return password == null ? NO_PASSWORD : password;
    }

    /** Whether the client says nothing to prove who it is. */
    boolean isAnonymous() {
        return connect.userName() == null && connect.password() == null;
    }

    /** The client's IP address. */
    String host() {
        int port = peer.address().lastIndexOf(':');
        String host = port < 0 ? peer.address() : peer.address().substring(0, port);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
