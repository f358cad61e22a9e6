package io.covey.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.NodeImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Starting or stopping a container changes the host's interfaces, and Chromium then aborts its pending requests. */
@NullMarked
@BesideOthers
class ContainerIsolationTest {
    private static final Pattern CONTAINERS = Pattern.compile(
            "NodeImage\\.name|ContainerCluster|NodeContainer|org\\.testcontainers|\"docker(-compose)?\"");

    @Test
    @Tag("smoke")
    void testsThatUseContainersNeverRunBesideABrowser() throws IOException {
        List<Path> concurrent = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/test/java/io/covey/it"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (source.contains("\n@BesideOthers")
                        && CONTAINERS.matcher(source).find()) {
                    concurrent.add(file.getFileName());
                }
            }
        }
        assertThat(concurrent)
                .as("classes with @BesideOthers that mention containers")
                .containsExactly(Path.of("ContainerIsolationTest.java"));
    }

    /** Changes no interface, so the minute that the image takes to build is spent beside other tests. */
    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    @Tag("packaging")
    void theImageRunsWithoutANetwork() throws Exception {
        Process run = new ProcessBuilder("docker", "run", "--rm", "--network=none", NodeImage.name(), "--help")
                .redirectErrorStream(true)
                .start();
        String output = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(run.waitFor()).as(output).isZero();
        assertThat(output).contains("covey");
    }
}
