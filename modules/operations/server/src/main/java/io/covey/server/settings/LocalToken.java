package io.covey.server.settings;

import io.covey.config.Configuration;
import io.covey.config.StorageKeys;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the command line on the node's own host when {@code management.trust-local} is false. Every start
 * generates a new token. Its file is named after the management port, so that a command sends it to no other port, and
 * a second node that is started on the same directory by mistake does not overwrite it.
 */
public final class LocalToken {
    /** The working directory of the systemd unit, which an operator's shell does not share. */
    private static final Path SERVICE_DIRECTORY = Path.of("/var/lib/covey");

    private static final int RANDOM_BYTES = 32;

    private final Path directory;
    private volatile byte @Nullable [] token;
    private volatile @Nullable Path written;

    public LocalToken(Configuration configuration) {
        directory = Path.of(configuration.get(StorageKeys.DIRECTORY));
    }

    private static String fileName(int port) {
        return "management-" + port + ".token";
    }

    /** Returns the readable token file of the node with this management port, or null if there is none. */
    static @Nullable Path find(Configuration configuration, int port) {
        Path file = Path.of(configuration.get(StorageKeys.DIRECTORY)).resolve(fileName(port));
        return Stream.of(file, SERVICE_DIRECTORY.resolve(file))
                .filter(Files::isReadable)
                .findFirst()
                .orElse(null);
    }

    /**
     * Removes the file of a killed process, and writes a new one if it is needed. Call it after the port is bound. A
     * failure is only logged, since a node with a full disk still has to start.
     */
    public void renew(int port, boolean needed) {
        Path file = directory.resolve(fileName(port));
        try {
            if (Files.isDirectory(directory)) {
                Files.deleteIfExists(file);
            }
            if (needed) {
                write(file);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger("io.covey.server.LocalToken")
                    .error(
                            "cannot replace the local token file; path={} reason={}; covey commands need"
                                    + " --credentials" + " until the node restarts with a writable storage.directory",
                            file.toAbsolutePath(),
                            TextFile.reason(failure));
        }
    }

    private void write(Path file) throws IOException {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String text = HexFormat.of().formatHex(random);
        token = text.getBytes(StandardCharsets.US_ASCII);
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory, permissions("rwx------"));
        }
        written = Files.createFile(file, permissions("rw-------"));
        Files.writeString(file, text + "\n");
    }

    private static FileAttribute<?>[] permissions(String mode) {
        return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    public boolean matches(byte[] given) {
        byte[] own = token;
        return own != null && MessageDigest.isEqual(own, given);
    }

    /** Deletes the file when the node stops. */
    public void delete() {
        Path file = written;
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            LoggerFactory.getLogger("io.covey.server.LocalToken")
                    .warn("cannot delete the local token file; path={} reason={}", file, TextFile.reason(failure));
        }
    }
}
