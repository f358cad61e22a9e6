package io.covey.management.access;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The credentials in an Authorization header: user and password by the scheme Basic (RFC 7617), or a token by the scheme Bearer (RFC 6750).
 *
 * @param user the user's name, or null for a token
 */
record AuthorizationHeader(@Nullable String user, byte[] secret) {
    private static final String BASIC = "basic ";
    private static final String BEARER = "bearer ";

    /** Parses an Authorization header. Returns null if it is malformed or uses another scheme. */
    static @Nullable AuthorizationHeader of(String header) {
        String scheme = header.toLowerCase(Locale.ROOT);
        if (scheme.startsWith(BEARER)) {
            byte[] token = header.substring(BEARER.length()).strip().getBytes(StandardCharsets.UTF_8);
            return new AuthorizationHeader(null, token);
        }
        return scheme.startsWith(BASIC)
                ? ofBasic(header.substring(BASIC.length()).strip())
                : null;
    }

    private static @Nullable AuthorizationHeader ofBasic(String encoded) {
        byte[] pair;
        try {
            pair = Base64.getDecoder().decode(encoded);
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
        int colon = 0;
        while (colon < pair.length && pair[colon] != ':') {
            colon++;
        }
        return colon == pair.length
                ? null
                : new AuthorizationHeader(
                        new String(pair, 0, colon, StandardCharsets.UTF_8),
                        Arrays.copyOfRange(pair, colon + 1, pair.length));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }

    /** Omits all fields, so that credentials never reach a log. */
    @Override
    public String toString() {
        return "AuthorizationHeader";
    }
}
