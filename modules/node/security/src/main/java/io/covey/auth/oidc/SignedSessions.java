package io.covey.auth.oidc;

import io.covey.auth.grant.ManagementRole;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs and verifies sessions that hold only a name, a role and an expiry. One takes the place of a provider's token that
 * is too large for a proxy's buffers, or that lacks the role. Thread-safe.
 */
final class SignedSessions {
    private static final String PREFIX = "covey.";

    private final OidcSettings settings;
    private final Supplier<String> clusterKey;

    /** @param clusterKey returns the random key that all nodes share, or the empty string while this node lacks it */
    SignedSessions(OidcSettings settings, Supplier<String> clusterKey) {
        this.settings = settings;
        this.clusterKey = clusterKey;
    }

    static boolean isOne(String token) {
        return token.startsWith(PREFIX);
    }

    boolean isAvailable() {
        return !clusterKey.get().isEmpty();
    }

    String sign(OidcUser user) {
        String content = PREFIX + user.role().name() + "." + user.expiresAtMillis() + "."
                + encode(user.name().getBytes(StandardCharsets.UTF_8));
        return content + "." + mac(content);
    }

    /** @throws OidcException if the session is forged or has expired */
    OidcUser verify(String token) {
        String content = token.substring(0, token.lastIndexOf('.'));
        if (!MessageDigest.isEqual(
                token.getBytes(StandardCharsets.UTF_8),
                (content + "." + mac(content)).getBytes(StandardCharsets.UTF_8))) {
            throw new OidcException(
                    OidcException.Kind.INVALID, "the session is not signed with this cluster's key and settings");
        }
        String[] parts = content.split("\\.", -1);
        long expiresAtMillis = Long.parseLong(parts[2]);
        if (expiresAtMillis <= System.currentTimeMillis()) {
            throw new OidcException(OidcException.Kind.INVALID, "the session has expired");
        }
        return new OidcUser(
                new String(Base64.getUrlDecoder().decode(parts[3]), StandardCharsets.UTF_8),
                ManagementRole.valueOf(parts[1]),
                expiresAtMillis);
    }

    /** Covers the client secret, so that the key in a backup file does not suffice to sign. */
    private String mac(String content) {
        String key = clusterKey.get();
        if (key.isEmpty()) {
            throw new OidcException(
                    OidcException.Kind.UNAVAILABLE,
                    "this node has no key for sessions yet; retry when it is ready and an upgrade is complete");
        }
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(
                    (key + settings.sessionContext()).getBytes(StandardCharsets.UTF_8), mac.getAlgorithm()));
            return encode(mac.doFinal(content.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JVM supports HmacSHA256", impossible);
        }
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
