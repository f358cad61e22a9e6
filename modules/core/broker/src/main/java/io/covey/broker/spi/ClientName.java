package io.covey.broker.spi;

import io.covey.protocol.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client for the log and the management API, as far as it is known. Valid only during the call that
 * receives it.
 */
public interface ClientName {
    /** Returns the client id, or the empty string before CONNECT. */
    String clientId();

    /** Returns the User Name, or the empty string if there is none. */
    String userName();

    /** Returns the authenticated user that the ACL sees, or the empty string if there is none. */
    default String verifiedUser() {
        return "";
    }

    /** Returns the client's address and port. */
    String remoteAddress();

    /** Returns the MQTT version, or null before a valid CONNECT. */
    @Nullable
    ProtocolVersion version();

    /** Returns the name of the listener that accepted the connection. */
    String listener();
}
