package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.config.ConfigurationLoader;
import io.covey.observability.BrokerMetrics;
import io.covey.server.settings.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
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

    private NodeStorage open(String recovery) {
        ServerSettings settings = ServerSettings.of(ConfigurationLoader.load(
                null,
                Map.of(),
                List.of("storage.directory=" + directory, "storage.reserve=0", "storage.recovery=" + recovery)));
        return Objects.requireNonNull(NodeStorage.open(settings, new BrokerMetrics(), step -> {}));
    }

    @Test
    void onlyASalvagedPartitionSkipsEpochs() throws IOException {
        try (NodeStorage storage = open("strict")) {
            assertThat(storage.journal().ensureWritten(0, storage.buckets().get(0)))
                    .isTrue();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            Files.write(
                    files.filter(file -> file.toString().endsWith(".snap"))
                            .findFirst()
                            .orElseThrow(),
                    new byte[64]);
        }

        try (NodeStorage storage = open("salvage")) {
            List<Bucket> buckets = storage.buckets();

            assertThat(buckets.get(0).state().lastEpoch()).isGreaterThan(Integer.MAX_VALUE);
            assertThat(buckets.get(1).state().lastEpoch()).isZero();
        }
    }

    /** The client ids of bridges come from this name: with another one, the remote broker would begin another session. */
    @Test
    void theDataOfANodeAloneKeepsItsNameOverRestarts() {
        String first = formation("one");

        assertThat(first).isNotEmpty().isEqualTo(formation("one")).isNotEqualTo(formation("two"));
    }
}
