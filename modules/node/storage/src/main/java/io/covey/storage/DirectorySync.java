package io.covey.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Makes the creation, renaming and deletion of files durable. */
public final class DirectorySync {
    /** Java cannot open a directory on Windows, so changes there depend on the file system's own journal. */
    private static final boolean SUPPORTED = !System.getProperty("os.name", "").startsWith("Windows");

    private DirectorySync() {}

    public static void force(Path directory) throws IOException {
        if (SUPPORTED) {
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
    }
}
