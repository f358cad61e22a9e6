package io.covey.management;

import io.covey.management.access.ManagementAuthenticator;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Operators that a test names. */
public final class NamedOperators implements ManagementAuthenticator {
    public static final String LOCAL_TOKEN = "token-from-the-data-directory";

    private final Map<String, Result> known = new TreeMap<>();
    private volatile String restriction = "";

    /** @param credentials {@code user:password}, or a token */
    public NamedOperators with(String credentials, Result answer) {
        known.put(credentials, answer);
        return this;
    }

    @Override
    public boolean hasCredentials() {
        return !known.isEmpty();
    }

    /** Sets what restricts MQTT clients. */
    public NamedOperators restrictedBy(String cause) {
        restriction = cause;
        return this;
    }

    @Override
    public boolean hasPasswords() {
        return known.keySet().stream().anyMatch(credentials -> credentials.contains(":"));
    }

    @Override
    public String restriction() {
        return restriction;
    }

    @Override
    public Path localTokenFile() {
        return Path.of("/data/management-8080.token");
    }

    @Override
    public boolean isLocalToken(byte[] token) {
        return new String(token, StandardCharsets.UTF_8).equals(LOCAL_TOKEN);
    }

    @Override
    public void authenticate(@Nullable String user, byte[] secret, Consumer<Result> answer) {
        String text = new String(secret, StandardCharsets.UTF_8);
        answer.accept(known.getOrDefault(user == null ? text : user + ":" + text, Result.WRONG));
    }
}
