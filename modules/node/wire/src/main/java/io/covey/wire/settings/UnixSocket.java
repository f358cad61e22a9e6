package io.covey.wire.settings;

import io.covey.config.TextFile;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** The file of a listener's Unix domain socket, and the permissions that it gets. */
public record UnixSocket(Path file, Set<PosixFilePermission> permissions) {
    /** The longest path that both Linux and the JDK accept. Netty would silently truncate a longer one. */
    public static final int PATH_BYTES_MAX = 106;

    /** The address of every client of a Unix domain socket, in logs and in the REST API. */
    public static final String CLIENT_ADDRESS = "unix";

    private static final int FILE_TYPE_MASK = 0xF000;
    private static final int FILE_TYPE_SOCKET = 0xC000;

    /**
     * Deletes a stale socket that a crashed process has left behind. Netty's native transport deletes any file before
     * it binds, so this must be called first.
     *
     * @throws IOException if the path is in use, is not a socket, or cannot be created
     */
    public void prepare() throws IOException {
        Path directory = file.toAbsolutePath().getParent();
        if (directory == null || !Files.isDirectory(directory)) {
            throw new IOException("its directory does not exist");
        }
        if (!Files.isWritable(directory)) {
            throw new IOException("its directory is not writable");
        }
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        int mode = (Integer) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS);
        if ((mode & FILE_TYPE_MASK) != FILE_TYPE_SOCKET) {
            throw new IOException("the path exists and is not a socket");
        }
        if (isListening()) {
            throw new IOException("another process is listening on this socket");
        }
        delete();
    }

    private boolean isListening() throws IOException {
        try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.configureBlocking(false); // a blocking connect waits while the other process's backlog is full
            probe.connect(UnixDomainSocketAddress.of(file));
            return true;
        } catch (ConnectException refused) {
            return false;
        } catch (IOException unknown) {
            throw new IOException("the socket exists and may be in use: " + unknown.getMessage(), unknown);
        }
    }

    /** Sets the permissions of the bound socket. */
    public void applyPermissions() throws IOException {
        try {
            Files.setPosixFilePermissions(file, permissions);
        } catch (IOException failure) {
            throw new IOException("cannot set its permissions: " + TextFile.reason(failure), failure);
        }
    }

    /** Deletes the file if it exists. */
    public void delete() throws IOException {
        try {
            Files.deleteIfExists(file);
        } catch (IOException failure) {
            throw new IOException("cannot delete the socket " + file + ": " + TextFile.reason(failure), failure);
        }
    }
}
