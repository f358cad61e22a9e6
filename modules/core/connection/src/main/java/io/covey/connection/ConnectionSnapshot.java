package io.covey.connection;

import io.covey.protocol.ProtocolVersion;

/**
 * A snapshot of a connection for the management API.
 *
 * @param connectedAtMillis the cluster time of the CONNACK
 * @param keepAliveSeconds the effective Keep Alive, 0 for none
 * @param expirySeconds the effective Session Expiry Interval
 * @param receiveMaximum the maximum number of unacknowledged QoS 1 and 2 messages sent to the client
 * @param inFlight the current number of unacknowledged messages
 * @param waiting the messages buffered until the window has space or the socket is writable
 * @param publishesPending the client's publishes that the broker is still processing
 * @param writable whether the socket accepts more data
 */
public record ConnectionSnapshot(
        String clientId,
        ProtocolVersion version,
        long connectedAtMillis,
        int keepAliveSeconds,
        long expirySeconds,
        int receiveMaximum,
        int inFlight,
        int waiting,
        int publishesPending,
        boolean writable) {}
