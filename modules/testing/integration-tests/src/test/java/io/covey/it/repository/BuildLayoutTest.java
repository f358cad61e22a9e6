package io.covey.it.repository;

import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("smoke")
@BesideOthers
class BuildLayoutTest {
    /** A module may depend on its own group and on earlier ones. The two public APIs lie at opposite ends. */
    private static final List<String> GROUPS =
            List.of("public/plugin-api", "core", "node", "features", "operations", "public/embedded", "testing");

    @Test
    void moduleGroupsDependInOneDirection() throws IOException {
        List<String> modules = find("<module>modules/(.*?)</module>", read("pom.xml"));
        Map<String, Integer> levels = new HashMap<>();
        modules.forEach(module -> levels.put(module.split("/")[1], level(module)));
        assertThat(levels).isNotEmpty().doesNotContainValue(-1);

        for (String module : modules) {
            List<String> dependencies =
                    find("(?s)<dependency>(.*?)</dependency>", read("modules/" + module + "/pom.xml")).stream()
                            .filter(dependency -> !dependency.contains("<scope>test</scope>"))
                            .flatMap(dependency -> find("<artifactId>covey-(.*?)<", dependency).stream())
                            .toList();
            assertThat(dependencies)
                    .as("dependencies of %s", module)
                    .allMatch(dependency -> levels.get(dependency) <= level(module));
        }
    }

    @Test
    void everySuiteRunsInTheWorkflowsAndIsDocumented() throws IOException {
        String[] suites = ("slow|" + find("<suite.tags>(.*?)<", read("pom.xml")).get(0)).split("\\|");
        String matrix =
                find("default: (.*)", read(".github/workflows/suites.yml")).get(0);

        assertThat(find("(\\w+)", matrix)).containsExactlyInAnyOrder(suites);
        assertThat(find("`\\.ci/run (\\w+)`", read("CONTRIBUTING.md"))).contains(suites);
        for (String workflow : List.of("nightly.yml", "release.yml")) {
            assertThat(read(".github/workflows/" + workflow)).contains("uses: ./.github/workflows/suites.yml");
        }
    }

    private static int level(String module) {
        return GROUPS.indexOf(GROUPS.contains(module) ? module : module.split("/")[0]);
    }

    private static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
