package com.example.plant;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.plugin.AuthRequest;
import io.covey.plugin.AuthResult;
import io.covey.plugin.Authenticator;
import java.security.MessageDigest;
import org.jspecify.annotations.NullMarked;

/** Authenticates the user {@code device} by a shared token, and leaves other users to the next method. */
@NullMarked
final class TokenAuthenticator implements Authenticator {
    private static final String USER = "device";

    private final byte[] token;

    TokenAuthenticator(String token) {
        this.token = token.getBytes(UTF_8);
    }

    @Override
    public AuthResult authenticate(AuthRequest request) {
        if (!USER.equals(request.userName())) {
            return AuthResult.pass();
        }
        // A constant-time comparison does not leak the token.
        if (!MessageDigest.isEqual(token, request.password())) {
            return AuthResult.deny("wrong token");
        }
        return AuthResult.allow(USER).withRules("allow publish plant/%c/#");
    }
}
