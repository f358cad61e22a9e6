package io.covey.testkit.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.Node;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/** Compares the retained messages below a filter with the last message that was published on each topic. */
@NullMarked
public final class FinalRetainedValues {
    private final String filter;
    private Map<String, String> stored = Map.of();

    public FinalRetainedValues(String filter) {
        this.filter = filter;
    }

    /**
     * Starts another read, and describes a difference to the latest complete one, or returns the empty string.
     *
     * @param expected the payloads by topic; an empty payload is a deletion
     */
    public String poll(Node node, Map<String, String> expected) {
        Map<String, String> read = new HashMap<>();
        node.operatorLoop()
                .submit(() -> node.retained(node.operatorShard())
                        .read(
                                filter,
                                each -> read.put(each.topic(), new String(each.payload(), UTF_8)),
                                () -> stored = read));
        for (String topic : new TreeSet<>(expected.keySet())) {
            String actual = stored.getOrDefault(topic, "");
            if (!Objects.equals(actual, expected.get(topic))) { // [MQTT-3.3.1-5]
                return topic + " retains '" + actual + "' instead of '" + expected.get(topic) + "';";
            }
        }
        return "";
    }
}
