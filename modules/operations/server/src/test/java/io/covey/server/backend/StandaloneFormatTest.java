package io.covey.server.backend;

import static io.covey.bucket.model.FormatVersion.NEWEST;
import static io.covey.bucket.model.FormatVersion.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.control.FormatStatus;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.server.settings.ServerSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandaloneFormatTest {
    @TempDir
    Path directory;

    private FormatStatus startWith(String limit) {
        ServerSettings settings = ServerSettings.of(ConfigurationLoader.load(
                null,
                Map.of(),
                List.of(
                        "storage.directory=" + directory,
                        "storage.reserve=0",
                        "storage.spill=false",
                        "cluster.format-version=" + limit)));
        BucketMemoryTracker load =
                new BucketMemoryTracker(settings.partitions(), settings.bucketMemoryBytes(), (reason, count) -> {});
        try (BrokerMetrics metrics = new BrokerMetrics()) {
            LocalBackend backend = new LocalBackend(settings, load, metrics, List.of(), true, (reason, cause) -> {});
            backend.start();
            backend.stop(0);
            return backend.format();
        }
    }

    @Test
    void aHoldKeepsTheDirectoryReadableForThePreviousReleaseUnlessItComesTooLate() {
        assertThat(startWith(Integer.toString(OLDEST)))
                .isEqualTo(new FormatStatus(OLDEST, NEWEST, OLDEST, "this node has cluster.format-version=" + OLDEST));
        assertThat(directory.resolve("covey.node")).content().startsWith("covey-storage " + OLDEST);

        assertThat(startWith("auto").version()).isEqualTo(NEWEST);
        assertThat(directory.resolve("covey.node")).content().startsWith("covey-storage " + NEWEST);

        assertThatThrownBy(() -> startWith(Integer.toString(OLDEST)))
                .hasMessageContaining("the data already has format version " + NEWEST);
        assertThat(startWith(Integer.toString(NEWEST)).version()).isEqualTo(NEWEST);
    }

    @ParameterizedTest
    @ValueSource(ints = {OLDEST - 1, NEWEST + 1})
    void aVersionThatThisReleaseCannotWriteIsInvalid(int version) {
        assertThatThrownBy(() -> startWith(Integer.toString(version)))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("upgrading.md");
    }
}
