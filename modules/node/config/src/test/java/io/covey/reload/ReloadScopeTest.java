package io.covey.reload;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReloadScopeTest {
    private static Configuration load(String assignments) {
        return ConfigurationLoader.load(
                null, Map.of(), assignments == null ? List.of() : List.of(assignments.split(" +")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            | auth.http.url=http://a/ log.format=json cluster.rebalance=auto schemas.s.type=cbor |
            | node.name=b log.connections=true | node.name
            | listeners.b.port=2 |
            listeners.b.port=2 | |
            listeners.b.port=2 listeners.b.enabled=false | listeners.b.port=3 |
            listeners.b.port=2 | listeners.b.port=3 log.format=json | listeners.b.port
            listeners.b.port=2 | listeners.b.port=2 listeners.b.password-file=f |
            tenancy.attribute=org | tenancy.attribute=org listeners.b.port=2 listeners.b.tenant=t |
            cluster.format-version=15 | cluster.format-version=16 |
            cluster.format-version=15 | |
            | cluster.format-version=15 | cluster.format-version
            cluster.secret=a | cluster.secret=b cluster.former-secret=a |
            cluster.secret=b cluster.former-secret=a | cluster.secret=b |
            cluster.secret=b cluster.former-secret=a | cluster.secret=a |
            cluster.secret=a | cluster.secret=b | cluster.secret
            | cluster.secret=a | cluster.secret
            cluster.secret=a | | cluster.secret
            management.key-password=a | management.key-password=b | management.key-password
            """)
    void aKeyThatNeedsARestartKeepsItsRunningValue(String before, String after, String restartKey) {
        Configuration running = load(before);
        Configuration wanted = load(after);

        ReloadScope scope = ReloadScope.of(running, wanted);

        assertThat(scope.restartRequired()).isEqualTo(restartKey == null ? List.of() : List.of(restartKey));
        assertThat(scope.applicable().keys())
                .isEqualTo(wanted.keys())
                .allSatisfy(key -> assertThat(scope.applicable().text(key))
                        .isEqualTo((key.equals(restartKey) ? running : wanted).text(key)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"auth.allow-anonymous", "listeners.tcp.allow-anonymous"})
    void authenticationAndNewListenersWaitForAListenerThatNeedsARestart(String key) {
        Configuration running = load("auth.password-file=f listeners.tcp.host=0.0.0.0");
        Configuration wanted =
                load("auth.password-file=f listeners.tcp.host=127.0.0.1 listeners.b.port=2 " + key + "=true");

        ReloadScope scope = ReloadScope.of(running, wanted);

        assertThat(scope.restartRequired()).contains("listeners.tcp.host", key, "listeners.b.port");
        assertThat(scope.applicable().section("")).isEqualTo(running.section(""));
        assertThat(scope.applicable().isSet(key)).isFalse();
    }

    @Test
    void aSecretThatMovesIntoAFileIsAChange(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), "a");
        Configuration wanted = load("management.key-password-file=" + file + " auth.http.authorization-file=" + file);
        Configuration running = load("management.key-password=a auth.http.authorization=a");

        ReloadScope scope = ReloadScope.of(running, wanted);

        assertThat(scope.restartRequired()).containsExactly("management.key-password");
        assertThat(scope.applicable().section("auth.http.")).isNotEqualTo(running.section("auth.http."));
    }

    @Test
    void theFirstListenerWithATenantNeedsARestart() {
        ReloadScope scope = ReloadScope.of(load(null), load("listeners.b.port=2 listeners.b.tenant=t"));

        assertThat(scope.restartRequired()).contains("listeners.b.port", "listeners.b.tenant");
        assertThat(scope.applicable().names("listeners")).containsExactly("tcp");
    }
}
