package io.covey.it.repository;

import static io.covey.it.repository.ChangedTests.RULES;
import static io.covey.it.repository.RepositoryFiles.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.it.BesideOthers;
import io.covey.it.repository.ChangedTests.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Keeps the rules of {@code .ci/run changed} in step with the repository. */
@BesideOthers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ChangedTestsTest {
    private static final String INTEGRATION_TESTS = "modules/testing/integration-tests/src/test/";

    private final ChangedTests tests = new ChangedTests(ROOT);
    private final List<String> files;

    ChangedTestsTest() throws IOException {
        try (Stream<Path> fixtures = Files.walk(ROOT.resolve(INTEGRATION_TESTS + "resources"))) {
            files = Stream.of(RepositoryFiles.all().stream(), fixtures, Stream.of(ROOT.resolve("pom.xml")))
                    .flatMap(paths -> paths)
                    .map(file -> ROOT.relativize(file).toString())
                    .toList();
        }
    }

    @Test
    void aRuleSelectsEverySlowClass() {
        Map<Source, String> selected = tests.select(files);

        assertThat(tests.slowClasses()).hasSizeGreaterThan(100);
        assertThat(tests.slowClasses())
                .filteredOn(test -> !selected.containsKey(test))
                .extracting(Source::className)
                .as("classes of the slower suites that are missing in %s", RULES)
                .isEmpty();
    }

    @Test
    void aRuleCoversEveryMainSource() {
        assertThat(files)
                .filteredOn(file -> file.matches("modules/.*/src/main/.*"))
                .filteredOn(file -> tests.rules().stream().noneMatch(rule -> ChangedTests.matches(rule, file)))
                .as("sources that are missing in %s", RULES)
                .isEmpty();
    }

    @Test
    void everyPatternMatchesSomething() {
        List<Source> slow = tests.slowClasses();

        assertThat(tests.rules().stream().flatMap(rule -> rule.paths().stream()))
                .filteredOn(path -> files.stream().noneMatch(path.asPredicate()))
                .as("patterns in %s that match no file", RULES)
                .isEmpty();
        assertThat(tests.rules().stream().flatMap(rule -> rule.classes().stream()))
                .filteredOn(name -> slow.stream().noneMatch(test -> test.isNamed(name)))
                .as("names in %s that match no class of the slower suites", RULES)
                .isEmpty();
    }

    @Test
    void aChangeSelectsOnlyWhatItConcerns() {
        assertThat(select("docs/concepts/guarantees.md")).isEmpty();
        assertThat(select("deploy/haproxy/haproxy.cfg"))
                .containsEntry("io.covey.it.HaproxyTest", "a rule for deploy/haproxy/haproxy.cfg")
                .hasSizeLessThan(5);
        assertThat(select(INTEGRATION_TESTS + "java/io/covey/it/NodeKilledTest.java"))
                .containsExactly(Map.entry("io.covey.it.NodeKilledTest", "changed"));
        assertThat(select(INTEGRATION_TESTS + "java/io/covey/it/power/LoopVolume.java"))
                .containsEntry("io.covey.it.power.PowerCutTest", "uses it/power/LoopVolume.java")
                .doesNotContainKey("io.covey.it.NodeKilledTest");
    }

    @Test
    void aTestOutsideTheGateIsSelectedWithTheCodeThatItTests() {
        assertThat(select("modules/node/cluster/src/main/java/io/covey/grid/HazelcastClock.java"))
                .containsEntry("io.covey.cluster.recovery.RestoreTest", "in the module of grid/HazelcastClock.java");
        assertThat(select("helm/covey/values.yaml")).containsKey("io.covey.helm.ChartTest");
        assertThat(select(INTEGRATION_TESTS + "java/io/covey/it/SignedDevicesStoryTest.java"))
                .isEmpty();
    }

    @Test
    void everyEntryOfTheGateNamesAClass() throws IOException {
        List<String> sources = integrationTests();

        assertThat(tests.gate())
                .isNotEmpty()
                .filteredOn(entry -> sources.stream().noneMatch(entry.asMatchPredicate()))
                .as("entries of %s that match no file", ChangedTests.GATE)
                .isEmpty();
    }

    @Test
    void theGateRunsWhatMvnVerifyRunsAndHidesNoSlowTest() throws IOException {
        for (String source : integrationTests()) {
            // The suite slow skips the classes of the list, and the gate runs no others.
            String forbidden = tests.isInGate(source) ? "slow" : "smoke|gate";
            assertThat(Files.readAllLines(ROOT.resolve(source)))
                    .as("tags of %s, which do not agree with %s", source, ChangedTests.GATE)
                    .noneMatch(line -> line.strip().matches(".Tag\\(.(" + forbidden + ").\\)"));
        }
    }

    private static List<String> integrationTests() throws IOException {
        try (Stream<Path> files = Files.walk(ROOT.resolve(ChangedTests.INTEGRATION_TESTS))) {
            return files.map(file -> ROOT.relativize(file).toString())
                    .filter(file -> file.endsWith("Test.java"))
                    .toList();
        }
    }

    private Map<String, String> select(String path) {
        Map<String, String> reasons = new TreeMap<>();
        tests.select(List.of(path)).forEach((test, reason) -> reasons.put(test.className(), reason));
        return reasons;
    }
}
