package io.covey.auth.signature;

import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The access keys with which clients sign, one {@code access-key:secret-key} per line. Empty lines and lines that begin with {@code #} are ignored. Immutable.
 */
public final class SignatureKeys {
    /** Enough for some 400,000 keys. */
    private static final int BYTES_MAX = 32 << 20;

    private static final String KIND = "access key file";

    private final Map<String, String> secrets;

    private SignatureKeys(Map<String, String> secrets) {
        this.secrets = Map.copyOf(secrets);
    }

    public static SignatureKeys read(Path file) throws UnusableFileException {
        return WatchedFile.read(file, KIND, BYTES_MAX, SignatureKeys::parse);
    }

    /** Reads a file and watches it for changes. */
    static WatchedFile<SignatureKeys> watch(Path file) throws UnusableFileException {
        return WatchedFile.open(file, KIND, BYTES_MAX, SignatureKeys::parse);
    }

    static SignatureKeys parse(List<String> lines, String name) throws UnusableFileException {
        Map<String, String> secrets = new HashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (line.isEmpty() || line.startsWith("#")) {
                continue;
            }
            String place = name + " line " + (i + 1) + ": ";
            int colon = line.indexOf(':');
            String key = TextFile.strip(line.substring(0, Math.max(colon, 0)));
            String secret = TextFile.strip(line.substring(colon + 1));
            if (key.isEmpty() || secret.isEmpty()) {
                throw new UnusableFileException(place + "not of the form access-key:secret-key");
            }
            if (secrets.putIfAbsent(key, secret) != null) {
                throw new UnusableFileException(place + "duplicate access key '" + key + "'");
            }
        }
        return new SignatureKeys(secrets);
    }

    @Nullable
    String secretOf(String accessKey) {
        return secrets.get(accessKey);
    }

    /** Omits the keys, since the result is logged. */
    @Override
    public String toString() {
        return "access-keys=" + secrets.size();
    }
}
