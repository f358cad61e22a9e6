package io.covey.it.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.Bytes;
import io.covey.it.Entrance;
import io.covey.it.Mqtt;
import io.covey.it.Packet;
import io.covey.it.Wire;
import io.covey.it.ledger.LedgerReceiver;
import io.covey.it.ledger.MessageStream;
import io.covey.it.messaging.PreparedFleet;
import io.covey.it.sink.KafkaServer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The features that {@link AllFeaturesTest} adds to {@link SoakWorkload}: a tenant, prepared sessions, a Kafka sink,
 * retained messages and client events. They stay out of the soak test, because they do not allow for a restore.
 */
@NullMarked
final class AdditionalWorkload {
    private static final Entrance TENANT = new Entrance(Entrance.LOOPBACK.host(), "$tenants/acme/device", "secret");
    private static final PreparedFleet FLEET = new PreparedFleet("new-device-", 12);
    private static final String KAFKA_SINK = "kafka-sink";
    private static final String EVENTS = "$SYS/brokers/+/clients/observed/+";

    private final SoakSite site;
    private final SoakCleanup cleanup;
    private final List<SoakConsumer> preparedDevices = new ArrayList<>();
    private volatile boolean kafkaSinkPaused;
    private int retained;

    AdditionalWorkload(SoakSite site, SoakCleanup cleanup) {
        this.site = site;
        this.cleanup = cleanup;
    }

    /** Configures the features in the running cluster. Call it before the clients start. */
    void declare() throws IOException {
        tenant();
        preparedSessions();
        kafkaSink();
        site.cluster.configure("access.rules", "allow subscribe " + EVENTS + "; " + SoakSite.OPEN_ACL);
        try (Wire observer = SoakPreparedSessions.connect(site, 0, "observer")) {
            observer.subscribe(EVENTS, 2).disconnect();
        }
    }

    /** Uses the topics of the fan-out workload, so that the ledger reports a leak in either direction as misrouted. */
    private void tenant() {
        site.cluster.storeUser(TENANT, "deny publish unused");
        List<MessageStream> streams = List.of(stream("news/qos1", 1), stream("news/qos2", 2));
        publisher("tenant", TENANT, streams);
        SoakConsumer online = consumer("tenant", "tenant-online", "news/#", streams);
        SoakConsumer intermittent = consumer("tenant", "tenant-intermittent", "news/#", streams);
        for (SoakConsumer consumer : List.of(online, intermittent)) {
            consumer.enterBy(TENANT);
            site.clients.consumers.add(consumer);
        }
        site.clients.intermittent.add(intermittent);
    }

    private void preparedSessions() throws IOException {
        assertThat(FLEET.prepare(site.cluster.node(0))).isEqualTo(FLEET.size());
        List<MessageStream> streams = new ArrayList<>();
        for (int i = 0; i < FLEET.size(); i++) {
            streams.add(stream(FLEET.topic(i), 1));
            String clientId = FLEET.clientId(i);
            SoakConsumer device = consumer("prepared", clientId, "cmd/" + clientId + "/#", List.of(streams.get(i)));
            device.enterBy(SoakClients.USER);
            device.setOffline(true);
            preparedDevices.add(device);
            cleanup.add(device::close);
        }
        publisher("prepared", SoakClients.USER, streams);
    }

    /** Connects the prepared devices for the first time. */
    void connectPreparedDevices() throws IOException, InterruptedException {
        for (SoakConsumer device : preparedDevices) {
            device.setOffline(false);
            device.begin();
        }
        site.tasks.repeat(
                "monitor the prepared devices",
                1_000,
                () -> preparedDevices.forEach(device -> device.faults().forEach(site.ledger::violation)));
    }

    private void kafkaSink() {
        KafkaServer kafka = Objects.requireNonNull(site.clients.source).kafka;
        JsonObject sink = new JsonObject()
                .put("sinks.kafka.type", "kafka")
                .put("sinks.kafka.topics", "records")
                .put("sinks.kafka.servers", kafka.address())
                .put("sinks.kafka.topic", "records");
        String response = site.cluster.node(0).patch("/api/v1/configuration", sink.encode());
        assertThat(new JsonObject(response).getJsonArray("failed")).as(response).isEmpty();
        List<MessageStream> streams = List.of(stream("records", 2));
        publisher(KAFKA_SINK, SoakClients.USER, streams);
        site.ledger.expect(
                new LedgerReceiver(
                        KAFKA_SINK, KAFKA_SINK, LedgerReceiver.Guarantee.AT_LEAST_ONCE, () -> !kafkaSinkPaused),
                streams);
        Set<String> seen = new HashSet<>(); // each poll reads the whole topic
        site.tasks.repeat("collect the Kafka sink's records", 2_000, () -> {
            for (String value : kafka.read("records")) {
                if (seen.add(value)) {
                    site.ledger.received(KAFKA_SINK, Bytes.utf8(value));
                }
            }
        });
    }

    void setKafkaSinkPaused(boolean paused) {
        kafkaSinkPaused = paused;
        site.cluster.configure("sinks.kafka.paused", Boolean.toString(paused));
    }

    /** Retains one more message, from a client whose connect and disconnect events wait in an offline session. */
    void storeRetainedMessageAndEvents() throws IOException {
        try (Wire observed = SoakPreparedSessions.connect(site, 0, "observed")) {
            observed.retain("state/" + retained, "value " + retained, 1).disconnect();
        }
        retained++;
    }

    void verifyRetainedMessagesAndEvents() throws IOException {
        try (Wire observer = SoakPreparedSessions.connect(site, 0, "observer")) {
            for (int i = 0; i < 2 * retained; i++) {
                Packet event = observer.next(Packet.PUBLISH);
                assertThat(event.topic())
                        .as("client event %d", i)
                        .endsWith(i % 2 == 0 ? "/connected" : "/disconnected");
                observer.accept(event);
            }
            for (int i = 0; i < retained; i++) {
                observer.subscribe("state/" + i, 1).receive("state/" + i, "value " + i);
            }
            observer.quiet().disconnect();
        }
    }

    private MessageStream stream(String topic, int qos) {
        return site.ledger.newStream(topic, MessageStream.Shape.of(qos, 100, 100));
    }

    private void publisher(String name, Entrance user, List<MessageStream> streams) {
        SoakPublisher publisher = new SoakPublisher(
                name + "-publisher", streams, site.cluster.processes().portsFrom(0), site.ledger);
        publisher.enterBy(user);
        site.clients.add(publisher, 5);
    }

    private SoakConsumer consumer(String feature, String clientId, String filter, List<MessageStream> streams) {
        SoakConsumer.Profile profile = new SoakConsumer.Profile(clientId, filter, Mqtt.V5, 0);
        SoakConsumer consumer =
                new SoakConsumer(clientId, profile, site.cluster.processes().portsFrom(1), site.ledger);
        site.ledger.expect(
                new LedgerReceiver(feature, clientId, LedgerReceiver.Guarantee.ORDERED, consumer::isReady), streams);
        return consumer;
    }
}
