package io.covey.cli.rest;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the credentials that commands send to a node: {@code user:password} or a token, from a file or an environment
 * variable. There is no option for the value itself, because command-line arguments are visible to all users of the
 * machine.
 */
final class ManagementCredentials {
    private static final String VARIABLE = "COVEY_CREDENTIALS";
    private static final int BYTES_MAX = 1 << 16;

    private ManagementCredentials() {}

    /**
     * Returns the Authorization header, or null if there are no credentials.
     *
     * @param file the file given by {@code --credentials}, or null; takes precedence over the environment
     */
    static @Nullable String header(@Nullable Path file, Map<String, String> environment) {
        String named = environment.getOrDefault(VARIABLE + "_FILE", "");
        String text = environment.getOrDefault(VARIABLE, "");
        if (file != null) {
            text = read(file, "--credentials");
        } else if (text.isEmpty() && !named.isEmpty()) {
            text = read(Path.of(named), VARIABLE + "_FILE");
        }
        if (text.isEmpty()) {
            return null;
        }
        return text.indexOf(':') < 0
                ? "Bearer " + text
                : "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String read(Path file, String source) {
        try {
            Optional<String> first = TextFile.lines(file, BYTES_MAX).stream()
                    .map(TextFile::strip)
                    .filter(line -> !line.isEmpty())
                    .findFirst();
            return first.orElseThrow(() -> new ConfigurationException(
                    source + ": '" + file + "' is empty; expected a file with user:password or a token"));
        } catch (IOException e) {
            throw new ConfigurationException(source + ": cannot read '" + file + "': " + TextFile.reason(e));
        }
    }
}
