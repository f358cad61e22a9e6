package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.config.ConfigurationLoader;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.expression.RuleInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A target built from configuration keys, with a writer for one new queue. Also creates records. */
final class TestSink implements AutoCloseable {
    /** Real positions and epochs are too large for a double. */
    static final long BASE = 1L << 57;

    static final long TIMESTAMP = System.currentTimeMillis();

    private final SinkTarget target;
    private final List<SinkWriter> writers = new ArrayList<>();
    final String queueId = UUID.randomUUID().toString();
    final SinkWriter writer;

    /** @param keys assignments without the prefix {@code sinks.test.} */
    TestSink(String type, String... keys) {
        this(read(type, Map.of(), keys));
    }

    TestSink(TargetFactory factory) {
        target = factory.create();
        writer = open(0, queueId, 1);
    }

    static TargetFactory read(String type, Map<String, String> environment, String... keys) {
        List<String> assignments = Stream.concat(Stream.of("type=" + type, "topics=#"), Stream.of(keys))
                .map(key -> "sinks.test." + key)
                .toList();
        return TargetFactory.read(
                ConfigurationLoader.load(null, environment, assignments), "test", type, (key, template) -> template);
    }

    static String[] concat(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new);
    }

    SinkWriter open(int index, String id, long epoch) {
        SinkWriter opened = target.open(new QueueIdentity("test", index, id, BASE + epoch));
        writers.add(opened);
        return opened;
    }

    WriteResult check() {
        return target.check().toCompletableFuture().join();
    }

    WriteResult write(SinkRecord... records) {
        return write(writer, List.of(records));
    }

    WriteResult write(List<SinkRecord> records) {
        return write(writer, records);
    }

    static WriteResult write(SinkWriter writer, List<SinkRecord> records) {
        return writer.write(records)
                .toCompletableFuture()
                .orTimeout(90, TimeUnit.SECONDS)
                .join();
    }

    /** Retries and bisects like a sink's worker, and returns the positions of the dead letters. */
    static List<Long> deliver(SinkWriter writer, List<SinkRecord> records) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        List<Long> dead = new ArrayList<>();
        int size = records.size();
        for (int from = 0; from < records.size(); ) {
            int to = Math.min(from + size, records.size());
            WriteResult result = write(writer, records.subList(from, to));
            if (result instanceof WriteResult.Delivered) {
                from = to;
            } else if (result instanceof WriteResult.Rejected rejected) {
                from += rejected.delivered();
                size = rejected.isolated() ? records.size() : (to - from) / 2;
                if (rejected.isolated()) {
                    dead.add(records.get(from++).position() - BASE);
                }
            } else if (result instanceof WriteResult.Retry retry && System.nanoTime() - deadline < 0) {
                from += retry.delivered();
                Thread.sleep(50);
            } else {
                throw new AssertionError(result);
            }
        }
        return dead;
    }

    /** Returns a rule's output. Single quotes in the JSON stand for double quotes. */
    static SinkRecord record(long position, String json) {
        return record(position, Row.ofJson(json.replace('\'', '"')));
    }

    static SinkRecord record(long position, Row row) {
        return new SinkRecord(BASE + position, row, "plant/1", "pump-1", TIMESTAMP, Properties.EMPTY);
    }

    /** Returns the records {@code {"n":from}} to {@code {"n":to}}, each at the position n. */
    static List<SinkRecord> numbered(int from, int to) {
        return IntStream.rangeClosed(from, to)
                .mapToObj(n -> record(n, "{'n':" + n + "}"))
                .toList();
    }

    static SinkRecord message(long position, String clientId, String payload) {
        return message(position, clientId, payload.getBytes(UTF_8), Properties.EMPTY);
    }

    /** Returns the record of a sink without a rule. */
    static SinkRecord message(long position, String clientId, byte[] payload, Properties properties) {
        Message message = new Message("plant/1", payload, QoS.AT_LEAST_ONCE, false, properties, 0, Message.NEVER);
        RuleInput input = new RuleInput(message, clientId, Identity.NONE, null, "node", TIMESTAMP, position, () -> 0);
        Row row = Rule.ofTopics(List.of("#")).evaluate(input).get(0);
        return new SinkRecord(BASE + position, row, "plant/1", clientId, TIMESTAMP, properties);
    }

    static byte[] everyByte() {
        byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        return bytes;
    }

    @Override
    public void close() {
        writers.forEach(SinkWriter::close);
        target.close();
    }
}
