package io.covey.connection.spi;

import io.covey.bucket.model.Will;
import io.covey.protocol.packet.Connect;
import org.jspecify.annotations.Nullable;

/**
 * A request to open the session for a validated, authenticated CONNECT.
 *
 * @param clientId the client's own id or the assigned one
 * @param expirySeconds the effective Session Expiry Interval, 0 to 0xFFFFFFFF
 * @param receiveMaximum how many unacknowledged QoS 1 and 2 messages the client accepts
 */
public record OpenRequest(
        Connect connect,
        String clientId,
        boolean cleanStart,
        long expirySeconds,
        int receiveMaximum,
        @Nullable Will will) {
    /** Returns whether the session outlives its connection. */
    public boolean persistent() {
        return expirySeconds > 0;
    }
}
