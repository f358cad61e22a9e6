package io.covey.plugin;

/** Authenticates MQTT clients, as one method in the node's authentication chain. */
@FunctionalInterface
public interface Authenticator {
    /**
     * Decides on a CONNECT that no earlier method has recognized, including one without credentials.
     *
     * <p>The method may block. It runs on up to {@code plugins.NAME.auth-threads} threads concurrently, and is interrupted
     * after {@code plugins.NAME.auth-timeout}. If it throws, returns null or times out, the client is refused with 0x88
     * (Server unavailable), and neither a later method nor anonymous access is tried.
     */
    AuthResult authenticate(AuthRequest request) throws Exception;
}
