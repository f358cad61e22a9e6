package io.covey.broker.spi;

import io.covey.protocol.Identity;
import io.covey.protocol.ProtocolVersion;
import org.jspecify.annotations.Nullable;

/**
 * Identifies a client for the log and the management API, as far as it is known. Valid only during the call that
 * receives it.
 */
public interface ClientName {
    /** Returns the client id, or the empty string before CONNECT. */
    String clientId();

    /** Returns the User Name that the client has claimed, or the empty string if there is none. */
    String userName();

    /** Returns who the client is, as far as authentication has established it. */
    default Identity identity() {
        return Identity.unverified(userName());
    }

    /** Returns the client's address and port. */
    String remoteAddress();

    /** Returns the MQTT version, or null before a valid CONNECT. */
    @Nullable
    ProtocolVersion version();

    /** Returns the name of the listener that accepted the connection. */
    String listener();
}
