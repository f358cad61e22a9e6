package io.covey.auth.hash;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * PBKDF2 (RFC 8018) on the JDK's HMAC, which uses the CPU's SHA instructions. The JDK's own PBKDF2 takes characters, but
 * an MQTT password may be any bytes. Bouncy Castle's would slow down authentication: it was measured at 2.5 times the CPU
 * time for SHA-256, 2 times for SHA-1 and 1.2 times for SHA-512 (JDK 17, AMD EPYC).
 */
public final class Pbkdf2 {
    /** Hashes with more iterations are rejected, since verifying one would tie up a thread for seconds. */
    public static final int ITERATIONS_MAX = 1_000_000;

    private Pbkdf2() {}

    /**
     * Derives a key from a password.
     *
     * @param algorithm the JCA name of the MAC, such as HmacSHA512
     * @param length the key length in bytes
     */
    public static byte[] key(String algorithm, byte[] password, byte[] salt, int iterations, int length) {
        try {
            Mac mac = Mac.getInstance(algorithm);
            // Java rejects an empty key. HMAC pads short keys with zeros, so a single zero byte is equivalent.
            mac.init(new SecretKeySpec(password.length == 0 ? new byte[1] : password, algorithm));
            int blocks = (length + mac.getMacLength() - 1) / mac.getMacLength();
            ByteBuffer key = ByteBuffer.allocate(blocks * mac.getMacLength());
            for (int block = 1; block <= blocks; block++) {
                key.put(block(mac, salt, iterations, block));
            }
            return Arrays.copyOf(key.array(), length);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + algorithm, e);
        }
    }

    private static byte[] block(Mac mac, byte[] salt, int iterations, int number) throws GeneralSecurityException {
        mac.update(salt);
        byte[] last =
                mac.doFinal(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
        byte[] sum = last.clone();
        for (int i = 1; i < iterations; i++) {
            mac.update(last);
            mac.doFinal(last, 0);
            for (int at = 0; at < sum.length; at++) {
                sum[at] ^= last[at];
            }
        }
        return sum;
    }
}
