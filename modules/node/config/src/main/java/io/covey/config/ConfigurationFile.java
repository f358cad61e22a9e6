package io.covey.config;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of locating the configuration file.
 *
 * @param path the file, or null if there is none
 * @param description a log message that names the file, or the directories that were searched
 */
public record ConfigurationFile(@Nullable Path path, String description) {
    private static final Path SYSTEM_DIRECTORY = Path.of("/etc/covey");
    private static final List<String> NAMES = List.of("covey.yaml", "covey.yml");

    /** Returns the result for an explicitly given file. */
    public static ConfigurationFile named(Path path) {
        return new ConfigurationFile(path, "configuration file " + path.toAbsolutePath());
    }

    /**
     * Searches the working directory, the installation directory and /etc/covey, in that order.
     *
     * @param installation the installation directory, or null if unknown
     */
    public static ConfigurationFile find(@Nullable String installation) {
        List<Path> directories = new ArrayList<>(List.of(Path.of("").toAbsolutePath()));
        if (installation != null) {
            directories.add(Path.of(installation));
        }
        directories.add(SYSTEM_DIRECTORY);
        return first(directories.stream().distinct().toList());
    }

    static ConfigurationFile first(List<Path> directories) {
        for (Path directory : directories) {
            for (String name : NAMES) {
                if (Files.exists(directory.resolve(name))) {
                    return named(directory.resolve(name));
                }
            }
        }
        String searched =
                String.join(", ", directories.stream().map(Path::toString).toList());
        return new ConfigurationFile(null, "no configuration file; covey.yaml was not found in " + searched);
    }
}
