package io.covey.auth.hash;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Computes MACs that represent secrets in memory, so that the secrets themselves need not be stored. Thread-safe. */
public final class SecretMac {
    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /** Uses a random key. */
    public SecretMac() {
        this(drawn());
    }

    public SecretMac(byte[] key) {
        this.key = new SecretKeySpec(key, ALGORITHM);
    }

    private static byte[] drawn() {
        byte[] drawn = new byte[32];
        new SecureRandom().nextBytes(drawn);
        return drawn;
    }

    /**
     * Returns the MAC of a secret and some names.
     *
     * @param names must not contain U+0000, which separates them
     */
    public byte[] of(byte[] secret, String... names) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            for (String name : names) {
                mac.update(name.getBytes(StandardCharsets.UTF_8));
                mac.update((byte) 0);
            }
            return mac.doFinal(secret);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + ALGORITHM, e);
        }
    }

    /** Returns the MAC of a secret and some names, in Base64. */
    public String text(byte[] secret, String... names) {
        return Base64.getEncoder().encodeToString(of(secret, names));
    }
}
