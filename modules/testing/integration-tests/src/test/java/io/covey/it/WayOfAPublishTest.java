package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The way of a PUBLISH that ARCHITECTURE.md names is the one that a PUBLISH takes. */
@Timeout(180)
class WayOfAPublishTest {
    private static final int NODES = 3;
    private static final Pattern STATION = Pattern.compile("\\| \\d+ \\| [^|]* \\| `(\\w+)\\.(\\w+)` \\|");
    private static final String DEBUGGED = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0";

    private static List<String> documentedWay() throws IOException {
        Matcher stations = STATION.matcher(Files.readString(Path.of("../../../ARCHITECTURE.md")));
        List<String> way = new ArrayList<>();
        while (stations.find()) {
            way.add(stations.group(1) + "." + stations.group(2));
        }
        return way;
    }

    @Test
    void publishPassesTheDocumentedStationsInTheirOrder() throws Exception {
        List<String> way = documentedWay();
        assertThat(way).hasSizeGreaterThan(10);
        try (ClusterProcesses cluster = ClusterProcesses.startFirst(NODES, NODES, List.of(), List.of(DEBUGGED))) {
            Probe first = cluster.probe(0, Mqtt.V5);
            Probe second = cluster.probe(1, Mqtt.V5);
            String topic = first.topic("way");
            Wire subscriber = second.accepted(second.connect("s").persistent()).subscribe(topic, 1);
            Wire publisher = first.accepted(first.connect("p")).publish(topic, "loads all classes", 1);
            subscriber.receive(topic, "loads all classes");

            List<String> passed;
            try (StationWatch watch = new StationWatch(way)) {
                for (int node = 0; node < NODES; node++) {
                    watch.attach(debuggerPort(cluster.node(node)));
                }
                publisher.publish(topic, "followed", 1);
                subscriber.receive(topic, "followed");
                passed = watch.passed();
            }
            first.close();
            second.close();

            // Nodes do more than this at any time, so other passes may lie between.
            assertThat(passed).containsSubsequence(way);
        }
    }

    private static int debuggerPort(NodeProcess node) throws IOException {
        Matcher port = Pattern.compile("dt_socket at address: (?:\\S+:)?(\\d+)").matcher(node.log());
        assertThat(port.find()).isTrue();
        return Integer.parseInt(port.group(1));
    }
}
