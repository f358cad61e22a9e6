package io.covey.cli.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class BridgeSessionsTest {
    @Test
    void theConfigurationOfTheImageNamesTheBridges(@TempDir Path directory) throws IOException {
        Path database = directory.resolve("data/mosquitto.db");
        assertThat(BridgeSessions.findConfiguration(database)).isEmpty();
        Path file = Files.writeString(
                Files.createDirectory(directory.resolve("config")).resolve("mosquitto.conf"), """
                connection cloud
                address cloud.example
                connection plant
                remote_clientid gateway-7
                connection backup
                remote_clientid gateway-8
                local_clientid uplink
                """);

        assertThat(BridgeSessions.findConfiguration(database)).contains(file);
        assertThat(BridgeSessions.of(file, List.of()))
                .accepts("local.any-host.cloud", "local.gateway-7", "uplink")
                .rejects("cloud", "local.any-host.plant", "gateway-7", "local.gateway-8");
    }
}
