package io.covey.cli.rest;

import io.covey.api.TokensApi;
import io.covey.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a command sends. A node on this host may have been started with other settings or in another
 * directory, so the command lets it name its token file, and then retries.
 */
final class RequestCredentials {
    private static final Pattern TOKEN = Pattern.compile("[0-9a-f]{64}");
    private static final int BYTES_MAX = 128;

    private volatile @Nullable String authorization;

    /** The port of the local node that may still name its token file, or 0. */
    private volatile int localPort;

    private volatile String problem = "";

    private RequestCredentials(@Nullable String authorization, int localPort) {
        this.authorization = authorization;
        this.localPort = localPort;
    }

    /** @param authorization the Authorization header, or null for none */
    static RequestCredentials fixed(@Nullable String authorization) {
        return new RequestCredentials(authorization, 0);
    }

    /** @param file the token file that this command's configuration leads to, or null */
    static RequestCredentials ofLocalNode(int port, @Nullable Path file) {
        RequestCredentials credentials = new RequestCredentials(null, port);
        if (file != null) {
            credentials.read(file);
        }
        return credentials;
    }

    void addTo(BiConsumer<String, String> headers) {
        String value = authorization;
        if (value != null) {
            headers.accept("Authorization", value);
        }
        if (localPort > 0) {
            headers.accept(TokensApi.FIND_TOKEN_HEADER, "1");
        }
    }

    /**
     * Reads the token file that a response has named. Returns whether the request must be sent again.
     *
     * @param header the value of {@link TokensApi#TOKEN_FILE_HEADER}, or null
     */
    boolean follow(@Nullable String header) {
        int port = localPort;
        if (header == null || port <= 0) {
            return false;
        }
        localPort = 0;
        authorization = null;
        Path file = Path.of(URLDecoder.decode(header, StandardCharsets.UTF_8));
        // Any local user can listen on a free port, and must not obtain another file or another node's token that way.
        if (!file.endsWith("management-" + port + ".token")) {
            problem = "the node's token file is for another port";
        } else {
            read(file);
        }
        return true;
    }

    private void read(Path file) {
        try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            String token = new String(in.readNBytes(BYTES_MAX), StandardCharsets.US_ASCII).strip();
            boolean isToken = TOKEN.matcher(token).matches();
            authorization = isToken ? "Bearer " + token : null;
            problem = isToken ? "" : file + " is not a token file";
        } catch (IOException failure) {
            problem = "cannot read " + file + ": " + TextFile.reason(failure);
        }
    }

    /** Adds to a node's error why the command could not use the token file, if so. */
    String explain(String error) {
        return problem.isEmpty() || localPort > 0 ? error : error + " (" + problem + ")";
    }
}
