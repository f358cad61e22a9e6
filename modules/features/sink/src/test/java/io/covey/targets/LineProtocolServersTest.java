package io.covey.targets;

import static io.covey.targets.TestSink.message;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.LoopbackPorts;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes awkward values to a real InfluxDB and a real VictoriaMetrics, and reads them back. */
@Tag("integrations")
class LineProtocolServersTest {
    private static final List<String> VALUES =
            List.of("plain", "a b", "a,b=c", "x temp=99 1", "say \"hi\"", "\"", "DOMAIN\\user", "#1", "温度'", " edge ");
    private static final String BODY = "body=pumps,device=${clientid},site=${payload.site}"
            + " note=${payload.note},temp=${payload.temp},starts=${payload.starts}i ${timestamp}";

    private static final String INFLUXDB_CONFIGURATION = """
            reporting-disabled = true
            bind-address = "127.0.0.1:%2$d"
            [meta]
            dir = "%1$s/meta"
            [data]
            dir = "%1$s/data"
            wal-dir = "%1$s/wal"
            [http]
            bind-address = "127.0.0.1:%3$d"
            """;

    private final int[] ports = LoopbackPorts.free(2);
    private final String origin = "http://127.0.0.1:" + ports[0];
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Process server;

    @TempDir
    Path directory;

    @AfterEach
    void stop() throws InterruptedException {
        if (server != null) {
            Programs.kill(server);
        }
    }

    private String post(String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(origin + target))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return client.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static List<SinkRecord> records() {
        List<SinkRecord> records = new ArrayList<>();
        for (String value : VALUES) {
            JsonObject payload = JsonObject.of("note", value + "\\", "temp", 21.5, "starts", 3);
            records.add(message(records.size(), value, payload.encode()));
        }
        return records;
    }

    private TestSink sink() {
        return new TestSink("http", "url=" + origin + "/write?db=plant&precision=ms", "format=influxdb", BODY);
    }

    @Test
    void influxDbStoresTheValuesUnchanged() throws Exception {
        Programs.require("influxd");
        Path file = Files.writeString(
                directory.resolve("influxdb.conf"), INFLUXDB_CONFIGURATION.formatted(directory, ports[1], ports[0]));
        server = Programs.start(List.of("influxd", "-config", file.toString()), directory.resolve("log"));
        Programs.eventually(() -> post("/ping"));
        List<SinkRecord> records = records();
        records.add(message(20, "wrong-type", "{\"temp\":\"hot\"}"));
        records.add(message(21, "x\npumps temp=1", "{\"temp\":1}"));

        try (TestSink sink = sink()) {
            assertThat(((WriteResult.Retry) sink.write(records)).reason()).contains("404", "database not found");
            post("/query?q=CREATE+DATABASE+plant");
            assertThat(TestSink.deliver(sink.writer, records)).containsExactly(20L, 21L);
        }

        String query = URLEncoder.encode("SELECT device, note, temp, starts FROM pumps", UTF_8);
        JsonArray rows = new JsonObject(post("/query?db=plant&epoch=ms&q=" + query))
                .getJsonArray("results")
                .getJsonObject(0)
                .getJsonArray("series")
                .getJsonObject(0)
                .getJsonArray("values");
        assertThat(rows)
                .containsExactlyInAnyOrderElementsOf(VALUES.stream()
                        .map(value -> JsonArray.of(TestSink.TIMESTAMP, value, value + "\\", 21.5, 3))
                        .toList());
        assertThatABurstStaysApart();
    }

    private void assertThatABurstStaysApart() throws Exception {
        try (TestSink sink = new TestSink(
                "http", "url=" + origin + "/write?db=plant", "format=influxdb", "body=burst n=${n} ${timestamp_ns}")) {
            assertThat(sink.check()).isEqualTo(WriteResult.DELIVERED);
            assertThat(TestSink.deliver(sink.writer, TestSink.numbered(1, 1_000)))
                    .isEmpty();
            assertThat(TestSink.deliver(sink.writer, TestSink.numbered(500, 1_000)))
                    .isEmpty();
        }
        assertThat(post("/query?db=plant&epoch=ms&q=SELECT+count(n)+FROM+burst"))
                .contains("[[0,1000]]");
    }

    @Test
    void victoriaMetricsStoresTheValuesUnchanged() throws Exception {
        Programs.require("victoria-metrics");
        server = Programs.start(
                List.of(
                        "victoria-metrics",
                        "-storageDataPath=" + directory.resolve("data"),
                        "-httpListenAddr=127.0.0.1:" + ports[0]),
                directory.resolve("log"));

        try (TestSink sink = sink()) {
            assertThat(TestSink.deliver(sink.writer, records())).isEmpty();
        }

        Programs.eventually(() -> {
            post("/internal/force_flush");
            assertThat(post("/api/v1/export?match%5B%5D=pumps_temp").lines().map(JsonObject::new))
                    .allMatch(series -> series.getJsonArray("values").equals(JsonArray.of(21.5)))
                    .map(series -> series.getJsonObject("metric").getString("device"))
                    .containsExactlyInAnyOrderElementsOf(VALUES);
        });
    }
}
