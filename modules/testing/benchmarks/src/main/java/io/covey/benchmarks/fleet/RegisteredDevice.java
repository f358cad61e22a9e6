package io.covey.benchmarks.fleet;

import io.covey.benchmarks.client.ClientSpec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The client id, topics and status of a device that is registered and then stays offline. Changing any of them
 * invalidates the fleets that {@code scripts/bench million --fleet} has kept.
 */
record RegisteredDevice(int id) {
    /** MQTT 3.1.1, whose sessions do not expire. */
    static final int VERSION = 4;

    static final String BROADCAST_TOPIC = "fleet/notice";
    static final int STATUS_BYTES = 100;
    private static final int SITES = 1_000;

    ClientSpec spec() {
        String digits = Integer.toString(id);
        return new ClientSpec("meter-" + "0".repeat(10 - digits.length()) + digits, false, true, null, 1, VERSION);
    }

    List<String> filters() {
        return List.of(topic("command/#"), topic("config"), BROADCAST_TOPIC);
    }

    /** Returns one matching topic for each of the {@link #filters} that only this device has. */
    List<String> probeTopics() {
        return List.of(topic("command/probe"), topic("config"));
    }

    String commandTopic() {
        return topic("command/run");
    }

    String statusTopic() {
        return topic("status");
    }

    /** Returns the payload of the retained status, which repeats the id. */
    byte[] status() {
        ByteBuffer status = ByteBuffer.allocate(STATUS_BYTES);
        while (status.hasRemaining()) {
            status.putInt(id);
        }
        return status.array();
    }

    /** Returns Topic Filters for the statuses of the sites that have a device whose id is a multiple of {@code every}. */
    static List<String> statusFilters(int every) {
        List<String> ofSites = IntStream.range(0, SITES)
                .map(i -> i * (every % SITES) % SITES)
                .distinct()
                .mapToObj(site -> "site/" + site + "/meter/+/status")
                .toList();
        return ofSites.size() == SITES ? List.of("site/+/meter/+/status") : ofSites;
    }

    private String topic(String suffix) {
        return "site/" + id % SITES + "/meter/" + id + "/" + suffix;
    }
}
