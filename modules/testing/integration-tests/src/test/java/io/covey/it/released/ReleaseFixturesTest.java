package io.covey.it.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.ExternalTools;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A version cannot be released without the fixtures that keep later releases compatible with it. */
@Tag("smoke")
@Timeout(60)
@BesideOthers
class ReleaseFixturesTest {
    @TempDir
    Path checkout;

    static List<String> required() throws IOException {
        return Files.readAllLines(Release.FIXTURES.resolve("required.txt"));
    }

    @Test
    void theLatestReleaseHasTheHighestVersion() {
        List<Release> builds = Stream.of("0.1.0", "0.10.0", "0.2.0", "0.9.0", "dev-9183d44")
                .map(Release::new)
                .toList();

        assertThat(Release.latestOf(builds).version()).isEqualTo("0.10.0");
    }

    @Test
    void theProjectVersionHasItsFixturesOrIsASnapshot() throws Exception {
        assertThat(release(Release.ROOT, 0, "--check")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("required")
    void everyReleaseHasTheFixture(String fixture) throws IOException {
        assertThat(Release.with(fixture))
                .isNotEmpty()
                .allSatisfy(release -> assertThat(release.file(fixture)).isNotEmptyFile());
    }

    @Test
    void aSnapshotNeedsNoFixtures() throws Exception {
        checkOut("9.0.0-SNAPSHOT");

        assertThat(release(checkout, 0, "--check")).isEmpty();
    }

    @Test
    void aReleaseWithoutFixturesIsNotBuilt() throws Exception {
        ExternalTools.require("dpkg-deb");
        checkOut("9.0.0");

        assertThat(release(checkout, 2, "out")).contains("release 9.0.0 lacks", "scripts/record-release");
        assertThat(checkout.resolve("out")).doesNotExist();
    }

    @ParameterizedTest
    @MethodSource("required")
    void aReleaseWithAnEmptyFixtureIsRejected(String empty) throws Exception {
        checkOut("9.0.0");
        Path fixtures = Files.createDirectory(inCheckout(Release.FIXTURES).resolve("9.0.0"));
        for (String fixture : required()) {
            Files.writeString(fixtures.resolve(fixture), fixture.equals(empty) ? "" : "content");
        }

        assertThat(release(checkout, 2, "--check")).contains("lacks the fixture " + empty);
    }

    private void checkOut(String version) throws IOException {
        for (Path file : List.of(Release.ROOT.resolve("scripts/release"), Release.FIXTURES.resolve("required.txt"))) {
            Files.createDirectories(inCheckout(file).getParent());
            Files.copy(file, inCheckout(file));
        }
        Files.writeString(checkout.resolve("pom.xml"), "  <version>" + version + "</version>\n");
    }

    private Path inCheckout(Path file) {
        return checkout.resolve(Release.ROOT.relativize(file));
    }

    private static String release(Path root, int status, String argument) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("bash", "scripts/release", argument)
                .directory(root.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(status);
        return output;
    }
}
