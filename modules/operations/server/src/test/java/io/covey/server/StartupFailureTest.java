package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.Node;
import io.covey.config.ConfigurationLoader;
import io.covey.control.EventLoop;
import io.covey.local.BucketMemoryTracker;
import io.covey.observability.BrokerMetrics;
import io.covey.server.backend.Backend;
import io.covey.server.backend.LocalBackend;
import io.covey.server.settings.ServerSettings;
import io.covey.wire.MqttListeners;
import io.covey.wire.channel.ConnectionAcceptor;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupFailureTest {
    // The shutdown hook exits with status 0 unless the server has failed, and systemd would not restart the node.
    @Test
    void aMissingClassIsAFailure(@TempDir Path data) {
        List<String> assignments = List.of("storage.directory=" + data, "listeners.tcp.port=0", "node.event-loops=1");
        CoveyServer server = new CoveyServer(
                ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments)), new MissingClass());

        assertThatThrownBy(server::run).isInstanceOf(NoClassDefFoundError.class);
        assertThat(server.hasFailed()).isTrue();
    }

    private static final class MissingClass implements Environment {
        @Override
        public Backend backend(ServerSettings settings, BucketMemoryTracker load, BrokerMetrics metrics) {
            return new LocalBackend(
                    settings, load, metrics, LocalBackend.emptyBuckets(settings), false, (reason, cause) -> {});
        }

        @Override
        public boolean hasManagementPort() {
            return false;
        }

        @Override
        public ConnectionAcceptor acceptor(Node incarnation, List<EventLoop> loops) {
            return incarnation::connect;
        }

        @Override
        public void waitingForCluster() {}

        @Override
        public void ready(ServerSettings settings, MqttListeners listeners, String management, long millis) {
            throw new NoClassDefFoundError("example/Missing");
        }

        @Override
        public void logProgress(String line) {}
    }
}
