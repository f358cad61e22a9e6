package io.covey.api.openapi;

import com.fasterxml.classmate.ResolvedType;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.github.victools.jsonschema.generator.CustomDefinition;
import com.github.victools.jsonschema.generator.CustomPropertyDefinition;
import com.github.victools.jsonschema.generator.FieldScope;
import com.github.victools.jsonschema.generator.Option;
import com.github.victools.jsonschema.generator.OptionPreset;
import com.github.victools.jsonschema.generator.SchemaGenerationContext;
import com.github.victools.jsonschema.generator.SchemaGenerator;
import com.github.victools.jsonschema.generator.SchemaGeneratorConfigBuilder;
import com.github.victools.jsonschema.generator.SchemaVersion;
import com.github.victools.jsonschema.module.jackson.JacksonSchemaModule;
import io.covey.api.binding.AnyJson;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.MaxLength;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Configures the JSON Schema generator for the annotations of the API's records. */
final class RecordSchemas {
    /** A range of so few numbers, such as the QoS levels, is also given as a list. */
    private static final int LISTED_NUMBERS_MAX = 3;

    private RecordSchemas() {}

    static SchemaGenerator generator(ObjectMapper mapper) {
        SchemaGeneratorConfigBuilder config = new SchemaGeneratorConfigBuilder(
                        mapper, SchemaVersion.DRAFT_2020_12, OptionPreset.PLAIN_JSON)
                .with(new JacksonSchemaModule())
                .with(Option.DEFINITIONS_FOR_ALL_OBJECTS, Option.INLINE_NULLABLE_SCHEMAS)
                .without(Option.SCHEMA_VERSION_INDICATOR);
        config.forTypesInGeneral()
                .withPropertySorter((unusedFirst, unusedSecond) -> 0) // keeps the order of the components
                .withDefinitionNamingStrategy(
                        (key, context) -> name(key.getType().getErasedType()))
                .withCustomDefinitionProvider(RecordSchemas::inlineDefinition)
                .withTypeAttributeOverride((schema, scope, context) ->
                        describe(schema, scope.getType().getErasedType()));
        config.forFields()
                // Without this, the type of the Java field would narrow the types that constrain() lists.
                .withCustomDefinitionProvider((scope, context) -> field(scope).has(AnyJson.class)
                        ? new CustomPropertyDefinition(mapper.createObjectNode())
                        : null)
                .withRequiredCheck(scope ->
                        !field(scope).has(OmitIfNull.class) && !field(scope).has(Default.class))
                .withNullableCheck(scope -> !scope.isFakeContainerItemScope()
                        && field(scope).isNullable()
                        && !field(scope).has(OmitIfNull.class))
                .withInstanceAttributeOverride((schema, scope, context) -> {
                    if (scope.isFakeContainerItemScope()) {
                        bound(schema, field(scope));
                    } else {
                        constrain(schema, field(scope));
                    }
                });
        return new SchemaGenerator(config.build());
    }

    private static String name(Class<?> type) {
        JsonTypeName renamed = type.getAnnotation(JsonTypeName.class);
        return renamed == null ? type.getSimpleName() : renamed.value();
    }

    private static ApiField field(FieldScope scope) {
        return Arrays.stream(scope.getDeclaringType().getErasedType().getRecordComponents())
                .filter(component -> component.getName().equals(scope.getDeclaredName()))
                .map(ApiField::of)
                .findFirst()
                .orElseThrow();
    }

    /** Keeps maps out of the named schemas, and defines any JSON value and a time series, which has null for a gap. */
    private static @Nullable CustomDefinition inlineDefinition(ResolvedType type, SchemaGenerationContext context) {
        ObjectNode schema = context.getGeneratorConfig().createObjectNode();
        if (type.isInstanceOf(Map.class)) {
            ResolvedType values = type.getTypeParameters().get(1);
            schema.put("type", "object").put("additionalProperties", true);
            if (values.getErasedType() != Object.class) {
                schema.set("additionalProperties", context.createDefinition(values));
            }
        } else if (type.getErasedType() == Object.class) {
            List.of("string", "number", "boolean", "object").forEach(schema.putArray("type")::add);
            schema.put("additionalProperties", true);
        } else if (type.isInstanceOf(List.class)
                && type.getTypeParameters().get(0).getErasedType() == Number.class) {
            schema.put("type", "array")
                    .putObject("items")
                    .putArray("type")
                    .add("number")
                    .add("null");
        } else {
            return null;
        }
        return new CustomDefinition(
                schema, CustomDefinition.DefinitionType.INLINE, CustomDefinition.AttributeInclusion.NO);
    }

    private static void describe(ObjectNode schema, AnnotatedElement element) {
        Doc doc = element.getAnnotation(Doc.class);
        if (doc != null) {
            schema.put("description", doc.value());
        }
    }

    private static void bound(ObjectNode schema, ApiField field) {
        field.annotation(Range.class).ifPresent(range -> {
            schema.put("minimum", range.min());
            if (range.max() < Long.MAX_VALUE) {
                schema.put("maximum", range.max());
            }
            if (range.max() - range.min() < LISTED_NUMBERS_MAX) {
                LongStream.rangeClosed(range.min(), range.max()).forEach(schema.putArray("enum")::add);
            }
        });
    }

    /** Adds the description, the constraints and the default of a field to its schema. */
    static void constrain(ObjectNode schema, ApiField field) {
        describe(schema, field.component());
        if (field.has(AnyJson.class)) {
            List.of("string", "number", "boolean", "object", "array").forEach(schema.putArray("type")::add);
            schema.put("additionalProperties", true).putObject("items");
        }
        field.annotation(OneOf.class).ifPresent(words -> List.of(words.value()).forEach(schema.putArray("enum")::add));
        field.annotation(MaxLength.class).ifPresent(length -> schema.put("maxLength", length.value()));
        if (ApiField.rawType(field.type()) != List.class) {
            bound(schema, field);
        }
        Object value = field.defaultValue();
        if (value != null) {
            schema.putPOJO("default", value);
        }
    }
}
