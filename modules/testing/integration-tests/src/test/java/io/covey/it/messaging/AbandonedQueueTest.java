package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.it.BesideOthers;
import io.covey.it.ClusterProcesses;
import io.covey.it.NodeMetrics;
import io.covey.it.NodeProcess;
import io.covey.it.NumberedBacklog;
import io.covey.it.Waiting;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A forgotten subscriber fills the space for queues at default settings, and a node then fails. */
@Timeout(300)
@BesideOthers
@Tag("faults")
class AbandonedQueueTest {
    private static final int DEVICES = 6;

    @ParameterizedTest
    @ValueSource(strings = {"storage.max-size=30MB", "storage.spill=false"})
    void onlyItsTopicIsBlockedAndNothingIsLost(String space) throws Exception {
        List<String> settings = List.of(space, "mqtt.memory-limit=32MB", "cluster.partitions=7");
        try (ClusterProcesses cluster = ClusterProcesses.start(3, settings)) {
            NumberedBacklog forgotten = NumberedBacklog.create(cluster.node(0), "forgotten");
            List<NumberedBacklog> devices = new ArrayList<>();
            for (int i = 0; i < DEVICES; i++) {
                devices.add(NumberedBacklog.create(cluster.node(i % 3), "device-" + i));
                devices.get(i).publishMessages(cluster.node(i % 3), 10);
            }

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 60; i++) {
                            forgotten.publish(cluster.node(1), 1);
                        }
                    })
                    .isInstanceOfAny(AssertionError.class, IOException.class);

            assertThat(forgotten.published()).isGreaterThan(1_500);
            Waiting.untilDone(
                    "the queue is named",
                    () -> assertThat(cluster.node(2).get("/api/v1/nodes"))
                            .contains(
                                    "the queue of the client forgotten blocks the publishes to backlog/forgotten",
                                    "covey kick --delete forgotten"));
            assertThat(cluster.node(0).get("/api/v1/explain?client=publisher-forgotten"))
                    .contains("the queue of the client 'forgotten' is above its fair share");
            for (int i = 0; i < DEVICES; i++) {
                devices.get(i).publishMessages(cluster.node(i % 3), 10);
            }

            cluster.node(0).kill();
            NodeProcess survivor = cluster.node(1);
            for (NumberedBacklog device : devices) {
                device.publishMessages(survivor, 10);
                device.consumeAll(survivor);
            }
            forgotten.consume(survivor, forgotten.published());
            assertThat(NodeMetrics.of(survivor).sum("mqtt_messages_dropped_total"))
                    .isZero();
        }
    }
}
