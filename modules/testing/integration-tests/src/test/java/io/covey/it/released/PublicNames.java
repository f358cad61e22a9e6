package io.covey.it.released;

import io.covey.api.openapi.OpenApiGenerator;
import io.covey.cli.Main;
import io.covey.config.KeyDefaults;
import io.covey.observability.Metric;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the names in this build that users depend on, each after its kind, as in {@code key log.level}. */
final class PublicNames {
    private final JsonObject document = new JsonObject(OpenApiGenerator.generate());
    private final Set<String> names = new TreeSet<>();

    private PublicNames() {}

    static Set<String> ofThisBuild() throws IOException {
        return new PublicNames().collect();
    }

    private Set<String> collect() throws IOException {
        KeyDefaults.all().keySet().forEach(key -> names.add("key " + key));
        for (Metric metric : Metric.values()) {
            names.add("metric " + metric.id());
        }
        document.getJsonObject("paths")
                .forEach(path -> ((JsonObject) path.getValue())
                        .forEach(method -> addOperation(
                                "rest " + method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey(),
                                (JsonObject) method.getValue())));
        Main.commandLine().getSubcommands().forEach((name, command) -> {
            names.add("command " + name);
            CommandSpec spec = command.getCommandSpec();
            Stream.concat(spec.optionsMap().keySet().stream(), spec.negatedOptionsMap().keySet().stream())
                    .forEach(option -> names.add("command " + name + " " + option));
        });
        String values = Files.readString(Release.ROOT.resolve("helm/covey/values.yaml"));
        addValues("helm ", new Load(LoadSettings.builder().build()).loadFromString(values));
        return names;
    }

    private void addValues(String prefix, Object values) {
        if (values instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                names.add(prefix + key);
                addValues(prefix + key + ".", value);
            });
        } else if (values instanceof List<?> list) {
            list.forEach(item -> addValues(prefix, item));
        }
    }

    private void addOperation(String route, JsonObject operation) {
        names.add(route);
        operation
                .getJsonArray("parameters", new JsonArray())
                .forEach(parameter -> names.add(route + " ?" + ((JsonObject) parameter).getString("name")));
        Map.of("/requestBody", " request", "/responses/200", " response", "/responses/202", " response")
                .forEach((place, label) -> {
                    if (JsonPointer.from(place + "/content/application~1json/schema")
                                    .queryJson(operation)
                            instanceof JsonObject schema) {
                        addFields(route + label, schema);
                    }
                });
    }

    private void addFields(String prefix, JsonObject schema) {
        if (schema.containsKey("$ref")) {
            addFields(prefix, (JsonObject)
                    JsonPointer.from(schema.getString("$ref").substring(1)).queryJson(document));
        }
        schema.getJsonArray("anyOf", new JsonArray()).forEach(option -> addFields(prefix, (JsonObject) option));
        schema.getJsonArray("enum", new JsonArray()).forEach(value -> names.add(prefix + "=" + value));
        if (schema.containsKey("items")) {
            addFields(prefix + "[]", schema.getJsonObject("items"));
        }
        schema.getJsonObject("properties", new JsonObject()).forEach(field -> {
            names.add(prefix + "." + field.getKey());
            addFields(prefix + "." + field.getKey(), (JsonObject) field.getValue());
        });
    }
}
