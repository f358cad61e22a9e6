package io.covey.benchmarks.jmh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Meters;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.expression.FunctionTable;
import io.covey.validation.Validations;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures a validation per message, from the topic and the unparsed payload of 200 bytes to the result. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class ValidationBenchmark {
    private static final int MESSAGES = 1_024;
    private static final long NOW = 1_709_290_800_250L;
    private static final String PAYLOAD =
            "{\"device\":\"pump-%d\",\"ts\":%d,\"temp\":%d.%d,\"humidity\":48.25,\"rpm\":%d,\"mode\":\"auto\","
                    + "\"ok\":true,\"firmware\":\"2.14.1-rc.12\",\"location\":{\"lat\":52.52001,\"lon\":13.40495},"
                    + "\"tags\":[\"north\",\"line-7\"]}";
    private static final String SCHEMA = """
            {"type": "object", "required": ["device", "ts", "temp"], "additionalProperties": false, "properties": {
              "device": {"type": "string", "maxLength": 32},
              "ts": {"type": "integer", "minimum": 0},
              "temp": {"type": "number", "minimum": -40, "maximum": 125},
              "humidity": {"type": "number", "minimum": 0, "maximum": 100},
              "rpm": {"type": "integer"},
              "mode": {"enum": ["auto", "manual"]},
              "ok": {"type": "boolean"},
              "firmware": {"type": "string"},
              "location": {"type": "object", "properties": {"lat": {"type": "number"}, "lon": {"type": "number"}}},
              "tags": {"type": "array", "items": {"type": "string"}}}}
            """;

    private final MessageValidator schema = validator("topics=plant/+/state", "schema=" + SCHEMA);
    private final MessageValidator condition =
            validator("topics=plant/+/state", "condition=payload.temp < 125 AND payload.mode IN ('auto', 'manual')");
    private final MessageValidator otherTopic = validator("topics=office/#", "schema=true");
    private final MessageValidator none = validator();
    private final Message[] messages = new Message[MESSAGES];
    private int next;

    public ValidationBenchmark() {
        for (int i = 0; i < MESSAGES; i++) {
            byte[] payload = PAYLOAD.formatted(1000 + i, NOW + i, 60 + i % 19, i % 10, 1000 + i)
                    .getBytes(UTF_8);
            messages[i] = new Message(
                    "plant/pump-" + i + "/state", payload, QoS.of(1), false, Properties.EMPTY, NOW, Message.NEVER);
        }
    }

    private static MessageValidator validator(String... keys) {
        List<String> assignments =
                Stream.of(keys).map(key -> "validations.state." + key).toList();
        return new Validations(
                        ConfigurationLoader.load(null, Map.of(), assignments),
                        FunctionTable.BUILT_IN,
                        "node-1",
                        new Meters(),
                        millis -> millis)
                .newValidator();
    }

    private boolean validate(MessageValidator validator) {
        Message message = messages[next++ & MESSAGES - 1];
        boolean matches = validator.matches(message.topic());
        if (matches
                && validator.validate(new SinkInput(message, "pump-7", Identity.NONE, "", List.of()), null) != null) {
            throw new IllegalStateException("the payload must be valid");
        }
        return matches;
    }

    @Benchmark
    public boolean schema() {
        return validate(schema);
    }

    @Benchmark
    public boolean condition() {
        return validate(condition);
    }

    @Benchmark
    public boolean otherTopic() {
        return validate(otherTopic);
    }

    @Benchmark
    public boolean none() {
        return validate(none);
    }
}
