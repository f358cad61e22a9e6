package io.covey.it.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.it.BesideOthers;
import io.covey.it.ConnectBytes;
import io.covey.it.DashboardBrowser;
import io.covey.it.ExternalTools;
import io.covey.it.Mqtt;
import io.covey.it.NodeMetrics;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What clients and operators see of a full node. {@link MemoryFloodTest} has all floods. */
@Timeout(600)
@BesideOthers
@NullMarked
class FullNodeTest {
    @Test
    void aFullNodeKeepsServingAndNamesItsHolders() throws Exception {
        try (SmallNode node = new SmallNode()) {
            try (Flooder stalled = new Flooder(node, Flood.TRANSIENT_QUEUES, 40, 30_000);
                    Flooder retained = new Flooder(node, Flood.RETAINED, 1, 30_000)) {
                stalled.run();
                node.checkMemory(stalled.toString());
                node.checkHealthyClients();
                Waiting.untilDone(
                        "holders are listed",
                        () -> assertThat(node.status())
                                .contains("Largest holders of buffers: flood-", "To reduce buffers"));
                assertThat(node.process.log()).contains("this client held the most");
                assertThat(NodeMetrics.of(node.process).sum("covey_memory_disconnects_total"))
                        .isPositive();
                assertThat(node.status()).containsPattern("to free memory, and dropped [1-9]");

                retained.run();
                node.checkMemory(retained.toString());
                node.checkHealthyClients();
                assertThat(NodeMetrics.of(node.process).sum("mqtt_retained_bytes"))
                        .isGreaterThan(0.48 * SmallNode.HEAP_BYTES);
                announceNewDevice(node);
            }
            node.checkMemoryReturns();
        }
    }

    private static void announceNewDevice(SmallNode node) throws Exception {
        try (Wire device = node.open(Mqtt.V311)) {
            assertThat(device.send(new ConnectBytes(Mqtt.V311, "flood-device")
                                    .persistent()
                                    .bytes())
                            .next(Packet.CONNACK)
                            .code())
                    .isZero();
            // The disconnected consumers have left a little space.
            try (Wire padding = node.open(Mqtt.V311)) {
                padding.send(new ConnectBytes(Mqtt.V311, "flood-padding")
                                .persistent()
                                .bytes())
                        .next(Packet.CONNACK);
                assertThatThrownBy(() -> {
                            for (int i = 0; i < 200; i++) {
                                padding.retain("padding/" + i, "x".repeat(30_000), 1);
                            }
                        })
                        .as("a retained message that is not stored is not acknowledged")
                        .isInstanceOfAny(AssertionError.class, IOException.class);
            }
            device.subscribe("device/#", 1);
            device.publish("device/temperature", "21", 1).receive("device/temperature", "21");

            Waiting.untilDone(
                    "holders are estimated",
                    () -> assertThat(node.status())
                            .contains(
                                    "rejects more of the kind 'retained'",
                                    "RETAINED/#",
                                    "Delete stale retained",
                                    "retained_bytes_full"));
            assertThat(node.process.get("/api/v1/explain?client=offline&topic=t"))
                    .containsPattern("rejects more of these kinds: [a-z, ]*retained");
        }
    }

    @Test
    @Tag("memory")
    void theDashboardShowsWhoHoldsTheMemory() throws Exception {
        ExternalTools.require("chromium", "chromedriver");
        try (SmallNode node = new SmallNode();
                Flooder sessions = new Flooder(node, Flood.ABANDONED_SESSIONS, 1, 16)) {
            sessions.run();
            // The flood stops at the limit, and closing its last connections can leave space for another session.
            try (Wire device = node.open(Mqtt.V311)) {
                device.send(new ConnectBytes(Mqtt.V311, "device").bytes()).next(Packet.CONNACK);
                device.retain("padding", "x".repeat(100_000), 1);
            }
            node.checkMemory(sessions.toString());
            node.checkHealthyClients();
            try (DashboardBrowser browser = DashboardBrowser.open(node.process.managementPort(), "en-US")) {
                browser.go("overview");
                browser.awaitText("Offline sessions");
                browser.awaitText("is full, and rejects more: Sessions");
                browser.awaitText("flood-ABANDONED_SESSIONS-*");
                browser.find(".plot[aria-label='Memory by kind'] canvas");
                browser.go("node");
                browser.awaitText("Delete abandoned sessions");
                assertThat(browser.complaints()).isEmpty();
            }
        }
    }
}
