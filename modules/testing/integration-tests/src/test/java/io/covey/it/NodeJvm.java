package io.covey.it;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;

/** The JVM of a {@link NodeProcess}: the one in {@code TEST_NODE_JAVA_HOME}, or else that of the tests. */
public record NodeJvm(Path home, int version) {

    /** Returns the JVM that runs the tests. */
    public static NodeJvm ofTests() {
        return new NodeJvm(
                Path.of(System.getProperty("java.home")), Runtime.version().feature());
    }

    public static NodeJvm selected() throws IOException {
        String home = System.getenv().getOrDefault("TEST_NODE_JAVA_HOME", "");
        if (home.isEmpty()) {
            return ofTests();
        }
        Properties release = new Properties();
        try (Reader reader = Files.newBufferedReader(Path.of(home, "release"))) {
            release.load(reader);
        }
        String version = release.getProperty("JAVA_VERSION").replace("\"", "");
        return new NodeJvm(Path.of(home), Runtime.Version.parse(version).feature());
    }

    /** Returns the executable, with the options that bin/covey also adds. */
    List<String> command() {
        return List.of(
                home.resolve("bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow");
    }
}
