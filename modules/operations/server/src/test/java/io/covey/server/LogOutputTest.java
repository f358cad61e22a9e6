package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.covey.config.ConfigurationException;
import io.covey.config.ConfigurationLoader;
import io.covey.reload.PreparedChange;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.Logger;

class LogOutputTest {
    @TempDir
    Path directory;

    private final LoggerContext context = new LoggerContext();
    private final Logger log = context.getLogger("test");

    @AfterEach
    void closeFiles() {
        context.stop();
    }

    private Path file() {
        return directory.resolve("logs/covey.log");
    }

    private LogOutput open(Map<String, String> keys) throws Exception {
        context.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(context);
        configurator.doConfigure(LogOutput.class.getResource("/logback.xml"));
        Map<String, String> all = new HashMap<>(keys);
        all.putIfAbsent("log.file", file().toString());
        return LogOutput.open(ConfigurationLoader.load(all, "the test"), context);
    }

    @Test
    void theFileIsRotatedAndOldFilesAreDeleted() throws Exception {
        open(Map.of("log.file-size", "1024", "log.rotated-files", "2"));

        for (int i = 0; i < 200; i++) {
            log.warn("line {}", i);
        }

        try (Stream<Path> files = Files.list(directory.resolve("logs"))) {
            assertThat(files.toList())
                    .allMatch(path -> path.toFile().length() < 1200)
                    .extracting(path -> path.toFile().getName())
                    .containsExactlyInAnyOrder("covey.log", "covey.log.1", "covey.log.2");
        }
        assertThat(Files.readString(file())).contains("line 199");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReloadChangesFormatAndFileWithoutLosingALine(boolean isTimeLimited) throws Exception {
        LogOutput output = open(Map.of());
        if (isTimeLimited) {
            TimeLimitedAppender.install(context);
        }
        Path other = directory.resolve("other.log");

        log.error("first");
        reload(output, Map.of("log.file", file().toString(), "log.format", "json"))
                .apply();
        log.error("second");
        reload(output, Map.of("log.file", other.toString())).discard();
        log.error("third");
        reload(output, Map.of("log.file", other.toString())).apply();
        log.error("fourth");
        reload(output, Map.of()).apply();
        log.error("to the console");

        assertThat(Files.readAllLines(file()))
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("first"),
                        line -> assertThat(line).startsWith("{").contains("second"),
                        line -> assertThat(line).startsWith("{").contains("third"));
        assertThat(Files.readAllLines(other)).singleElement().asString().endsWith("fourth");
    }

    private static PreparedChange reload(LogOutput output, Map<String, String> keys) {
        return output.prepare(ConfigurationLoader.load(keys, "the test"));
    }

    @Test
    void aRenamedFileIsReplacedOnReopen() throws Exception {
        LogOutput output = open(Map.of());
        log.warn("before");
        Path moved = Files.move(file(), directory.resolve("moved"));

        output.reopen();
        log.warn("after");

        assertThat(Files.readString(moved)).contains("before").doesNotContain("after");
        assertThat(Files.readString(file())).contains("after");
    }

    @Test
    void aJsonEventIsOneLineWithoutTokens() throws Exception {
        open(Map.of("log.format", "json"));
        String token = "eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiJhbm5hIn0.c2lnbmF0dXJlLXNpZ25hdHVyZQ";
        String text = "a \"b\"\nc" + (char) 0x2028;

        log.warn("{} {}", text, token, new IllegalStateException(token));

        assertThat(Files.readAllLines(file())).hasSize(1).noneMatch(line -> line.contains(token));
        JsonObject event = new JsonObject(Files.readString(file()));
        assertThat(event.getString("level")).isEqualTo("WARN");
        assertThat(event.getString("message")).startsWith(text);
        assertThat(event.getString("exception")).contains("IllegalStateException");
    }

    @Test
    void aDirectoryIsNoLogFile() {
        assertThatThrownBy(() -> open(Map.of("log.file", directory.toString())))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("log.file", "a regular file");
    }
}
