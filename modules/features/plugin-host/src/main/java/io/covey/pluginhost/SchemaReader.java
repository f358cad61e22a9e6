package io.covey.pluginhost;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.TextFile;
import io.covey.config.ValidationKeys;
import io.covey.payload.CborFormat;
import io.covey.payload.NamedSchema;
import io.covey.payload.PayloadException;
import io.covey.payload.PayloadFormat;
import io.covey.payload.ProtobufFormat;
import io.covey.payload.TextFormat;
import io.covey.protocol.topic.TopicFilters;
import io.covey.reload.FileChecksum;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Reads the section {@code schemas}, which extends the functions of rules as plugins do. Blocks on disk I/O. */
final class SchemaReader {
    private static final int FILE_BYTES_MAX = 4 << 20;

    private final Configuration configuration;
    private final String name;

    private SchemaReader(Configuration configuration, String name) {
        this.configuration = configuration;
        this.name = name;
    }

    /** Returns the schemas in the order of their names, or throws a {@link ConfigurationException}. */
    static List<NamedSchema> all(Configuration configuration) {
        return configuration.names(ValidationKeys.SCHEMAS).stream()
                .map(name -> new SchemaReader(configuration, name).read())
                .toList();
    }

    /** Returns a value that changes with the schemas' settings and with the content of their files. */
    static Map<String, String> inputs(Configuration configuration) {
        Map<String, String> inputs = new HashMap<>(configuration.section(ValidationKeys.SCHEMAS + "."));
        for (String name : configuration.names(ValidationKeys.SCHEMAS)) {
            inputs.put(name, FileChecksum.of(configuration.get(ValidationKeys.DESCRIPTOR_FILE.named(name))));
        }
        return inputs;
    }

    private NamedSchema read() {
        Key<List<String>> topics = ValidationKeys.SCHEMA_TOPICS.named(name);
        List<String> filters = configuration.get(topics);
        for (String filter : filters) {
            if (!TopicFilters.isValidFilter(filter)) {
                throw configuration.notAllowed(topics, filter, "a Topic Filter");
            }
        }
        allowOnlyFor("text", ValidationKeys.CHARSET);
        allowOnlyFor("protobuf", ValidationKeys.DESCRIPTOR_FILE);
        allowOnlyFor("protobuf", ValidationKeys.MESSAGE_TYPE);
        PayloadFormat format = switch (get(ValidationKeys.SCHEMA_TYPE)) {
            case "cbor" -> new CborFormat();
            case "text" -> parse(ValidationKeys.CHARSET, TextFormat::named);
            default -> {
                PayloadFormat types = parse(ValidationKeys.DESCRIPTOR_FILE, SchemaReader::readDescriptors);
                yield filters.isEmpty() && get(ValidationKeys.MESSAGE_TYPE).isEmpty()
                        ? types
                        : parse(ValidationKeys.MESSAGE_TYPE, types::ofType);
            }
        };
        return new NamedSchema(name, format, filters);
    }

    private String get(Key<String> key) {
        return configuration.get(key.named(name));
    }

    private void allowOnlyFor(String type, Key<String> key) {
        if (!get(key).isEmpty() && !get(ValidationKeys.SCHEMA_TYPE).equals(type)) {
            throw new ConfigurationException(key.named(name) + " needs schemas." + name + ".type: " + type);
        }
    }

    private PayloadFormat parse(Key<String> key, Function<String, PayloadFormat> parser) {
        if (get(key).isEmpty()) {
            throw new ConfigurationException(key.named(name) + " is required");
        }
        try {
            return parser.apply(get(key));
        } catch (PayloadException e) {
            throw new ConfigurationException(
                    key.named(name) + " (from " + configuration.source(key.named(name)) + "): " + e.getMessage());
        }
    }

    private static PayloadFormat readDescriptors(String path) {
        try (InputStream in = Files.newInputStream(Path.of(path))) {
            byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
            if (content.length > FILE_BYTES_MAX) {
                throw new PayloadException("the file exceeds " + FILE_BYTES_MAX + " bytes");
            }
            return ProtobufFormat.parse(content);
        } catch (IOException e) {
            throw new PayloadException("cannot read the file: " + TextFile.reason(e));
        }
    }
}
