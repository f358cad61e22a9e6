package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.MessageFeatures.STREAM;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;

import io.covey.benchmarks.sink.BenchTarget;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Times sinks to outside systems and to a plugin, and the Kafka source. */
final class TargetFeatures {
    private static final int[] BURSTS = {1_000, 50_000};
    private static final int DEVICES = 50;
    private static final int MESSAGES_PER_TURN = 10;
    private static final int DELIVERY_SECONDS = 120;
    private static final String COPY = MQTT.of("PostgreSQL's time for COPY, by burst");

    private TargetFeatures() {}

    static void run(Bench bench) throws IOException, SQLException {
        String url = "http://127.0.0.1:" + (bench.nextPort() + 2) + "/rows";
        try (BenchTarget.Counter http = BenchTarget.HTTP.counter(url)) {
            Map<String, Object> settings = Map.of(
                    "sinks.http.type", "http",
                    "sinks.http.topics", "http/+",
                    "sinks.http.url", url,
                    "sinks.http.format", "ndjson",
                    "plugins.bench.directory", bench.pluginDirectory(),
                    "sinks.plugin.type", "plugin",
                    "sinks.plugin.topics", "plugin/+",
                    "sinks.plugin.plugin", "bench/discard");
            bench.onCovey(settings, node -> {
                MessageFeatures.baseline(bench, node);
                bursts(
                        node,
                        "http",
                        http::rows,
                        burst -> bench.time(node, MQTT, "HTTP sink, by burst", burst)
                                .against(STREAM));
                bursts(
                        node,
                        "plugin",
                        () -> delivered(node, "plugin"),
                        burst -> bench.time(node, MQTT, "plugin sink, by burst", burst)
                                .against(STREAM));
            });
        }
        if (!bench.options.postgres.isEmpty()) {
            postgres(bench);
        }
        if (!bench.options.kafka.isEmpty()) {
            kafka(bench);
        }
    }

    /** Counts rows that have reached a target. */
    private interface Rows {
        long count() throws IOException;
    }

    private static long delivered(Broker node, String sink) throws IOException {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20)); // the query costs the node CPU time too
        return node.rest().get("/sinks/" + sink).getLong("delivered");
    }

    /** Publishes bursts from several devices, and waits until the target has each burst. */
    private static void bursts(Broker node, String sink, Rows rows, IntFunction<Measurement> measurement)
            throws IOException {
        List<BlockingClient> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(node.client("device" + i));
        }
        for (int burst : BURSTS) {
            measurement.apply(burst).per(burst).repeat(run -> {
                long expected = rows.count() + burst;
                for (int sent = 0; sent < burst; sent += MESSAGES_PER_TURN) {
                    devices.get(sent / MESSAGES_PER_TURN % DEVICES)
                            .publish(MESSAGES_PER_TURN, i -> message(sink + "/" + i, PAYLOAD, false));
                }
                Bench.await("the rows of the sink " + sink, DELIVERY_SECONDS, () -> rows.count() >= expected);
            });
        }
        for (BlockingClient device : devices) {
            device.close();
        }
    }

    private static void postgres(Bench bench) throws IOException, SQLException {
        Map<String, Object> settings = Map.of(
                "sinks.sql.type", "sql",
                "sinks.sql.topics", "sql/+",
                "sinks.sql.url", bench.options.postgres,
                "sinks.sql.user-name", "bench",
                "sinks.sql.statement",
                        "INSERT INTO readings VALUES (to_timestamp(${timestamp} / 1000.0), ${clientid}, ${payload.temp}, ${payload.rpm})");
        CpuMeter database =
                new CpuMeter(ProcessHandle.of(bench.options.postgresPid).orElseThrow());
        try (BenchTarget.Counter table = BenchTarget.POSTGRES.counter(bench.options.postgres);
                Connection connection = DriverManager.getConnection(bench.options.postgres, "bench", "")) {
            table.prepare();
            CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
            bench.onCovey(settings, node -> {
                Rows rows = () -> delivered(node, "sql");
                bursts(
                        node,
                        "sql",
                        rows,
                        burst -> bench.time(node, MQTT, "SQL sink, by burst", burst)
                                .against(STREAM));
                bursts(
                        node,
                        "sql",
                        rows,
                        burst -> bench.time(node, MQTT, "PostgreSQL's time for the sink, by burst", burst)
                                .of(database)
                                .against(COPY));
                for (int burst : BURSTS) {
                    String text = Bench.lines(burst, i -> "2026-01-01 00:00:00.123+00\tpublisher\t71.25\t1480");
                    bench.time(node, MQTT, "PostgreSQL's time for COPY, by burst", burst)
                            .of(database)
                            .per(burst)
                            .repeat(run -> copyIn(copy, text));
                }
            });
        }
    }

    private static void copyIn(CopyManager copy, String rows) throws IOException {
        try {
            copy.copyIn("COPY readings FROM STDIN", new StringReader(rows));
        } catch (SQLException failure) {
            throw new IOException(failure);
        }
    }

    private static void kafka(Bench bench) throws IOException {
        String servers = bench.options.kafka;
        Map<String, Object> sink = Map.of(
                "sinks.kafka.type", "kafka",
                "sinks.kafka.topics", "kafka/+",
                "sinks.kafka.servers", servers,
                "sinks.kafka.topic", "features");
        bench.onCovey(
                sink,
                node -> bursts(
                        node,
                        "kafka",
                        () -> delivered(node, "kafka"),
                        burst -> bench.time(node, MQTT, "Kafka sink, by burst", burst)
                                .against(STREAM)));
        Map<String, Object> source = Map.of(
                "sources.commands.servers", servers,
                "sources.commands.topics", "readings",
                "sources.commands.start", "earliest",
                "sources.commands.topic", "commands/${key}");
        BenchTarget.Writer producer = BenchTarget.KAFKA.writer(servers);
        IntFunction<List<BenchTarget.Reading>> records = count -> IntStream.range(0, count)
                .mapToObj(i -> new BenchTarget.Reading("device" + i % 100, 0, PAYLOAD))
                .toList();
        producer.write(List.of(new BenchTarget.Reading("none/yet", 0, PAYLOAD))); // creates the topic
        bench.onCovey(source, node -> {
            try (BlockingClient devices = node.persistent("devices").subscribe("commands/+")) {
                for (int burst : BURSTS) {
                    bench.time(node, MQTT, "Kafka source, by burst", burst)
                            .per(burst)
                            .against(STREAM)
                            .repeat(run -> {
                                producer.write(records.apply(burst));
                                devices.receive(burst);
                            });
                }
            }
        });
    }
}
