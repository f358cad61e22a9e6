package io.covey.tls;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Derives 256-bit keys from the cluster secret with PBKDF2. A derivation takes up to seconds of CPU time, so the keys
 * are cached: a rotation derives only those of the new secret. Thread-safe.
 */
public final class DerivedKeys {
    /** A node has two keys per secret, and knows two secrets during a rotation. */
    static final int CACHED_MAX = 4;

    private static final int KEY_BITS = 256;

    /** In the order of their last use. */
    private static final Map<Input, byte[]> CACHE = new LinkedHashMap<>();

    private record Input(String secret, String salt, int iterations) {}

    private DerivedKeys() {}

    /** Returns the key for these inputs. Blocks. */
    public static byte[] of(String secret, String salt, int iterations) {
        return cached(secret, salt, iterations).clone();
    }

    static synchronized byte[] cached(String secret, String salt, int iterations) {
        Input input = new Input(secret, salt, iterations);
        byte[] key = CACHE.remove(input);
        if (key == null) {
            key = derive(input);
        }
        CACHE.put(input, key);
        if (CACHE.size() > CACHED_MAX) {
            CACHE.remove(CACHE.keySet().iterator().next());
        }
        return key;
    }

    private static byte[] derive(Input input) {
        byte[] salt = input.salt().getBytes(StandardCharsets.UTF_8);
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(input.secret().toCharArray(), salt, input.iterations(), KEY_BITS))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has PBKDF2", e);
        }
    }
}
