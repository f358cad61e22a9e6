package io.covey.connection.settings;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.topic.Namespace;

/**
 * The parameters negotiated at CONNECT.
 *
 * @param bridge whether the client set the non-standard bridge bit, which preserves the RETAIN flag on its deliveries
 * @param clientId the client's own id or the assigned one; scoped once a tenant's client is authenticated
 * @param assigned whether the broker assigned the client id
 * @param keepAliveSeconds the effective Keep Alive, 0 for none
 * @param serverKeepAlive whether the broker overrode the client's Keep Alive
 * @param expiryAskedSeconds the Session Expiry Interval requested in CONNECT, 0 if absent
 * @param expirySeconds the effective Session Expiry Interval, 0 to 0xFFFFFFFF
 * @param receiveMaximum the maximum number of unacknowledged QoS 1 and 2 messages sent to the client
 * @param maximumPacketBytes the client's Maximum Packet Size, or {@link #NO_PACKET_LIMIT}
 * @param topicAliasMaximum the client's Topic Alias Maximum
 * @param problemInformation whether the client accepts Reason Strings in any packet
 * @param responseInformation whether the client requested Response Information
 * @param persistent whether the session's queue is stored in a bucket, because the session outlives this connection or
 *     was resumed from an earlier one
 */
public record ConnectionParameters(
        ProtocolVersion version,
        boolean bridge,
        String clientId,
        boolean assigned,
        int keepAliveSeconds,
        boolean serverKeepAlive,
        long expiryAskedSeconds,
        long expirySeconds,
        int receiveMaximum,
        long maximumPacketBytes,
        int topicAliasMaximum,
        boolean problemInformation,
        boolean responseInformation,
        boolean persistent) {
    /** The {@link #maximumPacketBytes} of a client that sets no Maximum Packet Size. */
    public static final long NO_PACKET_LIMIT = Long.MAX_VALUE;

    /** Returns whether packets carry properties and reason codes. */
    public boolean isV5() {
        return version.isV5();
    }

    /** Returns a copy for a resumed session, which is always persistent. */
    public ConnectionParameters resumed() {
        return with(clientId, true);
    }

    /** Returns a copy with the scoped form of the client id. */
    public ConnectionParameters in(Namespace namespace) {
        return namespace.isTenant() ? with(namespace.id(clientId), persistent) : this;
    }

    /** Returns the client id as the client knows it. */
    public String localId() {
        return Namespace.isScoped(clientId) ? Namespace.local(clientId) : clientId;
    }

    private ConnectionParameters with(String id, boolean isPersistent) {
        return new ConnectionParameters(
                version,
                bridge,
                id,
                assigned,
                keepAliveSeconds,
                serverKeepAlive,
                expiryAskedSeconds,
                expirySeconds,
                receiveMaximum,
                maximumPacketBytes,
                topicAliasMaximum,
                problemInformation,
                responseInformation,
                isPersistent);
    }
}
