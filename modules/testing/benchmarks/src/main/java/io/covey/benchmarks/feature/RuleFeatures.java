package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.MessageFeatures.STREAM;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static io.covey.benchmarks.feature.Timing.Via.REST;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.StringValue;
import io.covey.protocol.packet.Publish;
import io.vertx.core.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;

/** Times SQL rules, payload formats, validations and Sparkplug. */
final class RuleFeatures {
    private RuleFeatures() {}

    static void run(Bench bench) throws IOException {
        Path descriptors = Files.write(bench.directory().resolve("reading.desc"), readingDescriptor());
        for (int count : new int[] {10, 1_000}) {
            Map<String, Object> settings = new HashMap<>(Map.of(
                    "plugins.bench.directory", bench.pluginDirectory(),
                    "mqtt.sparkplug-aware", true,
                    "schemas.proto.type", "protobuf",
                    "schemas.proto.descriptor-file", descriptors.toString(),
                    "schemas.proto.message-type", "Reading",
                    "schemas.compact.type", "cbor",
                    "validations.schema.topics", "schema",
                    "validations.schema.schema",
                            "{\"properties\": {\"values\": {\"items\": {\"type\": \"number\", \"maximum\": 125}}}}"));
            for (int i = 0; i < count; i++) {
                republish(settings, "rule" + i, "SELECT payload.temp AS temp FROM \"rule" + i + "/+\" WHERE temp > 50");
                settings.put("validations.v" + i + ".topics", "valid/" + i + "/+");
                settings.put("validations.v" + i + ".condition", "payload.temp < 125");
            }
            republish(settings, "function", "SELECT doubled(payload.temp) AS temp FROM \"function\"");
            republish(settings, "json", "SELECT length(payload.values) AS n FROM \"json\"");
            republish(
                    settings,
                    "proto",
                    "SELECT map_get('name', schema_decode('proto', payload)) AS name FROM \"proto\"");
            republish(settings, "compact", "SELECT length(schema_decode('compact', payload)) AS n FROM \"compact\"");
            bench.onCovey(settings, node -> measure(bench, node, count));
        }
    }

    private static void republish(Map<String, Object> settings, String name, String sql) {
        settings.put("sinks." + name + ".type", "republish");
        settings.put("sinks." + name + ".sql", sql);
        settings.put("sinks." + name + ".topic", "result");
    }

    private static void measure(Bench bench, Broker node, int count) throws IOException {
        MessageFeatures.baseline(bench, node);
        byte[] json =
                Json.encode(Map.of("values", Collections.nCopies(count, 21.5))).getBytes(UTF_8);
        String rule = MQTT.of("republish, by rules");
        stream(
                bench,
                node,
                "republish, by rules",
                count,
                STREAM,
                "result",
                message("rule" + (count - 1) + "/a", PAYLOAD, false));
        stream(bench, node, "plugin function, by rules", count, rule, "result", message("function", PAYLOAD, false));
        stream(
                bench,
                node,
                "SQL condition, by validations",
                count,
                STREAM,
                "valid/#",
                message("valid/" + (count - 1) + "/a", PAYLOAD, false));
        stream(bench, node, "rule on JSON, per value", count, "", "result", message("json", json, false));
        String onJson = MQTT.of("rule on JSON, per value");
        stream(
                bench,
                node,
                "rule on Protobuf, per value",
                count,
                onJson,
                "result",
                message("proto", reading(count), false));
        stream(bench, node, "rule on CBOR, per value", count, onJson, "result", message("compact", cbor(count), false));
        stream(bench, node, "JSON Schema, per value", count, onJson, "schema", message("schema", json, false));
        stream(
                bench,
                node,
                "Sparkplug birth, per metric",
                count,
                onJson,
                "$sparkplug/certificates/#",
                message("spBv1.0/plant/NBIRTH/edge", birth(count), false));
        Map<String, Object> test =
                Map.of("sql", "SELECT payload.values FROM \"t\"", "topic", "t", "payload", new String(json, UTF_8));
        RestClient rest = node.rest();
        bench.time(node, REST, "test a rule, by values", count).repeat(run -> rest.call("POST", "/rules/test", test));
        bench.time(node, REST, "list sinks, by sinks", count).per(count).repeat(run -> rest.get("/sinks"));
        bench.time(node, REST, "/metrics, by sinks", count).per(count).repeat(run -> rest.send("GET", "/metrics", ""));
        bench.time(node, REST, "change a sink, by sinks", count)
                .repeat(run -> rest.call("PATCH", "/configuration", Map.of("sinks.rule1.topic", "result/" + run)));
    }

    private static void stream(
            Bench bench, Broker node, String feature, int size, String baseline, String filter, Publish message)
            throws IOException {
        MessageFeatures.stream(
                bench.time(node, MQTT, feature, size)
                        .per(feature.contains("per ") ? size : 1)
                        .against(baseline),
                node,
                filter,
                i -> message);
    }

    /** Describes {@code message Reading { string name = 1; repeated double values = 2; }}. */
    private static byte[] readingDescriptor() {
        DescriptorProto.Builder reading = DescriptorProto.newBuilder().setName("Reading");
        reading.addFieldBuilder().setName("name").setNumber(1).setType(FieldDescriptorProto.Type.TYPE_STRING);
        reading.addFieldBuilder()
                .setName("values")
                .setNumber(2)
                .setType(FieldDescriptorProto.Type.TYPE_DOUBLE)
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        return FileDescriptorSet.newBuilder()
                .addFile(FileDescriptorProto.newBuilder()
                        .setName("reading.proto")
                        .setSyntax("proto3")
                        .addMessageType(reading))
                .build()
                .toByteArray();
    }

    private static byte[] reading(int values) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeString(1, "boiler");
        for (int i = 0; i < values; i++) {
            out.writeDouble(2, 21.5);
        }
        out.flush();
        return bytes.toByteArray();
    }

    /** Returns a CBOR array of doubles [RFC 8949, 3.1]. */
    private static byte[] cbor(int values) {
        ByteBuffer array = ByteBuffer.allocate(3 + 9 * values).put((byte) 0x99).putShort((short) values);
        while (array.hasRemaining()) {
            array.put((byte) 0xFB).putDouble(21.5);
        }
        return array.array();
    }

    /** Returns a Sparkplug B payload with a timestamp, and metrics that have only a name. */
    private static byte[] birth(int metrics) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.writeUInt64(1, System.currentTimeMillis());
        for (int i = 0; i < metrics; i++) {
            out.writeBytes(2, StringValue.of("metric" + i).toByteString());
        }
        out.flush();
        return bytes.toByteArray();
    }
}
