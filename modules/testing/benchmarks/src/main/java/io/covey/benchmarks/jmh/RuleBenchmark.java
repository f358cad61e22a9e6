package io.covey.benchmarks.jmh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.Template;
import io.covey.rules.expression.RuleInput;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures a rule per matching message, from the unparsed payload of about 70 bytes to the stored form of the row. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class RuleBenchmark {
    private static final int MESSAGES = 1_024;
    private static final long NOW = 1_709_290_800_250L;

    private final Rule filter =
            Rule.parse("SELECT clientid, payload.temp AS temp FROM \"plant/+/state\" WHERE temp > 80");
    private final Rule star = Rule.parse("SELECT * FROM \"plant/#\"");
    private final Rule topics = Rule.ofTopics(List.of("plant/#"));
    private final Template template = Template.parse("pumps,id=${clientid} temp=${temp}");
    private final LongSupplier random = new SplittableRandom(1)::nextLong;
    private final Message[] messages = new Message[MESSAGES];
    private final byte[] stored;
    private int next;

    public RuleBenchmark() {
        for (int i = 0; i < MESSAGES; i++) {
            String payload = "{\"temp\":%d.%d,\"rpm\":%d,\"mode\":\"auto\",\"ok\":true,\"ts\":%d}"
                    .formatted(81 + i % 19, i % 10, 1000 + i, NOW + i);
            String topic = "plant/pump-" + i + "/state";
            messages[i] =
                    new Message(topic, payload.getBytes(UTF_8), QoS.of(1), false, Properties.EMPTY, NOW, Message.NEVER);
        }
        stored = evaluate(filter);
    }

    private byte[] evaluate(Rule rule) {
        Message message = messages[next++ & MESSAGES - 1];
        RuleInput input = new RuleInput(
                message, "pump-7", Identity.unverified("plant"), "192.0.2.7:50123", "node-1", NOW, next, random);
        return rule.evaluate(input).get(0).encode();
    }

    @Benchmark
    public byte[] selectWhere() {
        return evaluate(filter);
    }

    @Benchmark
    public byte[] selectStar() {
        return evaluate(star);
    }

    @Benchmark
    public byte[] passThrough() {
        return evaluate(topics);
    }

    @Benchmark
    public byte[] storedRowToJson() {
        return Row.decode(stored).toJson();
    }

    @Benchmark
    public String storedRowToTemplate() {
        return template.render(Row.decode(stored));
    }
}
