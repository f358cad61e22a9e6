package io.covey.it.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the performance ratios of both READMEs equal to the results in the benchmarks page. */
@Tag("smoke")
@BesideOthers
class ReadmeBenchmarksTest {
    private static final Path ROOT = Path.of(System.getProperty("covey.root"));
    private static final Pattern RATIO = Pattern.compile("[\\d.]+ \\([\\d.]+–[\\d.]+\\)");

    /** The start of each row of the benchmarks page whose first ratio a README shows, in the README's order. */
    private static final List<String> ROWS = List.of(
            "| transient, QoS 0 | 1 |",
            "| transient, QoS 1 | 1 |",
            "| transient, QoS 2 | 1 |",
            "| dense | 1 |",
            "| dense | 3 |",
            "| 10 publishers, 64 KiB payloads,",
            "| CPU per message |",
            "| Covey to RabbitMQ |");

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "README.zh-CN.md"})
    void showsTheMeasuredRatios(String readme) throws IOException {
        List<String> results = Files.readAllLines(ROOT.resolve("docs/reference/benchmarks.md"));
        List<String> measured = ROWS.stream()
                .flatMap(row -> results.stream().filter(line -> line.startsWith(row)))
                .flatMap(row -> ratios(row).limit(1))
                .toList();

        assertThat(measured).hasSameSizeAs(ROWS);
        assertThat(ratios(Files.readString(ROOT.resolve(readme)))).containsExactlyElementsOf(measured);
    }

    private static Stream<String> ratios(String text) {
        return RATIO.matcher(text).results().map(MatchResult::group);
    }
}
