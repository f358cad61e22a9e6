package io.covey.benchmarks.report;

import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** Reads files under /proc, which report a size of 0 although they have content. */
final class ProcFile {

    private ProcFile() {}

    /** @throws DriverFailure if the file cannot be read */
    static String read(String path) {
        // Files.readString does not work: it reads one byte first, and /proc/sys returns end-of-file on a second read.
        try (InputStream in = new FileInputStream(path)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (FileNotFoundException e) {
            throw new DriverFailure("file not found: " + path);
        } catch (IOException e) {
            throw new DriverFailure("cannot read " + path + ": " + e.getMessage());
        }
    }
}
