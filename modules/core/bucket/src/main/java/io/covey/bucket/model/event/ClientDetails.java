package io.covey.bucket.model.event;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * What client events report about a connection. The bucket keeps it, so that the events of a failed node's clients are
 * complete.
 *
 * @param node the name of the node that has the connection
 * @param identity the result of {@link io.covey.protocol.Identity#encode}
 * @param peerAddress the client's address and port
 * @param localAddress the address and port that the client connected to, or the empty string for an in-process client
 */
public record ClientDetails(
        String node,
        String listener,
        String identity,
        String peerAddress,
        String localAddress,
        long connectedAtMillis,
        Options options) {
    private static final int BYTES = 192;

    /**
     * The options of the client's CONNECT.
     *
     * @param protocolLevel 3, 4 or 5
     * @param bridge whether the client announced itself as an MQTT 3 bridge
     */
    public record Options(
            int protocolLevel,
            boolean bridge,
            boolean cleanStart,
            int keepAliveSeconds,
            int receiveMaximum,
            long expirySeconds) {}

    /** Returns the estimated heap size. Snapshots record the total, so the formula must not change. */
    public long bytes() {
        return BYTES
                + 2L * (node.length() + listener.length() + identity.length())
                + 2L * (peerAddress.length() + localAddress.length());
    }

    public ByteWriter write(ByteWriter out) {
        out.string(node).string(listener).string(identity).string(peerAddress).string(localAddress);
        out.i64(connectedAtMillis)
                .u8(options.protocolLevel)
                .bool(options.bridge)
                .bool(options.cleanStart);
        return out.varInt(options.keepAliveSeconds)
                .varInt(options.receiveMaximum)
                .varLong(options.expirySeconds);
    }

    public static ClientDetails read(ByteReader in) {
        return new ClientDetails(
                in.string(),
                in.string(),
                in.string(),
                in.string(),
                in.string(),
                in.i64(),
                new Options(in.u8(), in.bool(), in.bool(), in.varInt(), in.varInt(), in.varLong()));
    }
}
