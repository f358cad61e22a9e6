package io.covey.cli.operator;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Converts between the JSON of {@code GET /api/v1/export} and the YAML file of {@code covey export --all}. */
final class ExportFile {
    private static final int BYTES_MAX = 64 << 20;

    private ExportFile() {}

    /** Formats a decoded response as YAML. */
    static String format(JsonObject export) {
        DumpSettings settings = DumpSettings.builder()
                .setDefaultFlowStyle(FlowStyle.BLOCK)
                .setSplitLines(false)
                .setUseUnicodeEncoding(false) // the terminal's charset could replace other characters than ASCII
                .build();
        return "# Contains secrets. Apply it with: covey configuration --import FILE\n"
                + new Dump(settings).dumpToString(export.getMap());
    }

    /** Reads a file in YAML or JSON. An error does not quote the file, which has secrets. */
    static JsonObject read(Path file) {
        try {
            String text = String.join("\n", TextFile.lines(file, BYTES_MAX)) + "\n";
            return text.stripLeading().startsWith("{") ? new JsonObject(text) : parseYaml(text, file);
        } catch (IOException e) {
            throw new ConfigurationException("--import: cannot read " + file + ": " + TextFile.reason(e));
        } catch (MarkedYamlEngineException invalid) {
            throw new ConfigurationException("--import: " + file + " is not valid YAML"
                    + invalid.getProblemMark()
                            .map(mark -> " in line " + (mark.getLine() + 1))
                            .orElse(""));
        } catch (YamlEngineException | DecodeException invalid) {
            throw new ConfigurationException("--import: " + file + " is neither valid YAML nor valid JSON");
        }
    }

    /** Returns the settings of an export. A malformed section has none, and the import rejects it. */
    static Map<String, String> settings(JsonObject export) {
        Map<String, String> settings = new LinkedHashMap<>();
        if (export.getValue("settings") instanceof JsonObject section) {
            section.forEach(setting -> settings.put(setting.getKey(), String.valueOf(setting.getValue())));
        }
        return settings;
    }

    /** Returns the names of the sections with users, roles, bans or tokens that are not empty. */
    static List<String> otherSections(JsonObject export) {
        return Stream.of("passwordFile", "users", "roles", "bans", "tokens")
                .filter(name -> !List.of("", new JsonArray(), new JsonObject())
                        .contains(Objects.requireNonNullElse(export.getValue(name), "")))
                .toList();
    }

    private static JsonObject parseYaml(String text, Path file) {
        LoadSettings settings =
                LoadSettings.builder().setCodePointLimit(BYTES_MAX + 1).build();
        if (!(new Load(settings).loadFromString(text) instanceof Map<?, ?> sections)) {
            throw new ConfigurationException(
                    "--import: " + file + " has no sections; create it with `covey export --all`");
        }
        return withTextKeys(sections);
    }

    /** Converts a mapping, whose keys YAML reads as numbers if they look like one, such as the role 7. */
    private static JsonObject withTextKeys(Map<?, ?> mapping) {
        Map<String, Object> fields = new LinkedHashMap<>();
        mapping.forEach((key, value) ->
                fields.put(String.valueOf(key), value instanceof Map<?, ?> nested ? withTextKeys(nested) : value));
        return new JsonObject(fields);
    }
}
