package io.covey.auth.password;

import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Authenticates the users that an embedding program supplies. Their passwords are already in its memory, so they are
 * not hashed.
 */
public final class InMemoryAuthProvider implements AuthProvider {
    private final Map<String, String> passwords;

    public InMemoryAuthProvider(Map<String, String> passwords) {
        this.passwords = Map.copyOf(passwords);
    }

    @Override
    public String name() {
        return "embedded";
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
