package io.covey.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.DynamicRefValidator;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordValidator;
import io.covey.rules.Regex;
import io.covey.rules.RuleException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compiles one JSON Schema with metered keywords and RE2/J, and without access to any other document. */
final class SchemaCompiler {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaCompiler.class);
    private static final String DEFAULT_DIALECT = SpecificationVersion.DRAFT_2020_12.getDialectId();

    /** Keywords that assert nothing. In draft 7 the library would decode and parse content, without limits. */
    private static final Set<String> ANNOTATIONS = Set.of(
            "$schema",
            "$comment",
            "title",
            "description",
            "default",
            "examples",
            "contentEncoding",
            "contentMediaType");

    /** An escape in a pattern. JSON Schema writes code points as in JavaScript, which RE2 does not. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");

    /** Reads the standard meta-schemas from the library's jar. It never gets an operator's references. */
    private static final SchemaRegistry META_SCHEMAS = SchemaRegistry.builder()
            .schemaRegistryConfig(SchemaRegistryConfig.builder()
                    .formatAssertionsEnabled(false)
                    .locale(Locale.ROOT)
                    .build())
            .build();

    private final String key;
    private final Queue<KeywordValidator> unresolved = new ConcurrentLinkedQueue<>();
    private final Map<String, Regex> patterns = new ConcurrentHashMap<>();
    private final Set<String> unknown = ConcurrentHashMap.newKeySet();

    /** @param key the configuration key of the schema, for the log */
    SchemaCompiler(String key) {
        this.key = key;
    }

    /** Returns the schema with all its references resolved, or throws a {@link SchemaException}. */
    Schema compile(JsonNode document) {
        SchemaRegistry registry = SchemaRegistry.builder()
                .defaultDialectId(DEFAULT_DIALECT)
                .dialectRegistry((id, owner) -> dialect(id))
                .schemaLoader(loader -> loader.allow(iri -> {
                    throw new SchemaException(
                            "it refers to " + iri + "; only references within the schema are allowed");
                }))
                .schemaRegistryConfig(SchemaRegistryConfig.builder()
                        .preloadSchema(false)
                        .locale(Locale.ROOT)
                        .regularExpressionFactory(source -> regex(source)::isFoundIn)
                        .build())
                .build();
        Dialect dialect = registry.getDialect(document.path("$schema").asText(DEFAULT_DIALECT));
        var errors = META_SCHEMAS.getSchema(SchemaLocation.of(dialect.getId())).validate(document);
        if (!errors.isEmpty()) {
            throw new SchemaException(PayloadSchema.describe(errors.get(0)));
        }
        Schema schema = registry.getSchema(document);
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
                    if (!name.startsWith("x-")) {
                        unknown.add(name);
                    }
                    return null;
                })
                .build();
    }

    private Regex regex(String source) {
        String translated = ESCAPE.matcher(source).replaceAll(escape -> escape.group(1) == null ? "$0" : "\\\\x{$1}");
        try {
            return patterns.computeIfAbsent(translated, Regex::compile);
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
            long patternSteps =
                    switch (getValue()) {
                        case "pattern" -> regex(argument.asText()).stepsPerCharacter();
                        case "patternProperties", "additionalProperties" ->
                            parent.getSchemaNode().path("patternProperties").properties().stream()
                                    .mapToLong(field -> regex(field.getKey()).stepsPerCharacter())
                                    .sum();
                        default -> 0;
                    };
            KeywordValidator validator = keyword.newValidator(location, argument, parent, context);
            unresolved.add(validator);
            return new MeteredValidator(validator, argument, patternSteps);
        }
    }
}
