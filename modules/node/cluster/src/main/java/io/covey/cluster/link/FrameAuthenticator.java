package io.covey.cluster.link;

import io.covey.grid.ClusterSecret;
import io.vertx.core.MultiMap;
import io.vertx.core.eventbus.DeliveryOptions;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates inter-node frames with the cluster secret. A seal consists of the frame number and a MAC. It is sent as
 * an event bus header, which nodes without a secret ignore. Confined to the link's event loop.
 */
public final class FrameAuthenticator {
    static final String HEADER = "covey-seal";

    /**
     * During a secret rotation, carries a second seal made with the new secret. Nodes without that secret ignore it.
     */
    static final String NEWER_HEADER = "covey-newer-seal";

    /** Returned instead of a frame number if the seal is missing or invalid. */
    static final long BROKEN = -1;

    /** Returned instead of a frame number if no seal is required. */
    static final long UNSEALED = 0;

    private static final byte PURPOSE = 3;
    private static final int SEAL_BYTES = Long.BYTES + ClusterSecret.MAC_BYTES;

    private final @Nullable ClusterSecret secret;
    private long sent;

    /** @param secret null if the cluster has none */
    FrameAuthenticator(@Nullable ClusterSecret secret) {
        this.secret = secret;
    }

    boolean isEnabled() {
        return secret != null;
    }

    /** Returns the delivery options that carry a frame's seal. Requires a secret. */
    DeliveryOptions sealed(String nodeId, byte[] frame) {
        return sealed(nodeId, List.of(ByteBuffer.wrap(frame)));
    }

    /** Like {@link #sealed(String, byte[])}, for a frame in several parts. */
    DeliveryOptions sealed(String nodeId, List<ByteBuffer> frame) {
        byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(++sent).array();
        ClusterSecret known = Objects.requireNonNull(secret).current();
        ClusterSecret former = known.former();
        DeliveryOptions options = new DeliveryOptions();
        if (former != null) {
            options.addHeader(NEWER_HEADER, seal(known, number, nodeId, frame));
        }
        return options.addHeader(HEADER, seal(former == null ? known : former, number, nodeId, frame));
    }

    private static String seal(ClusterSecret by, byte[] number, String nodeId, List<ByteBuffer> frame) {
        byte[] seal = ByteBuffer.allocate(SEAL_BYTES)
                .put(number)
                .put(by.mac(PURPOSE, signed(number, nodeId, frame)))
                .array();
        return Base64.getEncoder().encodeToString(seal);
    }

    /** Like {@link #numberOf}, but accepts a valid seal in either header. */
    long numberIn(MultiMap headers, String nodeId, ByteBuffer frame) {
        String newer = headers.get(NEWER_HEADER);
        long number = newer == null ? BROKEN : numberOf(newer, nodeId, frame);
        return number == BROKEN ? numberOf(headers.get(HEADER), nodeId, frame) : number;
    }

    /**
     * Verifies a received frame and returns its number, {@link #BROKEN} or {@link #UNSEALED}.
     *
     * @param nodeId the id of this node
     */
    long numberOf(@Nullable String header, String nodeId, ByteBuffer frame) {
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
        boolean isProved = secret.current().verify(mac, PURPOSE, signed(number, nodeId, List.of(frame))) != null;
        return isProved ? ByteBuffer.wrap(number).getLong() : BROKEN;
    }

    private static ByteBuffer decoded(String header) {
        try {
            return ByteBuffer.wrap(Base64.getDecoder().decode(header));
        } catch (IllegalArgumentException notBase64) {
            return ByteBuffer.allocate(0);
        }
    }

    private static List<ByteBuffer> signed(byte[] number, String nodeId, List<ByteBuffer> frame) {
        List<ByteBuffer> parts = new ArrayList<>(frame.size() + 2);
        parts.add(ByteBuffer.wrap(number));
        parts.add(ByteBuffer.wrap(nodeId.getBytes(StandardCharsets.US_ASCII)));
        parts.addAll(frame);
        return parts;
    }
}
