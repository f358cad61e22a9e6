package io.covey.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.function.Consumer;

/** Lets in the users whom the program around the broker names. Their passwords are in its memory anyway, so nothing is hashed. */
final class InMemoryAuthProvider implements AuthProvider {
    private final Map<String, String> passwords;

    InMemoryAuthProvider(Map<String, String> passwords) {
        this.passwords = Map.copyOf(passwords);
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        String user = client.userName();
        String password = user == null ? null : passwords.get(user);
        if (password == null) {
            answer.accept(AuthResult.unknown());
        } else if (MessageDigest.isEqual(password.getBytes(StandardCharsets.UTF_8), client.password())) {
            answer.accept(AuthResult.accepted(user));
        } else {
            answer.accept(AuthResult.refused(""));
        }
    }
}
