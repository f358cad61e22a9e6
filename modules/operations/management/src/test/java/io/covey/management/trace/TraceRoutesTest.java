package io.covey.management.trace;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Tracer;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.management.NamedOperators;
import io.covey.management.TestPort;
import io.covey.protocol.Delivery;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Readers of traces: what they get, and that nothing is left when they go. */
@Timeout(60)
@Tag("slow")
class TraceRoutesTest {
    private static final Message MESSAGE =
            new Message("a/\"b\"\n", new byte[] {1, 2}, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 5, Message.NEVER);
    private static final Client READER = new Client("reader\u001b[31m");

    private final TestPort port = new TestPort();
    private final Source source = new Source();

    private record Client(String clientId) implements ClientName {
        @Override
        public String userName() {
            return "";
        }

        @Override
        public String remoteAddress() {
            return "10.0.0.1:99";
        }

        @Override
        public String listener() {
            return "tcp";
        }

        @Override
        public ProtocolVersion version() {
            return ProtocolVersion.V5;
        }
    }

    private static final class Source implements TraceSource {
        private volatile @Nullable Tracer tracer;
        private volatile List<Long> nodes = List.of(1L);

        @Override
        public void traceBy(@Nullable Tracer now) {
            tracer = now;
        }

        @Override
        public List<Long> nodes() {
            return nodes;
        }

        @Override
        public long clusterMillis() {
            return System.currentTimeMillis();
        }
    }

    @AfterEach
    void close() throws Exception {
        port.close();
    }

    private void open() throws Exception {
        port.open(new NamedOperators(), new TraceRoutes(port.vertx, port.clusterRpc, source, "kitchen", () -> false));
    }

    private Stream<String> read(String query) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port.port() + "/api/v1/trace" + query))
                .build();
        HttpResponse<Stream<String>> response =
                HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofLines());
        await(() -> source.tracer != null);
        return response.body();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) { // bounded by the time limit of the class
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    private void deliver() {
        Tracer tracer = source.tracer;
        tracer.received(new Client("writer"), MESSAGE);
        tracer.sent(READER, new Delivery(MESSAGE, QoS.AT_LEAST_ONCE, false), 1, false);
        tracer.packetReceived(READER, new PubAck(1, ReasonCode.SUCCESS, Properties.EMPTY));
    }

    @Test
    void stepsOfOneMessageBelongTogetherAndTextsOfStrangersStayText() throws Exception {
        open();
        Stream<String> lines = read("?seconds=2&format=lines");

        deliver();

        List<JsonObject> steps = lines.map(JsonObject::new).toList();
        assertThat(steps)
                .extracting(step -> step.getString("step"))
                .containsExactly("received", "sent", "acknowledged", "ended");
        assertThat(steps.subList(0, 3))
                .extracting(step -> step.getString("message"))
                .containsOnly("1");
        assertThat(steps.get(2).getString("clientId")).isEqualTo(READER.clientId());
        assertThat(steps.get(2).getString("topic")).isEqualTo(MESSAGE.topic());
        assertThat(steps.get(2).getString("node")).isEqualTo("kitchen");
        await(() -> source.tracer == null);
    }

    @Test
    void serverSentEvents() throws Exception {
        open();
        Stream<String> lines = read("?seconds=2&client=writer");

        source.tracer.connection(new Client("writer"), ConnectionEvent.CONNECTED, ReasonCode.SUCCESS, "");
        source.tracer.connection(new Client("other"), ConnectionEvent.CONNECTED, ReasonCode.SUCCESS, "");

        List<String> events = lines.filter(line -> line.startsWith("data: ")).toList();
        assertThat(events).hasSize(2);
        assertThat(new JsonObject(events.get(0).substring("data: ".length())).getString("text"))
                .isEqualTo("connected to listener tcp");
    }

    @Test
    void nothingIsLeftWhenTheReaderGoes() throws Exception {
        open();
        Stream<String> lines = read("?seconds=3600&format=lines");
        deliver();
        Iterator<String> reader = lines.iterator();
        assertThat(reader.next()).contains("received");

        lines.close();

        await(() -> source.tracer == null);
    }

    @Test
    void aNodeThatIsNotAskedAnyMoreForgetsTheTrace() throws Exception {
        open();

        port.clusterRpc.ask(
                TracePoll.METHOD,
                new TracePoll(new TraceFilter(null, null, null, null), "of a dead node", false, List.of(), List.of()),
                answers -> {});
        await(() -> source.tracer != null);

        await(() -> source.tracer == null);
    }

    @Test
    void readersAreCounted() throws Exception {
        open();
        List<Stream<String>> readers = new ArrayList<>();
        for (int i = 0; i < TraceRoutes.READERS_MAX; i++) {
            readers.add(read("?format=lines"));
        }

        HttpResponse<String> refused = port.send("GET", "/api/v1/trace", "");

        assertThat(refused.statusCode()).isEqualTo(503);
        assertThat(refused.body()).contains("this node has reached its limit of 8 traces");
        readers.forEach(Stream::close);
        await(() -> source.tracer == null);
    }

    @Test
    void mistakes() throws Exception {
        open();

        assertThat(port.get("/api/v1/trace?topic=a/b%23").getString("error"))
                .startsWith("topic must be a Topic Filter");
        assertThat(port.get("/api/v1/trace?seconds=3601").getString("error"))
                .contains("seconds must be a number from 1 to 3600");
        source.nodes = List.of();
        assertThat(port.get("/api/v1/trace").getString("error")).contains("is not ready");
    }
}
