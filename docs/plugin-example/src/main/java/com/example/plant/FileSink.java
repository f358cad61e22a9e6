package com.example.plant;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;

import io.covey.plugin.Counter;
import io.covey.plugin.Sink;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Appends each row to {@code NAME.log}, after an id by which readers can deduplicate. */
@NullMarked
final class FileSink implements Sink {
    private final Path directory;
    private final Path file;
    private final Counter written;

    FileSink(Path directory, String name, Counter written) {
        this.directory = directory;
        this.file = directory.resolve(name + ".log");
        this.written = written;
    }

    @Override
    public void open() throws IOException {
        Files.createDirectories(directory);
    }

    @Override
    public SinkResult write(List<SinkRow> rows) throws IOException {
        List<String> lines =
                rows.stream().map(row -> row.id() + " " + row.json()).toList();
        // Covey deletes delivered rows, so they must be on disk first. After an exception, it retries them.
        Files.write(file, lines, CREATE, APPEND, SYNC);
        written.add(rows.size());
        return SinkResult.delivered();
    }
}
