package io.covey.auth.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.hash.SecretMac;
import io.covey.auth.oidc.OidcException.Kind;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.time.Instant;
import java.util.Date;
import java.util.function.Supplier;

/**
 * Signs and verifies sessions: JWTs that hold only a name, a role and an expiry. One takes the place of a provider's token that
 * is too large for a proxy's buffers, or that lacks the role. Thread-safe.
 */
final class SignedSessions {
    private static final JWSHeader HEADER = new JWSHeader.Builder(JWSAlgorithm.HS256)
            .type(new JOSEObjectType("covey-session+jwt"))
            .build();
    private static final String PREFIX = HEADER.toBase64URL() + ".";
    private static final String ROLE = "role";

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
        SignedJWT token = new SignedJWT(
                HEADER,
                new JWTClaimsSet.Builder()
                        .subject(user.name())
                        .claim(ROLE, user.role().name())
                        .expirationTime(Date.from(Instant.ofEpochMilli(user.expiresAtMillis())))
                        .build());
        try {
            token.sign(new MACSigner(key()));
        } catch (JOSEException impossible) {
            throw new IllegalStateException("every JVM supports HS256", impossible);
        }
        return token.serialize();
    }

    /** @throws OidcException if the session is forged or has expired */
    OidcUser verify(String token) {
        try {
            SignedJWT session = SignedJWT.parse(token);
            if (!session.verify(new MACVerifier(key()))) {
                throw new OidcException(Kind.INVALID, "the session is not signed with this cluster's key and settings");
            }
            JWTClaimsSet claims = session.getJWTClaimsSet();
            long expiresAtMillis = claims.getExpirationTime().toInstant().toEpochMilli();
            if (expiresAtMillis <= System.currentTimeMillis()) {
                throw new OidcException(Kind.INVALID, "the session has expired");
            }
            return new OidcUser(
                    claims.getSubject(), ManagementRole.valueOf(claims.getStringClaim(ROLE)), expiresAtMillis);
        } catch (ParseException | JOSEException malformed) {
            throw new OidcException(Kind.INVALID, "the session is malformed");
        }
    }

    /** Covers the client secret, so that the key in a backup file does not suffice to sign. */
    private byte[] key() {
        String key = clusterKey.get();
        if (key.isEmpty()) {
            throw new OidcException(Kind.UNAVAILABLE, "this node has no key for sessions yet; retry when it is ready");
        }
        return new SecretMac(key.getBytes(StandardCharsets.UTF_8))
                .of(settings.sessionContext().getBytes(StandardCharsets.UTF_8));
    }
}
