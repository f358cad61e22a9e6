package io.covey.rules;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.covey.protocol.topic.SparkplugCompression;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import java.lang.reflect.Array;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.eclipse.tahu.message.SparkplugBPayloadDecoder;
import org.eclipse.tahu.message.SparkplugBPayloadEncoder;
import org.eclipse.tahu.message.model.DataSet;
import org.eclipse.tahu.message.model.DataSetDataType;
import org.eclipse.tahu.message.model.File;
import org.eclipse.tahu.message.model.Metric;
import org.eclipse.tahu.message.model.MetricDataType;
import org.eclipse.tahu.message.model.Parameter;
import org.eclipse.tahu.message.model.ParameterDataType;
import org.eclipse.tahu.message.model.PropertyDataType;
import org.eclipse.tahu.message.model.PropertySet;
import org.eclipse.tahu.message.model.PropertyValue;
import org.eclipse.tahu.message.model.SparkplugBPayload;
import org.eclipse.tahu.message.model.Value;
import org.eclipse.tahu.protobuf.SparkplugBProto.Payload;
import org.eclipse.tahu.util.CompressionAlgorithm;
import org.eclipse.tahu.util.PayloadUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Compares {@code spb_decode} with Eclipse Tahu. Tahu reads each data message with all its names and types, and Covey
 * reads it as an edge node sends it: with aliases, without types, and often compressed.
 */
@NullMarked
@SuppressWarnings("JavaUtilDate") // Tahu's API
@Tag("slow")
class SparkplugDifferentialTest {
    private static final int SEEDS = 400;
    private static final Rule RULE = Rule.parse("SELECT spb_decode(payload) AS p FROM \"t/#\"");
    private static final ObjectMapper JSON = new ObjectMapper();

    // The numbers of data types.
    private static final int UINT32 = 7;
    private static final int FLOAT = 9;
    private static final int LAST_SCALAR = 14;
    private static final int DATA_SET = 16;
    private static final int TEMPLATE = 19;
    private static final int PROPERTY_SET = 20;
    private static final int PROPERTY_SET_LIST = 21;
    private static final int FIRST_ARRAY = 22;
    private static final int FLOAT_ARRAY = 30;
    private static final List<Integer> METRIC_TYPES = IntStream.rangeClosed(1, 34)
            .filter(type -> type != PROPERTY_SET && type != PROPERTY_SET_LIST)
            .boxed()
            .toList();

    @Test
    void birthsAndDataHaveTheNamesTypesAndValuesThatTahuReads() throws Exception {
        for (int seed = 0; seed < SEEDS; seed++) {
            RandomValues random = new RandomValues(seed);
            SparkplugBPayload birth = new Generator(seed, random).payload();
            byte[] birthBytes = send(birth, false, random);
            assertThat(metricsOf(decode(Inputs.of(birthBytes))))
                    .as("the birth of seed %d", seed)
                    .isEqualTo(describe(readByTahu(birth).getMetrics()));

            SparkplugBPayload data = new Generator(seed, random).payload();
            omitSome(data.getMetrics(), random);
            List<Object> expected = describe(readByTahu(data).getMetrics());
            omitNames(data.getMetrics(), random);
            RuleInput input = Inputs.of(send(data, true, random)).declaring(SparkplugMetrics.ofBirth(birthBytes));
            assertThat(metricsOf(decode(input))).as("the data of seed %d", seed).isEqualTo(expected);
            assertThat(decode(input).path("seq").asLong()).isEqualTo(data.getSeq());
            assertThat(decode(Row.ofMessage(input).input(() -> 0)))
                    .as("the dead letter of seed %d", seed)
                    .isEqualTo(decode(input));
        }
    }

    @Test
    void anEnvelopeThatCannotBeOpenedFailsTheRuleAndDeclaresNothing() throws Exception {
        SparkplugBPayload small = new Generator(1, new RandomValues(1)).payload();
        SparkplugBPayload large = new Generator(1, new RandomValues(1)).payload();
        large.setBody(new byte[SparkplugCompression.BYTES_MAX]);
        for (CompressionAlgorithm algorithm : CompressionAlgorithm.values()) {
            SparkplugBPayload envelope = PayloadUtil.compress(small, algorithm, false);
            Payload valid = Payload.parseFrom(encode(envelope, false));
            ByteString half = valid.getBody().substring(0, valid.getBody().size() / 2);
            Payload.Builder unknown = valid.toBuilder();
            unknown.getMetricsBuilder(0).setStringValue("ZSTD");
            Map.of(
                            "truncated", valid.toBuilder().setBody(half).build().toByteArray(),
                            "corrupt", valid.toBuilder().clearBody().build().toByteArray(),
                            "DEFLATE or GZIP", unknown.build().toByteArray(),
                            "exceeds 8 MiB", encode(PayloadUtil.compress(large, algorithm, false), false))
                    .forEach((problem, payload) -> {
                        assertFails(payload, problem);
                        assertThat(SparkplugMetrics.ofBirth(payload).isEmpty()).isTrue();
                    });
            assertFails(encode(PayloadUtil.compress(envelope, algorithm, false), false), "compressed twice");
        }
    }

    private static void assertFails(byte[] payload, String problem) {
        assertThatThrownBy(() -> RULE.evaluate(Inputs.of(payload)))
                .isInstanceOf(RuleException.class)
                .hasMessageContaining(problem);
    }

    private static byte[] encode(SparkplugBPayload payload, boolean withoutTypes) throws Exception {
        return new SparkplugBPayloadEncoder().getBytes(payload, withoutTypes);
    }

    private static byte[] send(SparkplugBPayload payload, boolean withoutTypes, RandomValues random) throws Exception {
        return switch (random.below(6)) {
            case 0 -> encode(PayloadUtil.compress(payload, withoutTypes), false);
            case 1 -> encode(PayloadUtil.compress(payload, CompressionAlgorithm.DEFLATE, withoutTypes), false);
            case 2 -> encode(PayloadUtil.compress(payload, CompressionAlgorithm.GZIP, withoutTypes), withoutTypes);
            case 3 -> withExplicitTypes(encode(payload, withoutTypes));
            default -> encode(payload, withoutTypes);
        };
    }

    /** Writes the data type Unknown where there is none, as some encoders do. */
    private static byte[] withExplicitTypes(byte[] encoded) throws Exception {
        Payload.Builder payload = Payload.parseFrom(encoded).toBuilder();
        payload.getMetricsBuilderList().stream()
                .filter(metric -> !metric.hasDatatype())
                .forEach(metric -> metric.setDatatype(0));
        return payload.build().toByteArray();
    }

    private static SparkplugBPayload readByTahu(SparkplugBPayload payload) throws Exception {
        return new SparkplugBPayloadDecoder().buildFromByteArray(encode(payload, false), null);
    }

    private static JsonNode decode(RuleInput input) throws Exception {
        return JSON.readTree(RULE.evaluate(input).get(0).toJson()).get("p");
    }

    private static List<Metric> membersOf(Metric metric) {
        return metric.getValue() instanceof org.eclipse.tahu.message.model.Template template
                ? template.getMetrics()
                : new ArrayList<>();
    }

    private static void omitSome(List<Metric> metrics, RandomValues random) {
        metrics.removeIf(metric -> random.oneIn(4));
        metrics.forEach(metric -> omitSome(membersOf(metric), random));
    }

    private static void omitNames(List<Metric> metrics, RandomValues random) {
        for (Metric metric : metrics) {
            if (metric.hasAlias() && !random.oneIn(4)) {
                metric.setName(null);
            }
            omitNames(membersOf(metric), random);
        }
    }

    /** Converts Tahu's metrics to nested lists of strings. */
    private static List<Object> describe(List<Metric> metrics) {
        return metrics.stream()
                .<Object>map(metric -> List.of(
                        metric.getName(),
                        metric.getDataType().toIntValue(),
                        describe(valueOf(metric)),
                        describe(metric.getProperties())))
                .toList();
    }

    /** Tahu writes 238 to a UInt8Array, and reads it back as -18. */
    private static @Nullable Object valueOf(Metric metric) {
        return metric.getDataType().equals(MetricDataType.UInt8Array) && metric.getValue() instanceof Short[] signed
                ? Arrays.stream(signed).map(each -> each & 0xFF).toList()
                : metric.getValue();
    }

    private static Object describe(@Nullable Object value) {
        if (value instanceof org.eclipse.tahu.message.model.Template template) {
            return List.of(
                    describe(template.getMetrics()),
                    describe(template.getParameters().stream()
                            .map(Parameter::getValue)
                            .toArray()));
        }
        if (value instanceof DataSet table) {
            return describe(table.getRowsAsLists());
        }
        if (value instanceof PropertySet set) {
            Map<String, Object> properties = new TreeMap<>();
            set.forEach((key, property) -> properties.put(key, describe(property.getValue())));
            return properties;
        }
        if (value instanceof List<?> list) {
            return describe(list.toArray());
        }
        if (value instanceof Object[] array) {
            return Arrays.stream(array).map(SparkplugDifferentialTest::describe).toList();
        }
        if (value instanceof File file) {
            return describe(file.getBytes());
        }
        return value instanceof byte[] bytes
                ? Base64.getEncoder().encodeToString(bytes)
                : String.valueOf(value instanceof Date date ? date.getTime() : value);
    }

    /** Converts Covey's metrics to the form of {@link #describe(List)}. */
    private static List<Object> metricsOf(JsonNode parent) {
        return parent.path("metrics")
                .valueStream()
                .<Object>map(metric -> List.of(
                        metric.path("name").asString(),
                        metric.path("datatype").asInt(),
                        valueOf(metric, metric.path("datatype").asInt()),
                        metric.has("properties") ? propertiesOf(metric.get("properties")) : "null"))
                .toList();
    }

    private static Object propertiesOf(JsonNode set) {
        Map<String, Object> properties = new TreeMap<>();
        for (int i = 0; i < set.path("keys").size(); i++) {
            properties.put(
                    set.get("keys").get(i).asString(), valueOf(set.get("values").get(i)));
        }
        return properties;
    }

    private static Object valueOf(JsonNode typed) {
        return valueOf(typed, typed.path("type").asInt());
    }

    private static Object valueOf(JsonNode holder, int type) {
        if (holder.path("is_null").asBoolean()) {
            return holder.path("value").asString("null");
        }
        JsonNode template = holder.path("template_value");
        JsonNode table = holder.path("dataset_value");
        return switch (type) {
            case TEMPLATE ->
                List.of(
                        metricsOf(template),
                        template.path("parameters")
                                .valueStream()
                                .map(SparkplugDifferentialTest::valueOf)
                                .toList());
            case DATA_SET ->
                table.path("rows")
                        .valueStream()
                        .map(row -> IntStream.range(0, row.get("elements").size())
                                .mapToObj(i -> valueOf(
                                        row.get("elements").get(i),
                                        table.get("types").get(i).asInt()))
                                .toList())
                        .toList();
            case PROPERTY_SET -> propertiesOf(holder.get("propertyset_value"));
            case PROPERTY_SET_LIST ->
                holder.at("/propertysets_value/propertyset")
                        .valueStream()
                        .map(SparkplugDifferentialTest::propertiesOf)
                        .toList();
            default -> scalarsOf(holder.path("value"), type);
        };
    }

    private static Object scalarsOf(JsonNode value, int type) {
        if (value.isArray()) {
            return value.valueStream().map(each -> scalarsOf(each, type)).toList();
        }
        return value.isNumber() && (type == FLOAT || type == FLOAT_ARRAY)
                ? Float.toString(Float.parseFloat(value.asString()))
                : value.asString("null");
    }

    /** Generates payloads. Those of one seed have the same names, aliases and types. */
    private static final class Generator {
        private final RandomValues shape;
        private final RandomValues random;

        Generator(long seed, RandomValues values) {
            this.shape = new RandomValues(~seed);
            this.random = values;
        }

        SparkplugBPayload payload() throws Exception {
            return new SparkplugBPayload.SparkplugBPayloadBuilder((long) random.below(256))
                    .addMetrics(metrics(0))
                    .createPayload();
        }

        /** Names and aliases repeat in each Template, with other types. */
        private List<Metric> metrics(int depth) throws Exception {
            List<Metric> metrics = new ArrayList<>();
            long firstAlias = shape.oneIn(4) ? -3 : 0;
            for (int i = shape.below(6); i >= 0; i--) {
                int type = shape.oneIn(5) ? TEMPLATE : shape.of(METRIC_TYPES);
                MetricDataType dataType = MetricDataType.fromInteger(type == TEMPLATE && depth == 3 ? 1 : type);
                Object value = dataType.toIntValue() == TEMPLATE
                        ? template(depth)
                        : random.oneIn(10) ? null : value(dataType.toIntValue(), dataType.getClazz());
                metrics.add(new Metric.MetricBuilder("m" + i, dataType, value)
                        .alias(shape.oneIn(4) ? null : firstAlias + i)
                        .properties(random.oneIn(4) ? properties(0) : null)
                        .createMetric());
            }
            return metrics;
        }

        private Object template(int depth) throws Exception {
            List<Parameter> parameters = new ArrayList<>();
            for (int i = random.below(3); i > 0; i--) {
                int number = 1 + random.below(LAST_SCALAR);
                // Tahu's encoder throws a ClassCastException for a UInt32 parameter.
                ParameterDataType type = ParameterDataType.fromInteger(number == UINT32 ? number + 1 : number);
                parameters.add(new Parameter("p" + i, type, value(type.toIntValue(), type.getClazz())));
            }
            return new org.eclipse.tahu.message.model.Template("1", "Motor", false, metrics(depth + 1), parameters);
        }

        private PropertySet properties(int depth) throws Exception {
            PropertySet set = new PropertySet();
            for (int i = random.below(3); i >= 0; i--) {
                int number =
                        depth < 2 && random.oneIn(4) ? PROPERTY_SET + random.below(2) : 1 + random.below(LAST_SCALAR);
                PropertyDataType type = PropertyDataType.fromInteger(number);
                Object value = switch (number) {
                    case PROPERTY_SET -> properties(depth + 1);
                    case PROPERTY_SET_LIST -> List.of(properties(depth + 1), properties(depth + 1));
                    default -> value(number, type.getClazz());
                };
                set.put("k" + i, new PropertyValue<>(type, value));
            }
            return set;
        }

        private DataSet dataSet() {
            List<DataSetDataType> types = IntStream.rangeClosed(0, random.below(3))
                    .mapToObj(i -> DataSetDataType.fromInteger(1 + random.below(LAST_SCALAR)))
                    .toList();
            List<org.eclipse.tahu.message.model.Row> rows = new ArrayList<>();
            for (int i = random.below(3); i > 0; i--) {
                rows.add(new org.eclipse.tahu.message.model.Row(types.stream()
                        .<Value<?>>map(type -> new Value<>(type, value(type.toIntValue(), type.getClazz())))
                        .toList()));
            }
            return new DataSet(
                    types.size(), types.stream().map(Object::toString).toList(), types, rows);
        }

        private Object array(int type, Class<?> javaType) {
            Object array = Array.newInstance(javaType.getComponentType(), random.below(11));
            for (int i = 0; i < Array.getLength(array); i++) {
                Array.set(array, i, value(type - FIRST_ARRAY + 1, javaType.getComponentType()));
            }
            return array;
        }

        private Object value(int type, Class<?> javaType) {
            long bits = random.bits();
            return switch (type) {
                case 1 -> Byte.valueOf((byte) bits);
                case 2 -> Short.valueOf((short) bits);
                case 3 -> Integer.valueOf((int) bits);
                case 4 -> Long.valueOf(bits);
                case 5 -> Short.valueOf((short) (bits & 0xFF));
                case 6 -> Integer.valueOf((int) (bits & 0xFFFF));
                case UINT32 -> Long.valueOf(bits & 0xFFFF_FFFFL);
                case 8 -> new BigInteger(Long.toUnsignedString(bits));
                case FLOAT -> Float.valueOf((float) random.real());
                case 10 -> Double.valueOf(random.real());
                case 11 -> Boolean.valueOf(random.oneIn(2));
                case 12, 14, 15 -> random.text();
                case 13 -> new Date(bits);
                case DATA_SET -> dataSet();
                case 17 -> random.bytes();
                case 18 -> new File("name", random.bytes());
                default -> array(type, javaType);
            };
        }
    }
}
