package io.covey.it.receipts;

import static io.covey.it.receipts.ReceiptNode.nextReceipt;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Packet;
import io.covey.it.Prop;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.it.sink.KafkaServer;
import io.covey.it.sink.Webhook;
import io.covey.it.source.SourceTopic;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Delivery receipts with full sinks, Kafka and the dashboard. */
@NullMarked
@Timeout(240)
@BesideOthers
@Tag("integrations")
class ReceiptIntegrationsTest {
    private static final int QUOTA_EXCEEDED = 0x97;

    private final List<ReceiptNode> started = new ArrayList<>();
    private final List<String> accepted = new ArrayList<>();

    private ReceiptNode start(List<String> settings) throws Exception {
        started.add(new ReceiptNode(settings));
        return started.get(0);
    }

    @AfterEach
    void stop() throws Exception {
        for (ReceiptNode node : started) {
            node.stop();
        }
    }

    private ReceiptNode startWithSink(Webhook target, String tenants) throws Exception {
        return start(List.of(
                "sinks.out.type=http",
                "sinks.out.url=" + target.url(),
                "sinks.out.queue-bytes=64KiB",
                "sinks.out.paused=true",
                "sinks.out.tenants=" + tenants,
                "sinks.out.sql=SELECT id FROM \"$events/delivery_dropped\""));
    }

    private boolean publish(Wire wire) throws Exception {
        String id = "m" + accepted.size();
        int code = wire.send(wire.make.publish("cmd/nobody", "x", 1, 1, Prop.user("message-id", id)))
                .next(Packet.PUBACK)
                .code();
        return code != QUOTA_EXCEEDED && accepted.add(id);
    }

    private void publishUntilRejected(Wire wire) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(120); // rejections begin at a lag of 30 s
        while (publish(wire)) {
            assertThat(deadline - System.nanoTime())
                    .as("time left for back-pressure")
                    .isPositive();
            Thread.sleep(5); // sinks are measured once per second
        }
    }

    private void assertRecovery(ReceiptNode node, Webhook target, Wire publisher) throws Exception {
        target.start();
        GroupClients.covey(0, node.process, "configuration sinks.out.paused=false");
        Waiting.untilDone(
                "publishes are accepted", () -> assertThat(publish(publisher)).isTrue());
        Waiting.until("all receipts are written", () -> target.lines().size() >= accepted.size());
        assertThat(target.lines())
                .map(line -> new JsonObject(line).getString("id"))
                .containsExactlyInAnyOrderElementsOf(accepted);
    }

    @Test
    void aFullSinkAppliesBackPressureAndLosesNothing() throws Exception {
        try (Webhook target = new Webhook()) {
            ReceiptNode node = startWithSink(target, "");
            Wire backend = node.connect("backend", "backend");
            publishUntilRejected(backend);
            assertRecovery(node, target, backend);
        }
    }

    @Test
    void theTenantThatFillsASinkStallsOnlyItself() throws Exception { // [tenant isolation]
        try (Webhook target = new Webhook()) {
            ReceiptNode node = startWithSink(target, "*");
            Wire acme = node.connect("acme", "app");
            publishUntilRejected(acme);
            Wire observer = node.observe("beta");
            Wire beta = node.connect("beta", "app");
            for (int i = 0; i < 5; i++) {
                assertThat(publish(beta)).isTrue();
                assertThat(nextReceipt(observer)).endsWith("no_subscribers");
            }
            assertRecovery(node, target, acme);
        }
    }

    @Test
    void aKafkaRecordIsDecodedStampedAndTracked(@TempDir Path directory) throws Exception {
        try (KafkaServer kafka = new KafkaServer(directory);
                SourceTopic topic = new SourceTopic(kafka, "cmd", 1)) {
            List<String> settings =
                    new ArrayList<>(topic.settings("topics=", "sql=SELECT cbor_decode(payload) AS speed FROM \"cmd\""));
            settings.add("mqtt.sender-property-topics=cmd/#");
            ReceiptNode node = start(settings);
            Wire observer = node.observe("backend");
            Wire device = node.connect("device", "pump").subscribe("cmd/pump", 1);
            topic.sendLater("pump", Bytes.of(0x18)).get();
            topic.sendLater("pump", Bytes.of(0x18, 42)).get();
            Waiting.until("the source has read the records", topic::isCommitted);
            String command = device.receive("cmd/pump", "{\"speed\":42}").toString();
            assertThat(command)
                    .contains(
                            "sender-client-id=$source/cmd",
                            "message-id=" + nextReceipt(observer).replace(" pump acknowledged", ""));
            assertThat(node.process.get("/api/v1/sources/cmd/dead-letters")).contains("invalid CBOR");
            topic.sendLater("nobody", Bytes.of(1)).get();
            assertThat(nextReceipt(observer)).endsWith("dropped no_subscribers");
        }
    }

    @Test
    void theDashboardSendsACommandAndDecodesTheResponse() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        ReceiptNode node = start(List.of("schemas.replies.type=cbor", "schemas.replies.topics=reply"));
        Wire device = node.connect("device", "pump").subscribe("cmd/pump", 1);
        try (DashboardBrowser browser = DashboardBrowser.open(node.process, "en-US")) {
            browser.go("client?id=pump");
            browser.named("Send a command").click();
            browser.type("Command payload", "stop");
            browser.named("Send and wait").click();
            device.receive("cmd/pump", "stop");
            browser.awaitText("The client acknowledged the command.");

            browser.find("option[value=response]").click();
            browser.type("Response Topic", "reply");
            browser.named("Send and wait").click();
            device.receive("cmd/pump", "stop");
            device.send(device.make.publish(1, Bytes.text("reply"), 0, Bytes.of(0xA1, 0x62, 'o', 'n', 0xF4)));
            browser.awaitText("{\"on\":false}");
            browser.go("topics?topic=reply");
            browser.awaitText("Decoded with the schema replies.");
            assertThat(browser.complaints()).isEmpty();
        }
    }
}
