package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * docs/reference/metrics.md agrees with {@link Metric}. This command regenerates it:
 *
 * <pre>mvn -pl modules/node/observability -am -Dtest=MetricsReferenceTest -Dsurefire.failIfNoSpecifiedTests=false -Dcovey.write.reference=true verify</pre>
 */
class MetricsReferenceTest {
    private static final Path FILE = Path.of("..", "..", "..", "docs/reference/metrics.md");

    @Test
    void theReferenceIsWrittenFromTheCatalogue() throws Exception {
        if (Boolean.getBoolean("covey.write.reference")) {
            Files.writeString(FILE, reference());
        }
        assertThat(Files.readString(FILE))
                .as(
                        "docs/reference/metrics.md is stale; regenerate it with: mvn -pl modules/node/observability -am -Dtest=MetricsReferenceTest "
                                + "-Dsurefire.failIfNoSpecifiedTests=false -Dcovey.write.reference=true verify")
                .isEqualTo(reference());
    }

    private static String reference() {
        StringBuilder text = new StringBuilder("""
                # Metrics

                <!-- Generated from Metric.java by MetricsReferenceTest. Do not edit. -->

                Every node serves these metrics at `/metrics` on its management port, in the Prometheus text format. See
                [Monitoring](../guides/operate/monitoring.md) for the alert rules and the Grafana dashboard.

                - Labels never contain a client id or a topic. Use the [REST API](rest-api.md) to inspect one client.
                - Sessions, queues, retained messages and partitions are counted only by their owner, so `sum()` over the
                  nodes gives the cluster total. Connections, messages and bytes are those of the node's own clients.
                - Counters start at 0 when the process starts. The broker's own `$SYS` messages are not counted.

                | metric | type | labels | unit | meaning | what to do |
                |---|---|---|---|---|---|
                """);
        for (Metric metric : Metric.values()) {
            if (metric.kind() != Metric.Kind.JVM) {
                row(text, metric, metric.kind().name().toLowerCase(Locale.ROOT));
            }
        }
        text.append("""

                ## Java and the process

                Micrometer exports these metrics and a few related ones. Their labels depend on the JVM and the
                operating system.

                | metric | meaning | what to do |
                |---|---|---|
                """);
        for (Metric metric : Metric.values()) {
            if (metric.kind() == Metric.Kind.JVM) {
                text.append("| `").append(metric.id()).append("` | ").append(metric.meaning());
                text.append(" | ").append(metric.advice()).append(" |\n");
            }
        }
        return text.toString();
    }

    private static void row(StringBuilder text, Metric metric, String type) {
        text.append("| `").append(metric.id()).append("` | ").append(type).append(" | ");
        text.append(metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", ")));
        text.append(" | ").append(metric.unit()).append(" | ").append(metric.meaning());
        text.append(" | ").append(metric.advice()).append(" |\n");
    }
}
