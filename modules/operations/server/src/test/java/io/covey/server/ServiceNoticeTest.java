package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ServiceNoticeTest {
    @TempDir
    Path directory;

    private Path notice;
    private Path program;

    @BeforeEach
    void aProgramThatWritesDownWhatItIsTold() throws Exception {
        notice = directory.resolve("notice");
        program = Files.writeString(
                directory.resolve("program"),
                "#!/bin/sh\necho \"$*\" >'" + notice + ".new' && mv '" + notice + ".new' '" + notice + "'\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /** A drain may take a day, but a unit kills a service that takes longer to stop than it says. */
    @Test
    void aDrainGetsItsTime() throws Exception {
        new SystemdNotifier(Map.of("NOTIFY_SOCKET", "/run/systemd/notify"), program.toString())
                .extendStopTimeout(300, Duration.ofSeconds(30));

        while (!Files.exists(notice)) {
            Thread.sleep(10);
        }
        assertThat(Files.readString(notice)).endsWith(" EXTEND_TIMEOUT_USEC=340000000\n");
    }

    @Test
    void aStopGetsALongGracePeriodUnlessOneIsConfigured() throws Exception {
        SystemdNotifier systemd =
                new SystemdNotifier(Map.of("NOTIFY_SOCKET", "/run/systemd/notify"), program.toString());
        Configuration defaults = ConfigurationLoader.load(Map.of(), "the test");

        systemd.extendStopTimeout(0, systemd.gracePeriod(defaults));

        while (!Files.exists(notice)) {
            Thread.sleep(10);
        }
        assertThat(Files.readString(notice)).endsWith(" EXTEND_TIMEOUT_USEC=900000000\n");
        assertThat(systemd.gracePeriod(ConfigurationLoader.load(Map.of("node.stop-timeout", "30"), "the test")))
                .hasSeconds(30);
        assertThat(new SystemdNotifier(Map.of()).gracePeriod(defaults)).hasSeconds(30);
    }

    @Test
    void withoutAServiceManagerNothingIsStarted() {
        new SystemdNotifier(Map.of(), directory.resolve("missing").toString()).ready("serving clients");

        assertThat(notice).doesNotExist();
    }
}
