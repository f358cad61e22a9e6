package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Timestamps;
import io.covey.payload.CborFormat;
import io.covey.payload.NamedSchema;
import io.covey.payload.ProtobufFormat;
import io.covey.rules.expression.FunctionTable;
import io.covey.rules.value.RuleException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Compares the Protobuf decoders with protobuf-java's parser and its JSON mapping. */
@NullMarked
@Tag("slow")
class ProtobufDifferentialTest {
    private static final int SEEDS = 600;
    private static final ObjectMapper JSON = new ObjectMapper();

    private static Rule rule(String function, RandomProtobuf schema) {
        FunctionTable functions = FunctionTable.builtIn(
                List.of(new NamedSchema("s", ProtobufFormat.parse(schema.descriptorSet()), List.of())));
        return Rule.parse("SELECT " + function + "('s', payload, 'test.All') AS r FROM \"t/#\"", functions);
    }

    private static JsonNode decode(Rule rule, byte[] payload) throws Exception {
        return JSON.readTree(rule.evaluate(Inputs.of(payload)).get(0).toJson()).get("r");
    }

    @ParameterizedTest
    @ValueSource(strings = {"proto2", "proto3"})
    void schemaDecodeJsonIsTheCanonicalMapping(String syntax) throws Exception {
        RandomProtobuf schema = new RandomProtobuf(syntax, true);
        JsonFormat.Printer printer = JsonFormat.printer()
                .usingTypeRegistry(
                        JsonFormat.TypeRegistry.newBuilder().add(schema.type()).build());
        assertAgrees(schema, rule("schema_decode_json", schema), printer, false);
    }

    /** It has the names of the schema, defaults, 64-bit integers as numbers, and no special forms. */
    @ParameterizedTest
    @ValueSource(strings = {"proto2", "proto3"})
    void schemaDecodeHasTheSameValues(String syntax) throws Exception {
        RandomProtobuf schema = new RandomProtobuf(syntax, false);
        Set<FieldDescriptor> withDefaults = schema.types().stream()
                .flatMap(type -> type.getFields().stream())
                .filter(field -> !field.hasPresence())
                .collect(Collectors.toSet());
        JsonFormat.Printer printer =
                JsonFormat.printer().preservingProtoFieldNames().includingDefaultValueFields(withDefaults);
        assertAgrees(schema, rule("schema_decode", schema), printer, true);
    }

    private static void assertAgrees(RandomProtobuf schema, Rule rule, JsonFormat.Printer printer, boolean plain)
            throws Exception {
        int rejected = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            byte[] payload = schema.payload(new RandomValues(seed));
            String what = "seed " + seed + ": " + HexFormat.of().formatHex(payload);
            String expected;
            try {
                expected = printer.print(DynamicMessage.parseFrom(schema.type(), payload));
            } catch (InvalidProtocolBufferException
                    | UninitializedMessageException
                    | IllegalArgumentException invalid) {
                rejected++;
                assertThatThrownBy(() -> decode(rule, payload), "%s: %s", what, invalid)
                        .isInstanceOf(RuleException.class)
                        .hasMessageNotContaining("internal error");
                continue;
            }
            assertThat(normalized(decode(rule, payload), plain))
                    .as(what)
                    .isEqualTo(normalized(JSON.readTree(expected), plain));
        }
        assertThat(rejected).as("rejected payloads").isBetween(1, SEEDS / 2);
    }

    /** Ignores the order of fields, and digits beyond the precision of a float, which differ between JDKs. */
    private static Object normalized(JsonNode node, boolean plain) {
        return normalized(node, plain, false);
    }

    private static Object normalized(JsonNode node, boolean plain, boolean isFloat) {
        if (node.isObject()) {
            Map<String, Object> fields = new TreeMap<>();
            node.forEachEntry((name, value) -> {
                if (!plain || !name.endsWith("_encoding")) {
                    fields.put(name, normalized(value, plain, isFloat || name.matches(".*(_f|F)loat(_?[vV]alue)?")));
                }
            });
            return fields;
        }
        if (node.isArray()) {
            return node.valueStream()
                    .map(each -> normalized(each, plain, isFloat))
                    .toList();
        }
        if (node.isFloatingPointNumber()) {
            return isFloat ? (double) Float.parseFloat(node.asString()) : node.asDouble();
        }
        if (node.isNumber() || (plain && node.asString().matches("-?\\d+"))) {
            return new BigDecimal(node.asString());
        }
        return node.toString();
    }

    @Test
    void schemaDecodeKeepsTheFieldsOfWellKnownTypes() throws Exception {
        RandomProtobuf schema = new RandomProtobuf("proto3", true);
        FieldDescriptor field = schema.type().findFieldByName("one_timestamp");
        byte[] payload = DynamicMessage.newBuilder(schema.type())
                .setField(field, Timestamps.fromMillis(1_500))
                .build()
                .toByteArray();
        assertThat(decode(rule("schema_decode", schema), payload).get("one_timestamp"))
                .hasToString("{\"seconds\":1,\"nanos\":500000000}");
        assertThat(decode(rule("schema_decode_json", schema), payload))
                .hasToString("{\"oneTimestamp\":\"1970-01-01T00:00:01.500Z\"}");
    }

    @Test
    void anotherFormatHasNoJsonMapping() {
        FunctionTable cbor = FunctionTable.builtIn(List.of(new NamedSchema("s", new CborFormat(), List.of())));
        assertThatThrownBy(() -> Rule.parse("SELECT schema_decode_json('s', payload) FROM \"t\"", cbor))
                .isInstanceOf(RuleSyntaxException.class)
                .hasMessageContaining("only a Protobuf schema");
    }
}
