package io.covey.server.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.server.TestKeyStore;
import io.covey.server.backend.LocalBackend;
import io.covey.server.settings.CertificateExpiryLog;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.loop.VertxEventLoops;
import io.vertx.core.Vertx;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class NodeBridgesTest {
    private static final Pattern EXPIRY =
            Pattern.compile("covey_certificate_expiry_seconds\\{listener=\"bridges\\.plant\"} (\\S+)");

    @TempDir
    private Path directory;

    private final Vertx vertx = LocalBackend.vertx(1, 1, true);
    private final BrokerMetrics metrics = new BrokerMetrics();

    @AfterEach
    void close() {
        LocalBackend.close(vertx);
        metrics.close();
    }

    /** Node settings with one bridge; nothing is sent to its address, since the node does not serve. */
    private static Configuration configuration(String... ofBridge) {
        List<String> all = new ArrayList<>(List.of("node.event-loops=1", "bridges.plant.topics=a"));
        for (String each : ofBridge) {
            all.add("bridges.plant." + each);
        }
        return ConfigurationLoader.load(null, Map.of(), all);
    }

    private NodeBridges open(Configuration configuration) throws Exception {
        ServerSettings settings = ServerSettings.of(configuration);
        BucketMemoryTracker load = new BucketMemoryTracker(
                settings.partitions(),
                settings.bucketMemoryBytes(),
                metrics::countDropped,
                metrics::countExpiredSessions,
                settings.sessionMaintenance(metrics::reportEvictions));
        LocalBackend backend = new LocalBackend(settings, load, metrics, List.of(), true, (reason, cause) -> {});
        VertxEventLoops loops = VertxEventLoops.deploy(vertx, 1, 0, System::currentTimeMillis)
                .toCompletionStage()
                .toCompletableFuture()
                .get(30, TimeUnit.SECONDS);
        return NodeBridges.open(
                settings, backend::dataId, loops, metrics, vertx, new DeadLetterMonitor(() -> Long.MAX_VALUE));
    }

    private long daysLeft() {
        Matcher shown = EXPIRY.matcher(metrics.scrape());
        assertThat(shown.find()).isTrue();
        return Math.round(
                Double.parseDouble(shown.group(1)) / Duration.ofDays(1).toSeconds());
    }

    @Test
    void theMetricsShowWhenTheCertificateOfABridgeExpires() throws Exception {
        Path file = directory.resolve("plant.p12");
        TestKeyStore.make(file, "plant", 5);
        NodeBridges bridges = open(configuration(
                "address=mqtts://127.0.0.1", "certificate-file=" + file, "key-password=" + TestKeyStore.PASSWORD));
        assertThat(daysLeft()).isEqualTo(5);

        Files.delete(file);
        TestKeyStore.make(file, "plant", 90);
        bridges.refresh(new CertificateExpiryLog(InstantSource.fixed(Instant.EPOCH)));
        assertThat(daysLeft()).as("the renewed one").isEqualTo(90);

        bridges.reconfigure(configuration("address=mqtt://127.0.0.1"));
        assertThat(metrics.scrape()).doesNotContain("bridges.plant");
    }

    @Test
    void aBridgeWithoutACertificateCanChange() throws Exception {
        NodeBridges bridges = open(configuration("address=mqtt://127.0.0.1"));

        bridges.reconfigure(configuration("address=mqtt://127.0.0.2"));

        assertThat(bridges.list())
                .singleElement()
                .satisfies(bridge -> assertThat(bridge.toString()).contains("127.0.0.2"));
        assertThat(metrics.scrape()).doesNotContain("covey_certificate_expiry_seconds");
    }
}
