package io.covey.source.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.ConfigurationLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SourceCredentialsTest {
    @Test
    void theNextConsumerUsesTheCurrentPasswordFile(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("password"), "first");
        Map<String, String> keys = Map.of(
                "sources.a.servers",
                "localhost",
                "sources.a.user-name",
                "covey",
                "sources.a.password-file",
                file.toString());
        KafkaLog log =
                (KafkaLog) KafkaLog.read(ConfigurationLoader.load(keys, "the test"), "a", List.of("commands"), "group");

        Files.writeString(file, "second");
        log.connection.reloadCredentials();

        assertThat(log.consumerProperties().get("sasl.jaas.config")).asString().contains("password=\"second\"");
    }
}
