package io.covey.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** REST publishes share their clients only where that changes no order. */
@NullMarked
@Timeout(120)
@Tag("slow")
class RestPublishersTest {
    private static JsonObject message(String topic, String id) {
        return JsonObject.of(
                "topic",
                topic,
                "qos",
                1,
                "payload",
                "",
                "properties",
                JsonObject.of("userProperties", JsonArray.of(JsonObject.of("name", "message-id", "value", id))));
    }

    private static JsonObject batch(int round, String... topics) {
        return JsonObject.of(
                "messages",
                new JsonArray(Stream.of(topics)
                        .map(topic -> message(topic, topic + round))
                        .toList()));
    }

    /** Returns how many messages arrive before the next one on the topic "end". */
    private static int received(PlainClient member) throws IOException {
        int count = 0;
        while (!new String(member.read(), UTF_8).contains("end")) {
            count++;
        }
        return count;
    }

    @Test
    void aRetriedBatchStaysWithOneMemberOfAHashedGroup(@TempDir Path data) throws Exception { // [message ordering]
        try (ManagedNode node = new ManagedNode(data, "mqtt.shared.strategy=hash-client-id", "node.event-loops=1");
                PlainClient one = new PlainClient(node.port(), null);
                PlainClient other = new PlainClient(node.port(), null)) {
            for (PlainClient member : List.of(one, other)) {
                member.subscribe("$share/g/jobs/+");
                member.subscribe("end");
            }
            for (int round = 0; round < 10; round++) {
                node.api("POST", "publish", message("before", "before" + round));
                node.api("POST", "publish/batch", batch(round, "jobs/a", "jobs/b"));
                Thread.sleep(250); // a pooled client is closed by then
                node.api("POST", "publish/batch", batch(round, "jobs/a", "jobs/b", "jobs/c"));
                node.api("POST", "publish", message("end", "end" + round));

                assertThat(List.of(received(one), received(other))).containsExactlyInAnyOrder(0, 3);
            }
        }
    }
}
