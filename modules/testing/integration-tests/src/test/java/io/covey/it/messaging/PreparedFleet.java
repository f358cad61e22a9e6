package io.covey.it.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.NodeProcess;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** Devices with numbered client ids, whose sessions are imported with a subscription to their commands. */
@NullMarked
public record PreparedFleet(String prefix, int size) {
    public String clientId(int device) {
        return prefix + device;
    }

    public String topic(int device) {
        return "cmd/" + clientId(device) + "/run";
    }

    /** Imports all devices through a node, and returns the response. */
    public JsonObject importThrough(NodeProcess node) {
        return importThrough(node, List.of("cmd/${clientid}/#"));
    }

    JsonObject importThrough(NodeProcess node, List<String> subscriptions) {
        String file = IntStream.range(0, size).mapToObj(this::clientId).collect(Collectors.joining("\n"));
        JsonObject body = JsonObject.of(
                "file", file, "defaults", JsonObject.of("subscriptions", subscriptions, "firstUser", true));
        return new JsonObject(node.post("/api/v1/sessions/import", body.encode()));
    }

    /** Imports all devices, checks that each has its session, and returns the number of new sessions. */
    public int prepare(NodeProcess node) {
        JsonObject result = importThrough(node);
        assertThat(result.getInteger("created", 0) + result.getInteger("skipped", 0))
                .as("sessions after the import %s", result)
                .isEqualTo(size);
        return result.getInteger("created");
    }
}
