package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SharedPortsTest {
    private static final List<String> CLUSTER = List.of("cluster.enabled=true", "cluster.members=127.0.0.1:5701");

    private static ServerSettings settings(List<String> assignments) {
        return ServerSettings.of(ConfigurationLoader.load(null, Map.of(), assignments));
    }

    @Test
    void aPortThatIsGivenTwiceIsNamedWithBothKeys() {
        assertThatThrownBy(() -> settings(List.of("listeners.ws.type=websocket", "listeners.ws.port=1883")))
                .hasMessage("listeners.ws.port: '1883' (from --set) is not allowed; "
                        + "listeners.tcp.port already uses that port");
        assertThatThrownBy(() -> settings(List.of("management.port=1883")))
                .hasMessageContaining("management.port: '1883'");
        assertThatThrownBy(() -> settings(List.of(CLUSTER.get(0), CLUSTER.get(1), "cluster.port=5702")))
                .hasMessageContaining("cluster.event-bus-port: '5702' (from default)");
        assertThatThrownBy(() -> settings(
                        List.of("listeners.a.port=1883", "listeners.a.host=0.0.0.0", "auth.allow-anonymous=true")))
                .hasMessageContaining("listeners.tcp.port: '1883'");
    }

    @Test
    void aPortMayBeGivenTwiceOnTwoAddressesOrWhereTheSystemChooses() {
        assertThat(settings(List.of("listeners.a.port=1883", "listeners.a.host=127.0.0.2"))
                        .listeners())
                .hasSize(2);
        assertThat(settings(List.of("listeners.a.port=0", "listeners.tcp.port=0"))
                        .listeners())
                .hasSize(2);
    }
}
