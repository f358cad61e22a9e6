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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates the command line on the node's own host. Every start generates a new token, because
 * the node may get its first user or rule at any time.
 * Its file is named after the management port, so that a command sends it to no other port, and
 * a second node that is started on the same directory by mistake does not overwrite it.
 */
public final class LocalToken {
    /** The working directory of the systemd unit, which an operator's shell does not share. */
    private static final Path SERVICE_DIRECTORY = Path.of("/var/lib/covey");

    private static final int RANDOM_BYTES = 32;

    // Not static, because commands use this class too, and need no logging.
    private final Logger log = LoggerFactory.getLogger("io.covey.server.LocalToken");
    private final Path directory;
    private final boolean avoidsDisk;
    private volatile byte @Nullable [] token;
    private volatile @Nullable Path written;
    private volatile @Nullable Path temporaryDirectory;

    public LocalToken(Configuration configuration) {
        directory = Path.of(configuration.get(StorageKeys.DIRECTORY));
        avoidsDisk = configuration.get(StorageKeys.DURABILITY).equals("memory")
                && !configuration.isSet(StorageKeys.DIRECTORY);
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
     * Writes a new token, and replaces the file of a killed process. Call it after the port is bound. A node that has no
     * data directory, or cannot write to it, uses a temporary directory. A failure is only logged, since a node with a
     * full disk still has to start.
     */
    public void renew(int port) {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        String text = HexFormat.of().formatHex(random);
        token = text.getBytes(StandardCharsets.US_ASCII);
        Path file = directory.resolve(fileName(port));
        try {
            if (!avoidsDisk || Files.isDirectory(directory)) {
                write(file, text);
                return;
            }
        } catch (IOException failure) {
            log.warn(
                    "cannot write the local token file, using a temporary directory; path={} reason={}",
                    file.toAbsolutePath(),
                    TextFile.reason(failure));
        }
        try {
            Path temporary = Files.createTempDirectory("covey-token-");
            temporaryDirectory = temporary;
            write(temporary.resolve(fileName(port)), text);
        } catch (IOException failure) {
            log.error(
                    "cannot write a local token file; reason={}; covey commands may need --credentials until the node"
                            + " restarts with a writable storage.directory",
                    TextFile.reason(failure));
        }
    }

    private void write(Path file, String text) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            Files.createDirectories(parent, permissions("rwx------"));
        }
        Files.deleteIfExists(file);
        Files.createFile(file, permissions("rw-------"));
        try {
            Files.writeString(file, text + "\n");
        } catch (IOException full) {
            Files.delete(file);
            throw full;
        }
        written = file.toAbsolutePath();
    }

    /** Returns the absolute path of the token file, or null if there is none. */
    public @Nullable Path file() {
        return written;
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
        Path temporary = temporaryDirectory;
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
            if (temporary != null) {
                Files.deleteIfExists(temporary);
            }
        } catch (IOException failure) {
            log.warn("cannot delete the local token file; path={} reason={}", file, TextFile.reason(failure));
        }
    }
}
