package io.covey.auth.password;

import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.hash.Digest;
import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The API tokens for the management port. Each line is {@code ROLE TOKEN}, or {@code publish TOKEN FILTER...};
 * a token may be
 * given as {@code sha256:} followed by its hash. Empty lines and lines that begin with {@code #} are ignored.
 * Immutable.
 */
public final class ApiTokenFile {
    /** Shorter tokens are rejected, since they could be guessed. */
    static final int LENGTH_MIN = 20;

    private static final int BYTES_MAX = 1 << 20;

    private static final String KIND = "token file";
    private static final String HASHED = "sha256:";
    private static final Pattern BLANKS = Pattern.compile("[\\s\\p{Z}]+");

    private final List<Token> tokens;

    private record Token(byte[] sha256, Grant grant) {}

    private ApiTokenFile(List<Token> tokens) {
        this.tokens = List.copyOf(tokens);
    }

    /** Reads and validates a file. */
    public static ApiTokenFile read(Path path) throws UnusableFileException {
        return WatchedFile.read(path, KIND, BYTES_MAX, ApiTokenFile::parse);
    }

    /** Reads a file and watches it for changes. */
    public static WatchedFile<ApiTokenFile> watch(Path path) throws UnusableFileException {
        return WatchedFile.open(path, KIND, BYTES_MAX, ApiTokenFile::parse);
    }

    private static ApiTokenFile parse(List<String> lines, String name) throws UnusableFileException {
        List<Token> tokens = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = TextFile.strip(lines.get(i));
            if (!line.isEmpty() && !line.startsWith("#")) {
                tokens.add(token(line, name + " line " + (i + 1) + ": "));
            }
        }
        return new ApiTokenFile(tokens);
    }

    private static Token token(String line, String place) throws UnusableFileException {
        List<String> parts = List.of(BLANKS.split(line));
        ManagementRole role = ManagementRole.named(parts.get(0)).orElse(null);
        if (role == null || parts.size() < 2 || (parts.size() > 2 && role != ManagementRole.PUBLISH)) {
            throw new UnusableFileException(
                    place
                            + "not of the form 'read TOKEN' or 'operate TOKEN', 'monitor TOKEN', 'support TOKEN' or 'publish TOKEN FILTER...'");
        }
        try {
            return new Token(sha256(parts.get(1), place), new Grant(role, parts.subList(2, parts.size())));
        } catch (IllegalArgumentException invalid) {
            throw new UnusableFileException(place + invalid.getMessage());
        }
    }

    private static byte[] sha256(String token, String place) throws UnusableFileException {
        if (token.startsWith(HASHED)) {
            try {
                byte[] hash =
                        HexFormat.of().parseHex(token.substring(HASHED.length()).toLowerCase(Locale.ROOT));
                if (hash.length == 32) {
                    return hash;
                }
            } catch (IllegalArgumentException notHexadecimal) {
                // Reported below, like a hash of the wrong length.
            }
            throw new UnusableFileException(place + "sha256: must be followed by 64 hexadecimal digits");
        }
        if (token.length() < LENGTH_MIN) {
            throw new UnusableFileException(place + "the token is too short; expected " + LENGTH_MIN
                    + " characters or more, such as those of" + " `openssl rand -hex 32`");
        }
        return Digest.of("SHA-256", token.getBytes(StandardCharsets.UTF_8));
    }

    /** Omits the tokens, since the result is logged. */
    @Override
    public String toString() {
        return "tokens=" + tokens.size();
    }

    /** Returns what a token allows, or null. Compares it with every known token, to avoid a timing side channel. */
    public @Nullable Grant grantOf(byte[] token) {
        byte[] given = Digest.of("SHA-256", token);
        Grant right = null;
        for (Token known : tokens) {
            if (MessageDigest.isEqual(known.sha256, given)) {
                right = known.grant;
            }
        }
        return right;
    }
}
