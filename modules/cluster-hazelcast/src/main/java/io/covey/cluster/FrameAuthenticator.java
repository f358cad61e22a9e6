package io.covey.cluster;

import io.covey.grid.ClusterSecret;
import io.vertx.core.MultiMap;
import io.vertx.core.eventbus.DeliveryOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Seals the frames between nodes, so that nobody without the cluster's secret can send any. A seal has the frame's number and a MAC, and travels as a header of the
 * event bus, which nodes without a secret ignore. Only the link's event loop uses this.
 */
final class FrameAuthenticator {
    static final String HEADER = "covey-seal";

    /** A seal by the secret that replaces the one of the first seal. Nodes that do not know that secret yet ignore it. */
    static final String NEWER_HEADER = "covey-newer-seal";

    /** Stands for the number of a frame whose seal is missing or wrong. */
    static final long BROKEN = -1;

    /** Stands for the number of a frame that needs no seal. */
    static final long UNSEALED = 0;

    private static final byte PURPOSE = 3;
    private static final int SEAL_BYTES = Long.BYTES + ClusterSecret.MAC_BYTES;

    private final @Nullable ClusterSecret secret;
    private long sent;

    /** @param secret null for a cluster without one */
    FrameAuthenticator(@Nullable ClusterSecret secret) {
        this.secret = secret;
    }

    boolean areUsed() {
        return secret != null;
    }

    /** The options with which a frame is sent to a node. Only for a cluster with a secret. */
    DeliveryOptions sealed(String nodeId, byte[] frame) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(++sent).array();
        ClusterSecret known = Objects.requireNonNull(secret);
        ClusterSecret former = known.former();
        DeliveryOptions options = new DeliveryOptions();
        if (former != null) {
            options.addHeader(NEWER_HEADER, seal(known, number, nodeId, frame));
        }
        return options.addHeader(HEADER, seal(former == null ? known : former, number, nodeId, frame));
    }

    private static String seal(ClusterSecret by, byte[] number, String nodeId, byte[] frame) {
        byte[] seal = ByteBuffer.allocate(SEAL_BYTES)
                .put(number)
                .put(by.mac(PURPOSE, number, bytes(nodeId), frame))
                .array();
        return Base64.getEncoder().encodeToString(seal);
    }

    /** The number of a frame with these headers, as {@link #numberOf} tells it. */
    long numberIn(MultiMap headers, String nodeId, byte[] frame) {
        String newer = headers.get(NEWER_HEADER);
        long number = newer == null ? BROKEN : numberOf(newer, nodeId, frame);
        return number == BROKEN ? numberOf(headers.get(HEADER), nodeId, frame) : number;
    }

    /**
     * The number of a frame that this node has received, or {@link #BROKEN}, or {@link #UNSEALED}.
     *
     * @param nodeId of this node
     */
    long numberOf(@Nullable String header, String nodeId, byte[] frame) {
        if (secret == null || header == null && !secret.isRequired()) {
            return UNSEALED;
        }
        ByteBuffer seal = header == null ? ByteBuffer.allocate(0) : decoded(header);
        if (seal.remaining() != SEAL_BYTES) {
            return BROKEN;
        }
        byte[] number = new byte[Long.BYTES];
        byte[] mac = new byte[ClusterSecret.MAC_BYTES];
        seal.get(number).get(mac);
        boolean isProved = secret.provedBy(mac, PURPOSE, number, bytes(nodeId), frame) != null;
        return isProved ? ByteBuffer.wrap(number).getLong() : BROKEN;
    }

    private static ByteBuffer decoded(String header) {
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(header));
        } catch (IllegalArgumentException notBase64) {
            return ByteBuffer.allocate(0);
        }
    }

    private static byte[] bytes(String nodeId) {
        return nodeId.getBytes(StandardCharsets.US_ASCII);
    }
}
