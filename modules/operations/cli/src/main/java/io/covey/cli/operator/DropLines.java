package io.covey.cli.operator;

import io.covey.api.ClusterApi.Evictions;
import io.covey.api.ClusterApi.NodeLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lines of {@code covey status} about the messages that a node has evicted or dropped. */
final class DropLines {
    /** The reason under which the metrics count evictions. */
    private static final String EVICTED = "absent_session";

    private static final String REMEDY =
            "  Delete abandoned sessions, or raise the limit that the log names with reason=evicted.";

    private DropLines() {}

    static List<String> of(String node, @Nullable NodeLoad load) {
        if (load == null) {
            return List.of();
        }
        List<String> lines = new ArrayList<>();
        Map<String, Long> recent = new TreeMap<>(Objects.requireNonNullElse(load.recentDrops(), Map.of()));
        Long recentlyEvicted = recent.remove(EVICTED);
        Evictions evictions = load.evictions();
        if (evictions != null) {
            lines.add("Warning: " + node + " has evicted " + evictions.messages()
                    + " queued messages since its start, most recently " + age(evictions.ageSeconds()) + " ago.");
            lines.add(REMEDY);
        } else if (recentlyEvicted != null) { // all that release 0.4 reports
            lines.add("Warning: " + node + " has evicted " + recentlyEvicted + " queued messages in the last minute.");
            lines.add(REMEDY);
        }
        recent.forEach((reason, count) -> lines.add(
                "Warning: " + node + " has dropped " + count + " messages in the last minute: " + reason + "."));
        return lines;
    }

    private static String age(long seconds) {
        Duration age = Duration.ofSeconds(seconds);
        return age.toMinutes() == 0 ? seconds + " s" : age.toHours() + " h " + age.toMinutesPart() + " min";
    }
}
