package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.plugin.AuthResult;
import io.covey.plugin.Message;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.PublishException;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A plugin works end to end in the shaded jar. */
@Timeout(60)
@Tag("slow")
class PluginInstanceTest {
    private final BlockingQueue<SinkRow> rows = new LinkedBlockingQueue<>();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile PluginContext context;

    private final class Sample implements Plugin {
        @Override
        public void configure(PluginContext given) {
            context = given;
            given.registerAuthenticator(
                    request -> request.clientId().equals("pump") ? AuthResult.allow("plant") : AuthResult.pass());
            given.registerFunction(
                    "twice", 1, 1, arguments -> arguments.string(0).repeat(2));
            given.registerSink("queue", (name, options) -> this::write);
        }

        @Override
        public void start() {
            var unused = context.publish(Message.of("started", context.name()));
        }

        private SinkResult write(List<SinkRow> batch) throws IOException {
            if (writes.incrementAndGet() == 1) {
                throw new IOException("the first write fails");
            }
            if (batch.stream().anyMatch(row -> row.message().text().equals("poison"))) {
                return SinkResult.rejected("poison");
            }
            rows.addAll(batch);
            return SinkResult.delivered();
        }
    }

    private Covey start(String key, String selection) {
        return Covey.start(new CoveyOptions()
                .plugin("sample", new Sample())
                .set("auth.plugins", "sample")
                .set("validations.v.topics", "t")
                .set("validations.v.condition", "payload != 'invalid'")
                .set("sinks.s.type", "plugin")
                .set("sinks.s.plugin", "sample/queue")
                .set("sinks.s.retry-min", "1ms")
                .set("sinks.s." + key, selection));
    }

    @Test
    void authenticatesAndDeliversEventsThroughAFunction() throws Exception {
        try (Covey broker = start("sql", "SELECT twice(clientid) AS id, event FROM \"$events/client_connected\"");
                MqttClient stranger = new MqttClient(broker.uri(), "stranger", null);
                MqttClient pump = new MqttClient(broker.uri(), "pump", null)) {
            assertThatThrownBy(stranger::connect).isInstanceOf(MqttException.class);
            pump.connect();
            pump.disconnect();
            SinkRow row = rows.take();
            assertThat(row.json()).isEqualTo("{\"id\":\"pumppump\",\"event\":\"client.connected\"}");
            assertThat(row.value("id")).isEqualTo("pumppump");
            assertThat(row.clientId()).isEqualTo("pump");
        }
    }

    @Test
    void aMessageFromStartWaitsForTheNodeAndPropertiesArePreserved() throws Exception {
        try (Covey broker = start("topics", "#")) {
            assertThat(rows.take().message().text()).isEqualTo("sample");
            Message message = Message.builder("t", new byte[] {'a'})
                    .qos(2)
                    .retain(true)
                    .utf8(true)
                    .contentType("text/plain")
                    .responseTopic("reply")
                    .correlationData(new byte[] {1})
                    .expiry(Duration.ofMinutes(1))
                    .userProperty("k", "1")
                    .userProperty("k", "2")
                    .build();
            context.publish(message).join();
            assertThat(rows.take().message()).usingRecursiveComparison().isEqualTo(message);
            broker.restart();
            assertThat(rows.take().topic()).isEqualTo("started");
        }
    }

    @Test
    void publishesInOrderPastInvalidMessagesAndRejectedRows() throws Exception {
        try (Covey broker = start("topics", "t")) {
            Set<String> threads = ConcurrentHashMap.newKeySet();
            List<CompletableFuture<Void>> published = new ArrayList<>();
            for (int i = 0; i < 900; i++) {
                byte[] payload = (i == 450 ? "poison" : "" + i).getBytes(StandardCharsets.UTF_8);
                published.add(context.publish(
                                Message.builder("t", payload).qos(i % 3).build())
                        .thenRun(() -> threads.add(Thread.currentThread().getName())));
            }
            for (String topic : List.of("", "a/#", "$SYS/x", "$events/client_connected", "$bridge/x")) {
                for (int qos = 0; qos <= 2; qos++) {
                    assertThatThrownBy(context.publish(
                                    Message.builder(topic, new byte[1]).qos(qos).build())::join)
                            .hasCauseInstanceOf(PublishException.class);
                }
            }
            published.forEach(CompletableFuture::join);
            for (int i = 0; i < 899; i++) {
                assertThat(rows.take().message().text()).isEqualTo("" + (i < 450 ? i : i + 1));
            }
            assertThat(threads)
                    .isSubsetOf(
                            "covey-plugin-sample-callbacks",
                            Thread.currentThread().getName());
            broker.stop();
            assertThat(context.publish(Message.of("t", "late"))).isCompletedExceptionally();
        }
    }

    @Test
    void aRejectedMessageFailsItsOwnFutureAtEveryQos() throws Exception {
        try (Covey broker = start("topics", "t");
                MqttClient pump = new MqttClient(broker.uri(), "pump", null)) {
            pump.connect();
            pump.subscribe("t", 0);
            List<CompletableFuture<Void>> published = new ArrayList<>();
            for (int i = 0; i < 900; i++) {
                byte[] payload = (i % 7 == 0 ? "invalid" : "" + i).getBytes(StandardCharsets.UTF_8);
                published.add(context.publish(Message.builder("t", payload)
                        .qos(i % 3)
                        .retain(i % 5 == 0)
                        .build()));
            }
            for (int i = 0; i < 900; i++) {
                if (i % 7 == 0) {
                    assertThatThrownBy(published.get(i)::join)
                            .hasCauseInstanceOf(PublishException.class)
                            .hasMessageContaining("validation v: the condition is not met");
                } else {
                    published.get(i).join();
                    assertThat(rows.take().message().text()).isEqualTo("" + i);
                }
            }
            pump.disconnect();
        }
    }

    @Test
    void aMissingOrFailingPluginStopsTheStart(@TempDir Path empty) {
        assertThatThrownBy(() -> Covey.start(new CoveyOptions().plugin("p", empty)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("plugins.p.directory");
        Plugin failing = new Plugin() {
            @Override
            public void configure(PluginContext given) {}

            @Override
            public void start() throws IOException {
                throw new IOException("no licence");
            }
        };
        assertThatThrownBy(() -> Covey.start(new CoveyOptions().plugin("p", failing)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("cannot start", "no licence");
    }
}
