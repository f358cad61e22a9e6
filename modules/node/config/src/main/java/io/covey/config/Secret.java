package io.covey.config;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A secret that is given either in the configuration or in a separate file, whose content may change while the node
 * runs. Two secrets are equal if they come from the same file, or have no file and the same text. Thread-safe.
 */
public final class Secret {
    private static final Logger LOG = LoggerFactory.getLogger(Secret.class);
    private static final int BYTES_MAX = 1 << 16;

    private final @Nullable Path file;
    private volatile String text;
    private volatile String loggedError = "";

    Secret(String text, @Nullable Path file) {
        this.text = text;
        this.file = file;
    }

    /** Returns a secret that has no file. */
    public static Secret of(String text) {
        return new Secret(text, null);
    }

    /** Returns the secret, or the empty string if there is none. */
    public String text() {
        return text;
    }

    /** Returns the non-blank lines of a secret file. A valid file has exactly one. */
    static List<String> lines(Path file) throws IOException {
        return TextFile.lines(file, BYTES_MAX).stream()
                .map(TextFile::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** Returns the secret in UTF-8, or null if it is empty. */
    public byte @Nullable [] bytes() {
        String present = text;
        return present.isEmpty() ? null : present.getBytes(StandardCharsets.UTF_8);
    }

    /** Reloads the secret if it comes from a file. Blocks on disk I/O. */
    public void refresh() {
        if (file == null) {
            return;
        }
        String error;
        try {
            List<String> lines = lines(file);
            if (lines.size() == 1) {
                text = Setting.unquotedText(lines.get(0));
                loggedError = "";
                return;
            }
            error = "it has " + lines.size() + " lines; expected a single line with the secret";
        } catch (IOException unreadable) {
            error = TextFile.reason(unreadable);
        }
        if (!error.equals(loggedError)) {
            loggedError = error;
            LOG.warn("cannot reload a secret, keeping the previous one; file={} reason={}", file, error);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Secret secret
                && Objects.equals(file, secret.file)
                && (file != null || text.equals(secret.text));
    }

    @Override
    public int hashCode() {
        return file == null ? text.hashCode() : file.hashCode();
    }

    /** Returns a description that does not reveal the secret. */
    @Override
    public String toString() {
        return file == null ? "****" : "**** from " + file;
    }
}
