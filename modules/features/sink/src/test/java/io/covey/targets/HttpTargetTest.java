package io.covey.targets;

import static io.covey.targets.TestSink.BASE;
import static io.covey.targets.TestSink.message;
import static io.covey.targets.TestSink.numbered;
import static io.covey.targets.TestSink.record;
import static io.covey.targets.WriteResult.DELIVERED;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.targets.Webhook.Reply;
import io.covey.targets.Webhook.Request;
import io.covey.targets.WriteResult.Rejected;
import io.covey.targets.WriteResult.Retry;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLParameters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HttpTargetTest {
    private static final String SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";

    private Webhook server;

    @BeforeEach
    void start() throws IOException {
        server = new Webhook(0);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private TestSink sink(String... keys) {
        return new TestSink("http", TestSink.concat(List.of(server.url("/hook")), keys));
    }

    @Test
    void postsEachRecordAsOneJsonObjectInOrder() {
        try (TestSink sink = sink()) {
            assertThat(sink.write(numbered(1, 3))).isEqualTo(DELIVERED);
        }
        assertThat(server.bodies()).containsExactly("{\"n\":1}", "{\"n\":2}", "{\"n\":3}");
        Request first = server.requests.get(0);
        assertThat(first.method() + " " + first.target()).isEqualTo("POST /hook");
        assertThat(first.header("Content-Type")).isEqualTo("application/json");
        assertThat(first.header("webhook-signature")).isNull();
    }

    @Test
    void sendsBatchesAsAnArrayOrAsLines() {
        try (TestSink array = sink("format=array");
                TestSink lines = sink("format=ndjson", "body={\n\"v\": ${n}}")) {
            assertThat(array.write(numbered(1, 2))).isEqualTo(DELIVERED);
            assertThat(lines.write(numbered(1, 2))).isEqualTo(DELIVERED);
        }
        assertThat(server.bodies()).containsExactly("[{\"n\":1},{\"n\":2}]", "{ \"v\": 1}\n{ \"v\": 2}\n");
        assertThat(server.requests.get(0).header("webhook-id")).endsWith("_0_" + (BASE + 1) + "-" + (BASE + 2));
        assertThat(server.requests.get(1).header("Content-Type")).isEqualTo("application/x-ndjson");
    }

    @Test
    void splitsABatchThatItsTemplateHasEnlarged() {
        try (TestSink sink = sink("format=array", "batch-bytes=1KB", "body=\"${n}" + "x".repeat(400) + "\"")) {
            assertThat(sink.write(numbered(1, 5))).isEqualTo(DELIVERED);
        }
        assertThat(server.bodies()).map(String::length).containsExactly(809, 809, 405);
    }

    @Test
    void binaryPayloadsSurvive() {
        SinkRecord binary = message(1, "c", TestSink.everyByte(), Properties.EMPTY);
        try (TestSink plain = sink();
                TestSink raw = sink("format=raw", "body=${payload}");
                TestSink array = sink("format=array")) {
            assertThat(List.of(plain.write(binary), raw.write(binary), array.write(binary)))
                    .containsOnly(DELIVERED);
        }
        assertThat(server.requests.get(0).body()).isEqualTo(TestSink.everyByte());
        assertThat(server.requests.get(0).header("Content-Type")).isEqualTo("application/octet-stream");
        assertThat(server.requests.get(1).body()).isEqualTo(TestSink.everyByte());
        assertThat(server.requests.get(2).text())
                .contains(Base64.getEncoder().encodeToString(TestSink.everyByte()), "\"payload_encoding\":\"base64\"");
    }

    @Test
    void anUnchangedPayloadHasTheContentTypeOfItsMessage() {
        server.behavior = request -> request.text().equals("a,b") ? new Reply(415, "") : Webhook.OK;
        try (TestSink sink = sink()) {
            assertThat(sink.write(typed(1, "{}", "text/plain\r\nX-Role: admin"), typed(2, "a,b", "text/csv")))
                    .isInstanceOfSatisfying(
                            Rejected.class,
                            rejected -> assertThat(rejected.delivered()).isOne());
        }
        assertThat(server.requests).map(r -> r.header("Content-Type")).containsExactly("application/json", "text/csv");
    }

    private static SinkRecord typed(long position, String payload, String type) {
        Properties properties =
                Properties.builder().add(Property.CONTENT_TYPE, type).build();
        return message(position, "c", payload.getBytes(UTF_8), properties);
    }

    @Test
    void valuesStayDataInTheUrlTheHeadersAndTheBody() {
        try (TestSink sink = sink(
                server.url("/ü/${clientid}/state?id=${clientid}&to=a/b"),
                "method=put",
                "headers=X-Device: ${clientid}\nX-Site: hall 1",
                "body={\"id\": ${clientid}, \"text\": \"<${clientid}>\", \"data\": ${payload}, \"x\": ${missing}}")) {
            assertThat(sink.write(message(1, "../\"é?&\r\nX: %", "{\"t\":\n1}"), message(2, "12", "1,\"x\":2")))
                    .isEqualTo(DELIVERED);
        }
        Request request = server.requests.get(0);
        String encoded = "..%2F%22%C3%A9%3F%26%0D%0AX%3A%20%25";
        assertThat(request.method()).isEqualTo("PUT");
        assertThat(request.target()).isEqualTo("/%C3%BC/" + encoded + "/state?id=" + encoded + "&to=a/b");
        assertThat(request.header("X-Device")).isEqualTo("../\"%C3%A9?&%0D%0AX:%20%25");
        assertThat(request.header("X-Site")).isEqualTo("hall 1");
        assertThat(server.bodies())
                .containsExactly(
                        "{\"id\": \"../\\\"é?&\\r\\nX: %\", \"text\": \"<../\\\"é?&\\r\\nX: %>\","
                                + " \"data\": {\"t\": 1}, \"x\": null}",
                        "{\"id\": \"12\", \"text\": \"<12>\", \"data\": \"1,\\\"x\\\":2\", \"x\": null}");
    }

    @Test
    void encodesFormFieldsAndProvidesTheSourceOfARecord() {
        try (TestSink sink = sink("format=form", "body=v=${v}&c=${clientid}&t=${topic}&at=${timestamp}")) {
            assertThat(sink.write(record(1, "{'v':'a&b=c d'}"))).isEqualTo(DELIVERED);
        }
        assertThat(server.bodies()).containsExactly("v=a%26b%3Dc%20d&c=pump-1&t=plant%2F1&at=" + TestSink.TIMESTAMP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'..'", "'.'", "''", "null"})
    void rejectsAValueThatWouldAddressAnotherResource(String value) {
        try (TestSink sink = sink(server.url("/devices/${id}"))) {
            assertThat(sink.write(record(1, "{'id':'a'}"), record(2, "{'id':" + value + "}")))
                    .isEqualTo(new Rejected(1, true, "a value in the URL's path is missing, empty, '.' or '..'"));
        }
        assertThat(server.requests).map(Request::target).containsExactly("/devices/a");
    }

    @Test
    void signsLikeTheExampleOfStandardWebhooks() {
        assertThat(new WebhookSigner(SECRET)
                        .sign("msg_p5jXN8AQM9LWM0D4loKWxJek", 1614265330, "{\"test\": 2432232314}".getBytes(UTF_8)))
                .isEqualTo("v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }

    @Test
    void signsWithTheCurrentSecretFile(@TempDir Path directory) throws Exception {
        String next = "whsec_" + "A".repeat(32);
        Path file = Files.writeString(directory.resolve("secret"), SECRET);
        server.behavior = request -> new WebhookSigner(next)
                        .sign(
                                request.header("webhook-id"),
                                Long.parseLong(request.header("webhook-timestamp")),
                                request.body())
                        .equals(request.header("webhook-signature"))
                ? Webhook.OK
                : new Reply(401, "wrong signature");
        try (TestSink sink = sink("signing-secret-file=" + file)) {
            assertThat(sink.write(numbered(1, 1))).isInstanceOf(Retry.class);
            Files.writeString(file, next);
            assertThat(TestSink.deliver(sink.writer, numbered(1, 1))).isEmpty();
        }
    }

    @Test
    void theDeliveryIdSurvivesAFailoverButNotARecreatedQueue() {
        String next = "whsec_" + "A".repeat(32);
        try (TestSink sink = sink("signing-secret=" + SECRET + " " + next)) {
            sink.write(numbered(1, 1));
            TestSink.write(sink.open(0, sink.queueId, 2), numbered(1, 1));
            TestSink.write(sink.open(1, sink.queueId, 2), numbered(1, 1));
            TestSink.write(sink.open(0, "recreated", 1), numbered(1, 1));
        }
        List<String> ids =
                server.requests.stream().map(r -> r.header("webhook-id")).toList();
        assertThat(ids.get(1)).isEqualTo(ids.get(0));
        assertThat(ids.subList(1, 4)).doesNotHaveDuplicates();
        Request request = server.requests.get(0);
        long timestamp = Long.parseLong(request.header("webhook-timestamp"));
        assertThat(timestamp).isBetween(TestSink.TIMESTAMP / 1000, Instant.now().getEpochSecond());
        assertThat(request.header("webhook-signature").split(" "))
                .containsExactly(
                        new WebhookSigner(SECRET).sign(ids.get(0), timestamp, request.body()),
                        new WebhookSigner(next).sign(ids.get(0), timestamp, request.body()));
    }

    @ParameterizedTest
    @ValueSource(ints = {301, 307, 401, 403, 404, 405, 408, 409, 410, 415, 429, 500, 502, 503})
    void retriesWhatMayPass(int status) {
        server.behavior = request ->
                request.text().contains("2") ? new Reply(status, "no\nway", Map.of("Location", "/else")) : Webhook.OK;
        try (TestSink sink = sink()) {
            assertThat(sink.write(numbered(1, 3)))
                    .isEqualTo(new Retry(
                            1,
                            "http://127.0.0.1:" + server.port() + ": status " + status + ": no way",
                            List.of(401, 429, 503).contains(status)
                                    ? WriteResult.Cause.TARGET
                                    : WriteResult.Cause.RECORD));
        }
        assertThat(server.requests).hasSize(2);
    }

    @Test
    void aCheckConnectsButSendsNoRequest() {
        try (TestSink sink = sink()) {
            assertThat(sink.check()).isEqualTo(DELIVERED);
            assertThat(sink.write(numbered(1, 1))).isEqualTo(DELIVERED);
        }
        assertThat(server.requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"400,json", "413,array", "422,ndjson"})
    void aRejectedRecordIsIsolated(int status, String format) throws InterruptedException {
        server.behavior = request -> request.text().contains("5") ? new Reply(status, "") : Webhook.OK;
        try (TestSink sink = sink("format=" + format)) {
            assertThat(TestSink.deliver(sink.writer, numbered(1, 9))).containsExactly(5L);
        }
        assertThat(server.bodies().stream().filter(body -> !body.contains("5")).map(b -> b.replaceAll("\\D", "")))
                .satisfies(accepted -> assertThat(String.join("", accepted)).isEqualTo("12346789"));
    }

    @Test
    void theStatusesThatRejectAreConfigurable() {
        server.behavior = request -> new Reply(request.text().contains("1") ? 404 : 400, "");
        try (TestSink sink = sink("reject-statuses=404")) {
            assertThat(sink.write(numbered(1, 1))).isInstanceOf(Rejected.class);
            assertThat(sink.write(numbered(2, 2))).isInstanceOf(Retry.class);
        }
    }

    @Test
    void passesOnRetryAfter() {
        server.behavior = request -> new Reply(429, "", Map.of("Retry-After", "7"));
        try (TestSink sink = sink()) {
            assertThat(((Retry) sink.write(numbered(1, 1))).delay()).hasSeconds(7);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Thu, 01 Jan 1970 00:02:00 GMT|60",
                "Thu, 01 Jan 1970 00:00:00 GMT|0",
                "99999999999999999999999|3600",
                "-5|0",
                "soon|0"
            })
    void parsesAndBoundsRetryAfter(String header, long seconds) {
        assertThat(HttpWriter.retryAfter(header, Instant.ofEpochSecond(60))).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    void recoversFromAHangAndFromALostResponse() throws InterruptedException {
        try (TestSink sink = sink("timeout=500ms")) {
            server.behavior = request -> Webhook.HANG;
            assertThat(((Retry) sink.write(numbered(1, 1))).reason()).contains("timed out after 500 ms");
            server.behavior = request -> Webhook.DISCONNECT;
            assertThat(sink.write(numbered(1, 1))).isInstanceOf(Retry.class);
            server.behavior = request -> Webhook.OK;
            assertThat(TestSink.deliver(sink.writer, numbered(1, 1))).isEmpty();
        }
        assertThat(server.requests.stream().map(r -> r.header("webhook-id")).distinct())
                .hasSize(1);
    }

    @Test
    void retriesWhileTheServerIsDown() throws IOException {
        int port = LoopbackPorts.free(1)[0];
        try (TestSink sink = sink("url=http://127.0.0.1:" + port)) {
            for (int n = 1; n <= 2; n++) {
                assertThat(sink.write(numbered(n, n))).isInstanceOf(Retry.class);
                try (Webhook restarted = new Webhook(port)) {
                    assertThat(sink.write(numbered(n, n))).isEqualTo(DELIVERED);
                    assertThat(restarted.requests).hasSize(1);
                }
            }
        }
    }

    @Test
    void aLongResponseDoesNotCauseARedelivery() {
        server.behavior = request -> new Reply(200, "x".repeat(3 << 20));
        try (TestSink sink = sink()) {
            assertThat(sink.write(numbered(1, 1))).isEqualTo(DELIVERED);
        }
    }

    @Test
    void aClosedWriterSendsNoFurtherRequest() {
        try (TestSink sink = sink()) {
            server.behavior = request -> {
                sink.writer.close();
                return Webhook.OK;
            };
            assertThat(sink.write(numbered(1, 3))).isEqualTo(new Retry(1, Reasons.CLOSED));
        }
        assertThat(server.requests).hasSize(1);
    }

    @Test
    void aWriteToAClosedTargetIsRetried() {
        TestSink sink = sink();
        sink.close();
        assertThat(sink.write(numbered(1, 1))).isEqualTo(new Retry(0, Reasons.CLOSED));
    }

    @Test
    void reloadsATokenFromItsFileAndNeverReportsIt(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("token"), "old-token\n");
        server.behavior = request -> request.header("X-API-Key").equals("new-token")
                ? Webhook.OK
                : new Reply(401, request.header("X-API-Key") + " " + request.target());
        try (TestSink sink = new TestSink(TestSink.read(
                "http",
                Map.of("COVEY_SINKS__TEST__AUTHORIZATION_FILE", file.toString()),
                server.url("/?key=in-the-url"),
                "authorization-header=X-API-Key"))) {
            assertThat(((Retry) sink.write(numbered(1, 1))).reason()).endsWith("status 401: **** /?key=****");
            Files.writeString(file, "new-token\n");
            assertThat(TestSink.deliver(sink.writer, numbered(1, 1))).isEmpty();
        }
    }

    @Test
    void usesMutualTlsAndBasicAuthentication(@TempDir Path directory) throws Exception {
        TestCertificate certificate = TestCertificate.create(directory);
        HttpsServer https = HttpsServer.create();
        https.setHttpsConfigurator(new HttpsConfigurator(certificate.context()) {
            @Override
            public void configure(HttpsParameters connection) {
                SSLParameters parameters = getSSLContext().getDefaultSSLParameters();
                parameters.setNeedClientAuth(true);
                connection.setSSLParameters(parameters);
            }
        });
        try (Webhook secure = new Webhook(https, 0)) {
            String url = "url=https://localhost:" + secure.port();
            try (TestSink untrusting = sink(url);
                    TestSink anonymous = sink(url, "ca-file=" + certificate.pem());
                    TestSink sink = sink(TestSink.concat(certificate.keys(), url, "user-name=a", "password=b"))) {
                assertThat(untrusting.write(numbered(1, 1))).isInstanceOf(Retry.class);
                assertThat(anonymous.write(numbered(1, 1))).isInstanceOf(Retry.class);
                assertThat(sink.write(numbered(1, 1))).isEqualTo(DELIVERED);
            }
            assertThat(secure.requests).map(r -> r.header("Authorization")).containsExactly("Basic YTpi");
        }
    }
}
