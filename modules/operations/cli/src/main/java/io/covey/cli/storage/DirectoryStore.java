package io.covey.cli.storage;

import io.covey.storage.backup.BackupContents;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Keeps backup files in a local or mounted directory. */
record DirectoryStore(Path directory) implements BackupStore {
    private static final Pattern PARTIAL = Pattern.compile(".+Z(-[0-9a-f]{8})?\\.backup\\..*partial");

    /** A temporary file that has not changed for this long was left by a killed process. */
    private static final Duration ABANDONED_AFTER = Duration.ofHours(6);

    @Override
    public List<String> list() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .toList();
        }
    }

    @Override
    public BackupContents add(String name, Function<Path, BackupContents> writer) throws IOException {
        long limit = System.currentTimeMillis() - ABANDONED_AFTER.toMillis();
        for (String file : list()) {
            if (PARTIAL.matcher(file).matches()
                    && directory.resolve(file).toFile().lastModified() < limit) {
                delete(file);
            }
        }
        return writer.apply(directory.resolve(name));
    }

    @Override
    public void addEmpty(String name) throws IOException {
        Files.write(directory.resolve(name), new byte[0]);
    }

    @Override
    public InputStream open(String name) throws IOException {
        return Files.newInputStream(directory.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }
}
