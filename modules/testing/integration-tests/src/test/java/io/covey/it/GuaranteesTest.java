package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/concepts/guarantees.md promises nothing without naming a test that is there. */
@BesideOthers
class GuaranteesTest {
    private static final Path ROOT = Path.of("..", "..", "..");
    /** {@code SomeTest} or {@code SomeTest.method}. */
    private static final Pattern TEST = Pattern.compile("`([A-Z]\\w*Test)(?:\\.(\\w+))?`");

    private final List<String> lines;

    GuaranteesTest() throws IOException {
        lines = Files.readAllLines(ROOT.resolve("docs/concepts/guarantees.md"));
    }

    @Test
    void everyTestThatIsNamedExists() throws IOException {
        Set<String> missing = new TreeSet<>();
        for (String line : allLines()) {
            Matcher named = TEST.matcher(line);
            while (named.find()) {
                if (!isThere(named.group(1), named.group(2))) {
                    missing.add(named.group());
                }
            }
        }
        assertThat(missing).as("named in the manual, but not there").isEmpty();
    }

    /** Returns the lines of the guarantees, and of the pages with their details. */
    private List<String> allLines() throws IOException {
        List<String> all = new ArrayList<>(lines);
        for (String page : List.of("failure-handling.md", "hazelcast.md", "testing.md")) {
            all.addAll(Files.readAllLines(ROOT.resolve("docs/internals").resolve(page)));
        }
        return all;
    }

    private static boolean isThere(String type, String method) throws IOException {
        for (Path module : modules()) {
            // Not the whole module: files below target come and go while other tests run.
            Path tests = module.resolve("src").resolve("test").resolve("java");
            if (Files.isDirectory(tests) && isThere(tests, type, method)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> modules = Files.walk(ROOT.resolve("modules"), 2)) {
            return modules.toList();
        }
    }

    private static boolean isThere(Path tests, String type, String method) throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(tests)) {
            files = all.filter(path -> path.endsWith(type + ".java")).toList();
        }
        for (Path file : files) {
            if (method == null || Files.readString(file).contains(" void " + method + "(")) {
                return true;
            }
        }
        return false;
    }

    private List<String> rowsOf(String heading) {
        return lines.stream()
                .dropWhile(line -> !line.startsWith(heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .collect(Collectors.toList());
    }

    @Test
    void everyClaimOfThePromiseIsInTheReadmeAndNamesItsTest() throws IOException {
        String readme = Files.readString(ROOT.resolve("README.md")).replaceAll("\\s+", " ");
        List<String> rows = rowsOf("## The promise");

        assertThat(rows).hasSizeGreaterThan(5).allMatch(row -> TEST.matcher(row).find(), "names a test");
        assertThat(rows).allSatisfy(row -> assertThat(readme).containsIgnoringCase(row.split("\\|", -1)[1].strip()));
    }

    @Test
    void everyRowAboutAFaultNamesItsTest() {
        List<String> rows = rowsOf("## Faults");
        assertThat(rows).hasSizeGreaterThan(10);
        assertThat(rows).allMatch(row -> TEST.matcher(row).find(), "names a test");
    }
}
