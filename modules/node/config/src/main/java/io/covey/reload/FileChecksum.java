package io.covey.reload;

import io.covey.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;

/** Detects changed files by their content, because Kubernetes changes the metadata of mounted files periodically. */
public final class FileChecksum {
    private FileChecksum() {}

    /** Returns a text that changes with the file. The code that reads the file reports its errors. Blocks. */
    public static String of(String file) {
        Path path = Path.of(file);
        if (!Files.isRegularFile(path)) { // reading a pipe or a device could block
            return "";
        }
        CRC32 checksum = new CRC32();
        try (InputStream in = new CheckedInputStream(Files.newInputStream(path), checksum)) {
            return in.transferTo(OutputStream.nullOutputStream()) + "/" + checksum.getValue();
        } catch (IOException unreadable) {
            return TextFile.reason(unreadable);
        }
    }
}
