package io.covey.validation;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.DynamicRefValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import io.covey.rules.expression.Regex;
import io.covey.rules.value.RuleException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** Compiles one JSON Schema with metered keywords and RE2/J. */
final class SchemaCompiler {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaCompiler.class);

    /** Keywords that assert nothing. In draft 7 the library would decode and parse content, without limits. */
    private static final Set<String> ANNOTATIONS = Set.of(
            "$schema",
            "$comment",
            "id", // the identifier of draft 4, which the library rejects in later drafts
            "title",
            "description",
            "default",
            "examples",
            "contentEncoding",
            "contentMediaType");

    /** The slash before digits that are no array index. {@code %3} and a digit is that digit in percent-encoding. */
    private static final Pattern NUMERIC_NAME = Pattern.compile("/(?=(0\\d+|\\d{10,})(/|$))");

    private final String key;
    private final Queue<KeywordValidator> unresolved = new ConcurrentLinkedQueue<>();
    private final Map<String, Regex> patterns = new ConcurrentHashMap<>();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    /** @param key the configuration key of the schema, for the log */
    SchemaCompiler(String key) {
        this.key = key;
    }

    /** Returns the schema with all its references resolved, or throws a {@link SchemaException}. */
    Schema compile(JsonNode document, @Nullable SchemaFiles files) {
        SchemaDocuments documents = new SchemaDocuments(document, files);
        Schema schema = SchemaRegistry.builder()
                .defaultDialectId(documents.dialect)
                .dialectRegistry((id, owner) -> dialect(id))
                .schemaLoader(documents)
                .nodeReader(documents)
                .schemaRegistryConfig(SchemaRegistryConfig.builder()
                        .preloadSchema(false)
                        .locale(Locale.ROOT)
                        .regularExpressionFactory(source -> regex(source)::isFoundIn)
                        .build())
                .build()
                .getSchema(documents.location, document);
        for (KeywordValidator next = unresolved.poll(); next != null; next = unresolved.poll()) {
            next.preloadSchema();
            if (next instanceof DynamicRefValidator dynamic) { // otherwise the first message would find a broken one
                Objects.requireNonNull(
                        dynamic.getSchemaRef(new Evaluation()).getSchema(), "a $dynamicRef has no target");
            }
        }
        if (!unknown.isEmpty()) {
            LOG.warn(
                    "ignoring unknown JSON Schema keywords; key={} keywords={}; check their spelling",
                    key,
                    String.join(",", unknown));
        }
        return schema;
    }

    /** Returns what {@link #compile} has ignored. */
    List<String> warnings() {
        return unknown.isEmpty()
                ? List.of()
                : List.of("unknown keywords are ignored: " + String.join(", ", new TreeSet<>(unknown)));
    }

    private Dialect dialect(String id) {
        Dialect standard = Specification.getDialect(id);
        if (standard == null) {
            throw new SchemaException(
                    "unknown $schema " + id + "; expected the URI of draft 4, 6, 7, 2019-09 or 2020-12");
        }
        return Dialect.builder(standard)
                .formats(MeteredFormat::restrict)
                .keywords(standard.getKeywords().values().stream()
                        .filter(keyword -> !keyword.getValue().equals("format"))
                        .map(MeteredKeyword::new)
                        .toList())
                .unknownKeywordFactory((name, context) -> {
                    if (!name.startsWith("x-") && !name.equals("id")) {
                        unknown.add(name);
                    }
                    return null;
                })
                .build();
    }

    private Regex regex(String source) {
        try {
            return patterns.computeIfAbsent(source, ecma -> Regex.compile(EcmaRegex.toRe2(ecma)));
        } catch (RuleException e) {
            throw new SchemaException(e.getMessage());
        }
    }

    private final class MeteredKeyword implements Keyword {
        private final Keyword keyword;

        MeteredKeyword(Keyword keyword) {
            this.keyword = keyword;
        }

        @Override
        public String getValue() {
            return keyword.getValue();
        }

        @Override
        public @Nullable KeywordValidator newValidator(
                SchemaLocation location, JsonNode argument, Schema parent, SchemaContext context) throws Exception {
            if (ANNOTATIONS.contains(getValue())) {
                return null;
            }
            long patternSteps = switch (getValue()) {
                case "pattern" -> regex(argument.asString("")).stepsPerCharacter();
                case "patternProperties", "additionalProperties" ->
                    parent.getSchemaNode().path("patternProperties").properties().stream()
                            .mapToLong(field -> regex(field.getKey()).stepsPerCharacter())
                            .sum();
                default -> 0;
            };
            KeywordValidator validator = keyword.newValidator(location, withNamesEscaped(argument), parent, context);
            unresolved.add(validator);
            return new MeteredValidator(validator, argument, patternSteps);
        }

        /** Escapes a name such as 0402 in a reference, which the library would read as the array index 402. */
        private JsonNode withNamesEscaped(JsonNode argument) {
            int fragment = getValue().equals("$ref") ? argument.asString("").indexOf("#/") : -1;
            return fragment < 0
                    ? argument
                    : StringNode.valueOf(argument.asString().substring(0, fragment)
                            + NUMERIC_NAME
                                    .matcher(argument.asString().substring(fragment))
                                    .replaceAll("/%3"));
        }
    }
}
