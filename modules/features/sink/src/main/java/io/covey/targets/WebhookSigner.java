package io.covey.targets;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs requests as the Standard Webhooks specification defines, once with each key. Thread-safe. */
final class WebhookSigner {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int KEY_BYTES_MIN = 24;
    private static final String SYNTAX = "whsec_ followed by at least " + KEY_BYTES_MIN
            + " random bytes in Base64, such as the output of: echo whsec_$(openssl rand -base64 32)";

    private final List<Mac> macs = new ArrayList<>();

    /**
     * @param secrets one or more keys, separated by spaces
     * @throws IllegalArgumentException if a key is invalid; the message says what is expected
     */
    WebhookSigner(String secrets) {
        for (String secret : secrets.split("\\s+")) {
            try {
                Mac mac = Mac.getInstance(ALGORITHM);
                mac.init(new SecretKeySpec(key(secret), ALGORITHM));
                macs.add(mac);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("every JVM has " + ALGORITHM, e);
            }
        }
    }

    private static byte[] key(String secret) {
        byte[] key;
        try {
            key = Base64.getDecoder().decode(secret.replaceFirst("^whsec_", ""));
        } catch (IllegalArgumentException notBase64) { // its message would quote a part of the key
            throw new IllegalArgumentException(SYNTAX);
        }
        if (key.length < KEY_BYTES_MIN) {
            throw new IllegalArgumentException(SYNTAX);
        }
        return key;
    }

    /** Returns the value of the {@code webhook-signature} header. */
    synchronized String sign(String id, long timestampSeconds, byte[] body) {
        StringJoiner signatures = new StringJoiner(" ");
        for (Mac mac : macs) {
            mac.update((id + "." + timestampSeconds + ".").getBytes(US_ASCII));
            signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
        }
        return signatures.toString();
    }
}
