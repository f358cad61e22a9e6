package io.covey.it;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A tmpfs mount of a fixed size. Mounting needs root, or sudo without a password. */
@NullMarked
public record SmallVolume(Path path) {
    /** This machine or user cannot mount a volume. */
    public static final class Unavailable extends IOException {
        private static final long serialVersionUID = 1L;

        Unavailable(Throwable cause) {
            super(
                    "cannot mount a tmpfs; this needs Linux, and root or sudo without a password: "
                            + cause.getMessage(),
                    cause);
        }
    }

    public static SmallVolume mount(Path path, int mebibytes) throws IOException, InterruptedException {
        Files.createDirectories(path);
        try {
            asRoot("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "covey-soak", path.toString());
        } catch (IOException | AssertionError failure) {
            throw new Unavailable(failure);
        }
        return new SmallVolume(path);
    }

    public void unmount() throws IOException, InterruptedException {
        asRoot("umount", "--lazy", path.toString());
    }

    /** Runs a command as root, through sudo if necessary. */
    public static void asRoot(String... command) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(command));
        if (!System.getProperty("user.name").equals("root")) {
            line.addAll(0, List.of("sudo", "-n"));
        }
        Authority.run(line);
    }

    /** Takes the free space, as another program would, until this much is left. */
    public void fill(long freeBytes) {
        byte[] block = new byte[1 << 20];
        try (OutputStream filler = new FileOutputStream(path.resolve("filler").toFile(), true)) {
            while (path.toFile().getUsableSpace() > freeBytes) {
                filler.write(block);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    public void deleteFiller() throws IOException {
        Files.delete(path.resolve("filler"));
    }

    public long usedBytes() {
        return path.toFile().getTotalSpace() - path.toFile().getUsableSpace();
    }
}
