package io.covey.auth.hash;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;

/** Message digests with algorithms that every Java platform provides. */
public final class Digest {
    private Digest() {}

    /**
     * Returns the digest of the concatenated parts.
     *
     * @param algorithm the JCA name, such as SHA-512
     */
    public static byte[] of(String algorithm, byte[]... parts) {
        try {
            MessageDigest digest = MessageDigest.getInstance(algorithm);
            for (byte[] part : parts) {
                digest.update(part);
            }
            return digest.digest();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + algorithm, e);
        }
    }
}
