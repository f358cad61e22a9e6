package io.covey.management.history;

import io.covey.config.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a {@link HistoryStore} across restarts. The file is in a subdirectory of the data directory, which the storage
 * engine of every release ignores. A failure is logged, and costs only history. All methods block. Thread-safe.
 */
final class HistoryFile {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.HistoryFile");

    private final Path directory;
    private final Path file;
    private final HistoryStore store;
    private boolean isLoaded;
    private boolean isFailing;

    HistoryFile(Path dataDirectory, HistoryStore store) {
        this.directory = dataDirectory.resolve("history");
        this.file = directory.resolve("load-v1.gz");
        this.store = store;
    }

    /** Merges the file into the store, unless that has been done. The checksum of gzip detects a corrupt file. */
    synchronized void load() {
        if (!isLoaded && Files.exists(file)) {
            try (InputStream raw = Files.newInputStream(file);
                    InputStream in = new GZIPInputStream(raw)) {
                store.merge(in.readAllBytes(), null, 0);
            } catch (IOException | IndexOutOfBoundsException | IllegalArgumentException unusable) {
                LOG.warn(
                        "discarding the saved load history, which is not synced to disk; no message is affected; path={} reason={}",
                        file,
                        unusable.toString());
            }
        }
        isLoaded = true;
    }

    /** Replaces the file atomically. Logs only the first of consecutive failures. */
    synchronized void save(long now) {
        load();
        Path temporary = directory.resolve("load-v1.tmp");
        try {
            if (!Files.isDirectory(directory)) {
                Files.createDirectory(directory);
            }
            try (OutputStream raw = Files.newOutputStream(temporary);
                    OutputStream out = new GZIPOutputStream(raw)) {
                out.write(store.encode(node -> true, now, HistoryStore.SECONDS_MAX));
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            isFailing = false;
        } catch (IOException failure) {
            if (!isFailing) {
                LOG.warn("cannot save the load history; path={} reason={}", file, TextFile.reason(failure));
            }
            isFailing = true;
        }
    }
}
