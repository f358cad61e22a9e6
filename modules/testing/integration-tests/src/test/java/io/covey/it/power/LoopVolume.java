package io.covey.it.power;

import io.covey.it.ExternalTools;
import io.covey.it.SmallVolume;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** An ext4 file system in an image file, whose power can be cut. Needs Linux, and root or sudo without a password. */
@NullMarked
public final class LoopVolume {
    /** FS_IOC_SHUTDOWN with the flag NOLOGFLUSH, which stops all writes without flushing data or the journal. */
    private static final String SHUT_DOWN =
            "open(my $root, '<', shift) or die $!; ioctl($root, 0x8004587D, my $flag = pack('L', 2)) or die $!";

    private final Path path;
    private final Path image;
    private boolean mounted;

    private LoopVolume(Path path, Path image) {
        this.path = path;
        this.image = image;
    }

    /** Skips the test if this machine or user cannot mount an image. */
    public static void require() throws IOException, InterruptedException {
        ExternalTools.missing(System.getProperty("user.name").equals("root") ? null : "mounting volumes needs root");
        ExternalTools.missing(Files.exists(Path.of("/dev/loop-control")) ? null : "there are no loop devices");
        ExternalTools.require("mkfs.ext4", "perl");
    }

    /** Creates a sparse image beside a directory, and mounts it there. The caller must {@link #delete} it. */
    public static LoopVolume create(Path directory, int mebibytes) throws IOException, InterruptedException {
        return create(directory, Path.of(directory + ".img"), mebibytes);
    }

    /** Creates a sparse image in a new file, and mounts it on a directory. The caller must {@link #delete} it. */
    public static LoopVolume create(Path directory, Path image, int mebibytes)
            throws IOException, InterruptedException {
        LoopVolume volume = new LoopVolume(Files.createDirectories(directory), image);
        try (RandomAccessFile file =
                new RandomAccessFile(Files.createFile(volume.image).toFile(), "rw")) {
            file.setLength((long) mebibytes << 20);
        }
        String owner = Files.getAttribute(directory, "unix:uid") + ":" + Files.getAttribute(directory, "unix:gid");
        SmallVolume.asRoot(
                "mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-E", "root_owner=" + owner, volume.image.toString());
        volume.mount();
        return volume;
    }

    public Path path() {
        return path;
    }

    /** Returns the directory for a node's data. */
    public Path data() {
        return path.resolve("data");
    }

    private void mount() throws IOException, InterruptedException {
        SmallVolume.asRoot("mount", "-t", "ext4", "-o", "loop", image.toString(), path.toString());
        mounted = true;
    }

    /** Discards the page cache. Kill the node first, so that it does not react to the I/O errors. */
    public void cutPower() throws IOException, InterruptedException {
        // Without the mount, the ioctl would shut down the machine's own file system.
        if (Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(path.resolve(".."), "unix:dev"))) {
            throw new IllegalStateException(path + " is not mounted");
        }
        SmallVolume.asRoot("perl", "-e", SHUT_DOWN, path.toString());
    }

    /** Mounts what has reached the device, and makes the data directory look as if the machine had rebooted. */
    public void reboot() throws IOException, InterruptedException {
        SmallVolume.asRoot("umount", path.toString());
        mounted = false;
        mount();
        Path bootId = data().resolve("covey.boot");
        if (Files.exists(bootId)) {
            Files.writeString(bootId, "an earlier boot");
        }
    }

    /** Unmounts the volume, which also releases its loop device, and deletes the image. */
    public void delete() throws IOException, InterruptedException {
        if (mounted) {
            mounted = false;
            SmallVolume.asRoot("umount", "--lazy", path.toString());
        }
        Files.delete(image);
    }
}
