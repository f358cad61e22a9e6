package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ProgramTest {
    private static final int SECONDS_MAX = 60;

    @TempDir
    Path work;

    @Test
    void aBrokerLeavesTheProgramAroundItAsItWas() throws IOException, InterruptedException {
        Path output = work.resolve("output");
        Path files = Files.createDirectory(work.resolve("files"));
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + files,
                        "-Dslf4j.internal.verbosity=ERROR", // else SLF4J tells that nobody logs
                        "-XX:-UsePerfData",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName())
                .directory(files.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = program.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
        program.destroyForcibly();
        assertThat(Files.readString(output)).isEmpty();
        assertThat(ended)
                .as("a broker that nobody closes keeps the program alive")
                .isTrue();
        assertThat(program.exitValue()).isZero();
        try (var left = Files.list(files)) {
            assertThat(left.toList()).isEqualTo(List.of());
        }
    }
}
