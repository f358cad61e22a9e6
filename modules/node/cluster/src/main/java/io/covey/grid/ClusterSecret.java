package io.covey.grid;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.List;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The shared secret of a cluster. It never leaves the process: nodes authenticate each other with MACs. Thread-safe.
 */
public final class ClusterSecret {
    /** The length of a MAC in bytes. */
    public static final int MAC_BYTES = 32;

    private static final String HMAC = "HmacSHA256";

    private final SecretKeySpec key;
    private final boolean isRequired;
    private final @Nullable ClusterSecret former;
    private volatile @Nullable ClusterSecret successor;

    private ClusterSecret(SecretKeySpec key, boolean isRequired, @Nullable ClusterSecret former) {
        this.key = key;
        this.isRequired = isRequired;
        this.former = former;
    }

    /**
     * Creates the secret from the key that was derived from its text.
     *
     * @param isRequired whether unauthenticated nodes are rejected; false while a rolling restart introduces the secret
     */
    public static ClusterSecret of(byte[] key, boolean isRequired) {
        return new ClusterSecret(new SecretKeySpec(key, HMAC), isRequired, null);
    }

    /**
     * Returns this secret with its predecessor, for a secret rotation. Nodes that know only the previous secret are
     * accepted, and this node authenticates to them with it.
     */
    public ClusterSecret replacing(ClusterSecret replaced) {
        return new ClusterSecret(key, isRequired, replaced);
    }

    /** Makes {@link #current} return another secret, which a reload has read. */
    public void rotateTo(ClusterSecret next) {
        successor = next;
    }

    /** Returns the secret to use for a new connection or frame: this one, or the latest of {@link #rotateTo}. */
    public ClusterSecret current() {
        ClusterSecret next = successor;
        return next == null ? this : next;
    }

    /** Returns the previous secret during a rotation, or null. */
    public @Nullable ClusterSecret former() {
        return former;
    }

    /** Returns whether unauthenticated nodes are rejected. */
    public boolean isRequired() {
        return isRequired;
    }

    /**
     * Computes the MAC of the concatenated parts.
     *
     * @param purpose a domain separator, so that a MAC for one message type is not valid for another
     * @param parts the length of each must be determined by the purpose or by the preceding parts
     */
    public byte[] mac(byte purpose, byte[]... parts) {
        return mac(purpose, wrap(parts));
    }

    private static List<ByteBuffer> wrap(byte[]... parts) {
        return Stream.of(parts).map(ByteBuffer::wrap).toList();
    }

    /**
     * Like {@link #mac(byte, byte[]...)}, for the remaining bytes of buffers, which are neither copied nor consumed.
     */
    public byte[] mac(byte purpose, List<ByteBuffer> parts) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            mac.update(purpose);
            for (ByteBuffer part : parts) {
                mac.update(part.duplicate());
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has " + HMAC, e);
        }
    }

    /**
     * Verifies a MAC. Returns the secret that produced it (the current or the previous one), or null if it is invalid.
     */
    public @Nullable ClusterSecret verify(byte[] mac, byte purpose, byte[]... parts) {
        return verify(mac, purpose, wrap(parts));
    }

    /** Like {@link #verify(byte[], byte, byte[]...)}, for the remaining bytes of buffers. */
    public @Nullable ClusterSecret verify(byte[] mac, byte purpose, List<ByteBuffer> parts) {
        if (MessageDigest.isEqual(mac, mac(purpose, parts))) {
            return this;
        }
        return former == null ? null : former.verify(mac, purpose, parts);
    }
}
