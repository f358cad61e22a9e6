package io.covey.cli.storage;

import io.covey.storage.backup.BackupContents;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Holds backup files. A file is either complete or not listed. All methods block. */
interface BackupStore {
    /** Returns the names of all files. */
    List<String> list() throws IOException;

    /** Adds the file that the writer creates atomically at the path that it is given. */
    BackupContents add(String name, Function<Path, BackupContents> writer) throws IOException;

    void addEmpty(String name) throws IOException;

    InputStream open(String name) throws IOException;

    void delete(String name) throws IOException;
}
