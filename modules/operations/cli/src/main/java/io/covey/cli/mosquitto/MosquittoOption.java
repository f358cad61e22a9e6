package io.covey.cli.mosquitto;

import io.covey.config.ConfigurationException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * One line of a mosquitto.conf.
 *
 * @param value the rest of the line; Mosquitto reads only the first word of a number or a boolean
 */
record MosquittoOption(String name, String value, Path file, int line, DockerSetup docker) {
    /** Returns the file, line and name for a message. The value is omitted, because it may be a secret. */
    String location() {
        return file + " line " + line + ": " + name;
    }

    List<String> words() {
        return List.of(value.split("\\s+"));
    }

    String word() {
        return words().get(0);
    }

    String text() {
        if (value.isEmpty()) {
            throw invalid("a value");
        }
        return value;
    }

    boolean isTrue() {
        return switch (word()) {
            case "true", "1" -> true;
            case "false", "0" -> false;
            default -> throw invalid("true or false");
        };
    }

    long number() {
        return number(word());
    }

    long number(String word) {
        if (!word.matches("-?\\d{1,18}")) {
            throw invalid("a whole number");
        }
        return Long.parseLong(word);
    }

    Path path() {
        return path(text());
    }

    /**
     * Resolves a path through the container's mounts, or else against the working directory, as Mosquitto does, unless it
     * exists only beside this file.
     */
    Path path(String text) {
        try {
            Path given = Path.of(text).toAbsolutePath();
            Path beside = file.toAbsolutePath().resolveSibling(text);
            return docker.onHost(Path.of(text)).orElse(!Files.exists(given) && Files.exists(beside) ? beside : given);
        } catch (InvalidPathException e) {
            throw invalid("a path");
        }
    }

    /** Resolves a file that Mosquitto creates. If it does not exist yet, its directory is resolved instead. */
    Path outputPath(String text) {
        Path resolved = path(text);
        Path directory = Path.of(text).getParent();
        return directory == null || Files.isDirectory(resolved.resolveSibling("."))
                ? resolved
                : path(directory.toString()).resolve(resolved.getFileName());
    }

    ConfigurationException invalid(String expected) {
        return new ConfigurationException(location() + ": '" + value + "' is not allowed; expected " + expected);
    }
}
