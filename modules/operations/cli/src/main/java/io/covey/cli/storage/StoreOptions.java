package io.covey.cli.storage;

import io.covey.config.ConfigurationException;
import io.covey.storage.StorageException;
import io.covey.storage.disk.NioDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a {@link BackupStore}. */
final class StoreOptions {
    private static final Pattern REMOTE = Pattern.compile(":.+|\\w[^/:]*:(?!//).*");
    private static final int LISTED_MAX = 20;

    @Option(
            names = "--store",
            paramLabel = "LOCATION",
            description = "a directory of backup files, or a path of the program rclone such as :s3:BUCKET/PATH")
    @Nullable
    String location;

    @Option(
            names = "--prefix",
            paramLabel = "NAME",
            description = "how the names of the files in --store begin (default: covey)")
    String prefix = "covey";

    BackupStore open(Path staging) {
        String given = Objects.requireNonNull(location);
        if (!prefix.matches("\\w[\\w.-]*")) {
            throw new ConfigurationException(
                    "--prefix: '" + prefix + "' is not allowed; expected letters, digits and the characters . _ -");
        }
        if (REMOTE.matcher(given).matches()) {
            return new RcloneStore(given, new DirectoryStore(staging));
        }
        if (given.isEmpty() || !Files.isDirectory(Path.of(given))) {
            throw new ConfigurationException("--store: '" + given
                    + "' is not allowed; expected an existing directory, or a path of rclone such as :s3:BUCKET/PATH");
        }
        return new DirectoryStore(Path.of(given));
    }

    /** Returns the file with this name, or the one that {@code latest} stands for. */
    String select(String wanted, List<String> files) {
        List<String> found = wanted.equals("latest")
                ? BackupName.latest(prefix, files)
                : files.stream().filter(wanted::equals).toList();
        if (found.isEmpty()) {
            throw new ConfigurationException("'" + wanted + "' was not found in " + location + ", which has "
                    + files.stream()
                            .sorted(Comparator.reverseOrder())
                            .limit(LISTED_MAX)
                            .toList());
        }
        if (found.size() > 1) {
            throw new ConfigurationException("'latest' is ambiguous, because several clusters have written to "
                    + location + "; name one of " + found);
        }
        return found.get(0);
    }

    StorageException failed(IOException failure) {
        return new StorageException("cannot use " + location + ": " + NioDisk.reason(failure), failure);
    }
}
