package io.covey.server.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationLoader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The validation of Unix listeners, and of listeners with their own authentication. */
class ListenerSocketsTest {
    private static ServerSettings settings(String assignments) {
        return ServerSettings.of(ConfigurationLoader.load(
                null, Map.of(), List.of(assignments.replace("@", "listeners.").split(" "))));
    }

    @ParameterizedTest
    @CsvSource({
        "@a.type=unix, a.socket-file",
        "@tcp.socket-file=s, tcp.socket-file",
        "@a.type=unix @a.socket-file=s @a.port=1884, a.port",
        "@a.type=unix @a.socket-file=s @a.proxy-protocol=true, a.proxy-protocol",
        "@a.type=unix @a.socket-file=s @b.type=unix @b.socket-file=./s, b.socket-file",
        "@a.port=0 @a.password-file=p @tcp.host=0.0.0.0, tcp.host",
        "@a.port=0 @a.allow-anonymous=true @tcp.host=0.0.0.0, tcp.host"
    })
    void anInvalidCombinationNamesItsKey(String assignments, String key) {
        assertThatThrownBy(() -> settings(assignments)).hasMessageStartingWith("listeners." + key + ": ");
    }

    @ParameterizedTest
    @CsvSource({
        "@tcp.type=unix @tcp.socket-file=s",
        "@tcp.host=0.0.0.0 @tcp.password-file=p",
        "@tcp.host=0.0.0.0 @tcp.allow-anonymous=true",
        "@tcp.password-file=p auth.allow-anonymous=false auth.bind-sessions=true"
    })
    void aProtectedOrExplicitlyOpenListenerIsAccepted(String assignments) {
        assertThat(settings(assignments).listeners()).hasSize(1);
    }

    @Test
    void aPathThatWouldBeTruncatedIsRejected() {
        assertThatThrownBy(() -> settings("@a.type=unix @a.socket-file=/" + "ä".repeat(53)))
                .hasMessageContaining("at most 106 bytes");
    }
}
