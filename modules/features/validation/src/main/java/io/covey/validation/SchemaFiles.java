package io.covey.validation;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import io.covey.config.WatchedFile.FileStamp;
import io.covey.config.YamlToJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Reads a schema file, and the files in its directory to which it refers. Used by one {@link WatchedFile}. */
final class SchemaFiles implements WatchedFile.Parser<PayloadSchema> {
    static final int BYTES_MAX = 1 << 20;

    /** Bounds the files that are polled every second. */
    static final int REFERENCES_MAX = 1_000;

    final Path root;
    private final String key;
    private final Map<Path, FileStamp> references = new LinkedHashMap<>();

    /** @param key the configuration key, for the log */
    SchemaFiles(Path root, String key) {
        this.root = root.toAbsolutePath().normalize();
        this.key = key;
    }

    @Override
    public PayloadSchema parse(List<String> lines, String file) throws UnusableFileException {
        references.clear();
        try {
            return new PayloadSchema(toJson(root, lines), key, this);
        } catch (IllegalArgumentException | ConfigurationException e) {
            throw new UnusableFileException(file + ": " + e.getMessage());
        }
    }

    @Override
    public Map<Path, FileStamp> references() {
        return references;
    }

    /** Reads a referenced file, or throws an {@link IllegalArgumentException}. */
    JsonNode read(Path file) {
        if (!file.startsWith(root.getParent())) {
            throw new IllegalArgumentException("it refers to " + file + ", which is outside the schema's directory");
        }
        if (references.size() >= REFERENCES_MAX) {
            throw new IllegalArgumentException("it refers to more than " + REFERENCES_MAX + " files");
        }
        references.putIfAbsent(file, FileStamp.of(file));
        try {
            return StrictJson.parse(toJson(file, TextFile.lines(file, BYTES_MAX)), new Evaluation());
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot read " + file + ": " + TextFile.reason(unreadable), unreadable);
        } catch (ValidationFailure | ConfigurationException invalid) {
            throw new IllegalArgumentException(file + ": " + invalid.getMessage(), invalid);
        }
    }

    private static String toJson(Path file, List<String> lines) {
        // A JSON string cannot span lines. Blanks around a line, such as no-break spaces, are never content.
        String text = lines.stream().map(SchemaFiles::withPlainIndentation).collect(Collectors.joining("\n"));
        boolean isYaml = file.toString().matches("(?is).*\\.ya?ml") && !isJson(text);
        return isYaml ? YamlToJson.document(text, false) : text;
    }

    /** JSON that is indented with tabs is not YAML, but editors save it under any name. */
    private static boolean isJson(String text) {
        return text.stripLeading().matches("(?s)\\{\\s*\".*");
    }

    private static String withPlainIndentation(String line) {
        String content = TextFile.strip(line);
        return " ".repeat(line.indexOf(content)) + content;
    }
}
