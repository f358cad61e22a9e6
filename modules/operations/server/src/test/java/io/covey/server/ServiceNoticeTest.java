package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ServiceNoticeTest {
    @TempDir
    Path directory;

    private Path told;
    private Path program;

    @BeforeEach
    void aProgramThatWritesDownWhatItIsTold() throws Exception {
        told = directory.resolve("told");
        program = Files.writeString(
                directory.resolve("program"),
                "#!/bin/sh\necho \"$*\" >'" + told + ".new' && mv '" + told + ".new' '" + told + "'\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
    }

    /** A drain may take a day, but a unit kills a service that takes longer to stop than it says. */
    @Test
    void aDrainGetsItsTime() throws Exception {
        new SystemdNotifier(Map.of("NOTIFY_SOCKET", "/run/systemd/notify"), program.toString()).extendStopTimeout(300);

        while (!Files.exists(told)) {
            Thread.sleep(10);
        }
        assertThat(Files.readString(told)).endsWith(" EXTEND_TIMEOUT_USEC=340000000\n");
    }

    @Test
    void withoutAServiceManagerNothingIsStarted() {
        new SystemdNotifier(Map.of(), directory.resolve("missing").toString()).ready("serving clients");

        assertThat(told).doesNotExist();
    }
}
