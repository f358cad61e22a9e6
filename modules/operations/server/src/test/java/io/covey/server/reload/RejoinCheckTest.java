package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RejoinCheckTest {
    private static Configuration with(String setting) {
        return ConfigurationLoader.load(null, Map.of(), List.of("cluster.enabled=true", setting));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.backup-count=1", "cluster.backup-count=3", "cluster.lease=4s"})
    void aChangeThatTheOtherNodesWouldRejectIsNamed(String setting) {
        assertThatThrownBy(() -> RejoinCheck.run(with("node.name=a"), 3, with(setting)))
                .hasMessageContainingAll(setting.substring(0, setting.indexOf('=')), "stop all nodes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster.backup-count=2", "cluster.backup-count=auto", "cluster.lease=5s"})
    void anEqualValuePassesInAnyForm(String setting) {
        assertThatCode(() -> RejoinCheck.run(with("node.name=a"), 3, with(setting)))
                .doesNotThrowAnyException();
    }
}
