package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigSourceTest {
    private static final String STARTED = "mqtt: {topic-levels: 100}";

    private final AtomicInteger reloads = new AtomicInteger();
    private Path source;
    private Path own;

    @BeforeEach
    void createFiles(@TempDir Path directory) throws IOException {
        source = directory.resolve("source.yaml");
        own = Files.writeString(directory.resolve("covey.yaml"), STARTED);
    }

    private void update(Runnable reload) {
        new ConfigSource(source, own, ConfigurationLoader::checkEntries, reload).update();
    }

    @Test
    void aValidVersionIsCopiedAndReloadedOnce() throws IOException {
        update(reloads::incrementAndGet);
        assertThat(reloads).as("the source does not exist yet").hasValue(0);

        Files.writeString(source, "log: {level: warn}");
        update(reloads::incrementAndGet);
        update(reloads::incrementAndGet);

        assertThat(own).hasContent("log: {level: warn}");
        assertThat(reloads).hasValue(1);
    }

    @Test
    void anInvalidVersionIsReportedAndNeverCopied() throws IOException {
        Files.writeString(source, "mqtt: {topic-levels: many}");

        assertThatThrownBy(() -> update(reloads::incrementAndGet))
                .hasMessageContainingAll("source.yaml line 1", "'many'");
        assertThat(own).hasContent(STARTED);
        assertThat(reloads).hasValue(0);
    }

    @Test
    void aVersionThatWasAppliedInPartStaysAndIsRetried() throws IOException {
        Files.writeString(source, "log: {level: warn}");
        ConfigSource follower = new ConfigSource(source, own, ConfigurationLoader::checkEntries, () -> {
            if (reloads.incrementAndGet() == 1) {
                throw new PartialReloadException("a listener did not open");
            }
        });

        assertThatThrownBy(follower::update).hasMessage("a listener did not open");
        assertThat(own).hasContent("log: {level: warn}");

        follower.update();
        follower.update();
        assertThat(reloads).hasValue(2);
    }

    @Test
    void aVersionThatTheRunningNodeRejectsIsReverted() throws IOException {
        Files.writeString(source, "log: {level: warn}");

        assertThatThrownBy(() -> update(() -> {
                    throw new ConfigurationException("rejected");
                }))
                .hasMessage("rejected");
        assertThat(own).hasContent(STARTED);
    }
}
