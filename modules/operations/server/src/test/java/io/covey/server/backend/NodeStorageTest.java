package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import io.covey.observability.BrokerMetrics;
import io.covey.server.settings.ServerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeStorageTest {
    @TempDir
    Path directory;

    private String formation(String name) {
        ServerSettings settings = ServerSettings.of(ConfigurationLoader.load(
                null, Map.of(), List.of("storage.directory=" + directory.resolve(name), "storage.reserve=0")));
        try (NodeStorage storage =
                Objects.requireNonNull(NodeStorage.open(settings, new BrokerMetrics(), step -> {}))) {
            return storage.dataId();
        }
    }

    /** The client ids of bridges come from this name: with another one, the remote broker would begin another session. */
    @Test
    void theDataOfANodeAloneKeepsItsNameOverRestarts() {
        String first = formation("one");

        assertThat(first).isNotEmpty().isEqualTo(formation("one")).isNotEqualTo(formation("two"));
    }
}
