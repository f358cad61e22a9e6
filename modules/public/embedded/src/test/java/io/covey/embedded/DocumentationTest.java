package io.covey.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The Java code of docs/guides/integrate/embedding.md is code that the tests run. */
class DocumentationTest {
    private static final Path ROOT = Path.of(System.getProperty("covey.root"));
    private static final Pattern JAVA = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final List<String> TESTED = List.of(
            "modules/public/embedded/src/test/java/io/covey/embedded/GreetingTest",
            "modules/public/embedded/src/test/java/io/covey/embedded/DocumentedTest",
            "docs/spring-example/src/test/java/com/example/thermostat/MqttTestBase",
            "docs/spring-example/src/test/java/com/example/thermostat/ReadingsTest",
            "modules/testing/integration-tests/src/test/java/io/covey/it/recipe/CoveyContainer",
            "modules/testing/integration-tests/src/test/java/io/covey/it/recipe/CoveyContainerTest");

    @Test
    void hasOnlyCodeThatRuns() throws IOException {
        String tests = "";
        for (String file : TESTED) {
            tests += withoutLayout(Files.readString(ROOT.resolve(file + ".java")));
        }
        List<String> documented = JAVA.matcher(Files.readString(ROOT.resolve("docs/guides/integrate/embedding.md")))
                .results()
                .map((MatchResult block) -> withoutLayout(block.group(1)))
                .toList();
        assertThat(documented).hasSizeGreaterThanOrEqualTo(7);
        for (String code : documented) {
            assertThat(tests).contains(code);
        }
    }

    /** The code without indentation, and without what the formatter breaks into lines. */
    private static String withoutLayout(String code) {
        return code.lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("import io.covey.") && !line.startsWith("//"))
                .collect(Collectors.joining())
                .replace(" ", "");
    }
}
