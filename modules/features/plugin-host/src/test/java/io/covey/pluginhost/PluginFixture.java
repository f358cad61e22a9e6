package io.covey.pluginhost;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.Metric;
import io.covey.plugin.Plugin;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/** Runs one plugin, named {@code p}, without a broker. */
@Timeout(60)
abstract class PluginFixture {
    /** Blocks plugin code that ignores interrupts. */
    final CompletableFuture<Boolean> release = new CompletableFuture<>();

    Configuration configuration;
    Plugins plugins;

    void start(Plugin plugin, String... assignments) {
        configuration = ConfigurationLoader.load(null, Map.of("COVEY_PLUGINS__P__DIRECTORY", ""), List.of(assignments));
        plugins = Plugins.load(configuration, "node", Map.of("p", plugin));
        try {
            plugins.start(line -> {});
        } catch (InterruptedException timeout) {
            throw new AssertionError(timeout);
        }
    }

    long metric(Metric metric, String... labels) {
        return (long) plugins.meters().sum(metric, all -> all.containsAll(List.of(labels)));
    }

    @AfterEach
    void stop() {
        release.complete(true);
        if (plugins != null) {
            plugins.close();
        }
    }
}
