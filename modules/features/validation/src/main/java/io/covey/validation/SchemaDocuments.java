package io.covey.validation;

import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import com.networknt.schema.serialization.NodeReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Gives the library the documents of one schema, each checked against its meta-schema. It never reads a URL or the class
 * path: a reference is either to a file in the schema's directory, or an error.
 */
final class SchemaDocuments extends SchemaLoader implements NodeReader {
    private static final String INLINE = "file:///inline/";

    /** Reads the standard meta-schemas from the library's jar. It never gets an operator's references. */
    private static final SchemaRegistry META_SCHEMAS = SchemaRegistry.builder()
            .schemaRegistryConfig(SchemaRegistryConfig.builder()
                    .formatAssertionsEnabled(false)
                    .locale(Locale.ROOT)
                    .build())
            .build();

    /** The drafts for {@code http://json-schema.org/schema#}, which meant the latest one while it was in use. */
    private static final List<SpecificationVersion> UNVERSIONED =
            List.of(SpecificationVersion.DRAFT_7, SpecificationVersion.DRAFT_4);

    /** The base URI of the first document. */
    final SchemaLocation location;

    /** The dialect of the first document, which a file without {@code $schema} inherits. */
    final String dialect;

    private final @Nullable SchemaFiles files;

    /** The directory for each URI prefix. A document's {@code $id} changes what its relative references resolve to. */
    private final Map<String, Path> directories = new HashMap<>();

    /** @param files null for a schema in the configuration */
    SchemaDocuments(JsonNode first, @Nullable SchemaFiles files) {
        super(List.of(), List.of());
        this.files = files;
        this.location = SchemaLocation.of(
                files == null ? INLINE + "schema" : files.root.toUri().toString());
        this.dialect = check(first, SpecificationVersion.DRAFT_2020_12.getDialectId());
        if (files != null) {
            register(location.getAbsoluteIri(), first, files.root);
        }
    }

    private void register(AbsoluteIri address, JsonNode document, Path file) {
        String id =
                document.path("$id").asString(document.path("id").asString("")).replaceFirst("#.*", "");
        for (AbsoluteIri base : List.of(address, id.isEmpty() ? address : address.resolve(id))) {
            String prefix = base.toString().substring(0, base.toString().lastIndexOf('/') + 1);
            if (!prefix.isEmpty() && !prefix.endsWith("://")) {
                directories.putIfAbsent(prefix, file.getParent());
            }
        }
    }

    @Override
    public InputStreamSource getSchemaResource(AbsoluteIri address) {
        String text = address.toString();
        String prefix = directories.keySet().stream()
                .filter(text::startsWith)
                .max(Comparator.comparingInt(String::length))
                .orElse(null);
        if (files == null || prefix == null) {
            throw new SchemaException(
                    "it refers to " + text.replace(INLINE, "")
                            + "; only references within the schema, or to files in the directory of a schema-file, are allowed");
        }
        String name = URLDecoder.decode(text.substring(prefix.length()).replace("+", "%2B"), StandardCharsets.UTF_8);
        Path file =
                Objects.requireNonNull(directories.get(prefix)).resolve(name).normalize();
        JsonNode document = files.read(file);
        try {
            check(document, dialect);
        } catch (SchemaException invalid) {
            throw new IllegalArgumentException(file + ": " + invalid.getMessage(), invalid);
        }
        register(address, document, file);
        return () -> new ByteArrayInputStream(document.toString().getBytes(StandardCharsets.UTF_8));
    }

    /** Checks a document against its meta-schema, and returns its dialect. Corrects the spelling of its $schema. */
    private static String check(JsonNode document, String defaultDialect) {
        String declared = document.path("$schema").asString(defaultDialect);
        String firstError = null;
        for (SpecificationVersion draft : drafts(declared)) {
            String id = draft.getDialectId();
            var errors = META_SCHEMAS.getSchema(SchemaLocation.of(id)).validate(document);
            if (errors.isEmpty()) {
                if (document instanceof ObjectNode object && object.has("$schema")) {
                    object.put("$schema", id);
                }
                return id;
            }
            firstError = firstError == null ? PayloadSchema.describe(errors.get(0)) : firstError;
        }
        throw new SchemaException(
                firstError != null
                        ? firstError
                        : "unknown $schema " + declared + "; expected the URI of draft 4, 6, 7, 2019-09 or 2020-12");
    }

    private static List<SpecificationVersion> drafts(String declared) {
        return bare(declared).equals("json-schema.org/schema")
                ? UNVERSIONED
                : Arrays.stream(SpecificationVersion.values())
                        .filter(draft -> bare(draft.getDialectId()).equals(bare(declared)))
                        .toList();
    }

    private static String bare(String uri) {
        return uri.replaceAll("^https?://|#$", "");
    }

    /** Parses like a payload, so that the numbers of {@code const} and {@code enum} compare equal. */
    @Override
    public JsonNode readTree(String json, InputFormat format) {
        return StrictJson.parse(json, new Evaluation());
    }

    @Override
    public JsonNode readTree(InputStream json, InputFormat format) {
        try {
            return StrictJson.parse(json.readAllBytes(), new Evaluation());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
