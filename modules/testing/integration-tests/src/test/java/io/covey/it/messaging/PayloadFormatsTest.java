package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.Bytes;
import io.covey.it.ConnectBytes;
import io.covey.it.Mqtt;
import io.covey.it.NodeProcess;
import io.covey.it.Packet;
import io.covey.it.Waiting;
import io.covey.it.Wire;
import io.covey.it.group.GroupClients;
import io.covey.it.repository.RepositoryFiles;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Rules, validations and the REST API read the sample payloads of the module {@code rules}. */
@NullMarked
@Timeout(120)
@BesideOthers
class PayloadFormatsTest {
    private static final String DATA = "spBv1.0/plant/NDATA/line";
    private static final int INVALID = 0x99;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.kill();
        }
    }

    private static byte[] sample(String name) throws IOException {
        return Files.readAllLines(RepositoryFiles.ROOT.resolve(
                        "modules/features/rules/src/test/resources/io/covey/rules/payloads.txt"))
                .stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> HexFormat.of().parseHex(line.substring(name.length() + 1)))
                .findAny()
                .orElseThrow();
    }

    private static int publish(Wire wire, String topic, String sample) throws IOException {
        return wire.send(wire.make.publish(2, Bytes.text(topic), 1, sample(sample)))
                .next(Packet.PUBACK)
                .code();
    }

    private NodeProcess start(Path data, Path descriptors) throws Exception {
        int[] ports = LoopbackPorts.free(2);
        NodeProcess node = NodeProcess.start(
                "payloads",
                ports[0],
                ports[1],
                data,
                List.of(
                        "mqtt.sparkplug-aware=true",
                        "schemas.plant.descriptor-file=" + descriptors,
                        "schemas.plant.message-type=Reading",
                        "schemas.plant.topics=plant/#",
                        "schemas.old.type=text",
                        "schemas.old.charset=GBK",
                        "schemas.old.topics=old",
                        "validations.plant.topics=plant/#",
                        "validations.plant.decode=schema_decode('plant', payload)",
                        "validations.plant.schema={\"required\": [\"line\"]}",
                        "validations.plant.condition=payload.device = topic(2)",
                        "validations.oil.topics=spBv1.0/plant/NDATA/+",
                        "validations.oil.decode=spb_decode(payload)",
                        "validations.oil.condition=payload.metrics[1].name = 'oil/temp'",
                        "sinks.metrics.type=republish",
                        "sinks.metrics.topic=out",
                        "sinks.metrics.sql=FOREACH spb_decode(payload) AS p, p.metrics AS m DO m.value AS v"
                                + " INCASE m.name = 'offset' FROM \"spBv1.0/+/NDATA/+\""));
        nodes.add(node);
        node.awaitReady();
        return node;
    }

    @Test
    void payloadsAreDecodedAndAliasesSurviveARestart(@TempDir Path directory) throws Exception {
        Path descriptors = Files.write(directory.resolve("plant.desc"), sample("descriptors"));
        Path data = NodeProcess.newData("payloads");
        NodeProcess node = start(data, descriptors);
        try (Wire device = GroupClients.connect(node, Mqtt.V5, "device");
                Wire archive = GroupClients.connect(node, Mqtt.V5, new ConnectBytes(Mqtt.V5, "archive").persistent())) {
            archive.subscribe("plant/#", 1)
                    .subscribe("old", 1)
                    .subscribe(DATA, 1)
                    .disconnect();
            assertThat(publish(device, "plant/pump-7", "reading")).isZero();
            assertThat(publish(device, "plant/pump-8", "reading")).isEqualTo(INVALID);
            assertThat(publish(device, "plant/pump-7", "cbor")).isEqualTo(INVALID);
            assertThat(publish(device, "old", "gbk")).isZero();
            assertThat(publish(device, DATA, "data")).as("before its birth").isEqualTo(INVALID);
            publish(device, "spBv1.0/plant/NBIRTH/line", "birth");
            publish(device, "spBv1.0/other/NDATA/line", "gbk");
        }
        node.kill();

        NodeProcess restarted = start(data, descriptors);
        try (Wire device = GroupClients.connect(restarted, Mqtt.V5, "device");
                Wire reader = GroupClients.connect(restarted, Mqtt.V5, "reader").subscribe("out", 1)) {
            assertThat(publish(device, DATA, "data")).isZero();
            reader.receive("out", "{\"v\":-7}");
            assertThat(restarted.get("/api/v1/clients/archive/queue")).contains("RUNNING", "一号", "oil/temp");
            assertThat(restarted.get("/api/v1/sinks/metrics/dead-letters")).contains("invalid Protobuf");
            var stream =
                    CompletableFuture.supplyAsync(() -> restarted.get("/api/v1/subscribe?seconds=2&filter=" + DATA));
            Waiting.untilDone("the stream has ended", () -> {
                publish(device, DATA, "data");
                assertThat(stream).isDone();
            });
            assertThat(stream.get()).contains("oil/temp");
        }
    }
}
