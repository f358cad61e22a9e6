package io.covey.benchmarks.cost;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fails if an operation executes more bytecodes than its budget allows. A benchmark cannot detect such small steps. */
@Tag("slow")
class BytecodeBudgetTest {
    private static final double TOLERANCE = 1.03;
    private static final Path BUDGETS = Path.of("src/test/resources/bytecode-budget");
    private static final Path PROFILES = Path.of("target/bytecode-profile");
    private static final ClassLoader LOADER = new CountingClassLoader();

    @ParameterizedTest
    @ValueSource(strings = {"qos0", "qos1", "persistent", "retained", "retained-new", "fan-in", "fan-out", "connect"})
    void staysWithinItsBudget(String workload) throws Exception {
        Map<String, Double> byMethod = run(workload);
        Map<String, Double> byClass = byClass(byMethod);
        Files.writeString(Files.createDirectories(PROFILES).resolve(workload + ".txt"), descending(byMethod));
        Path file = BUDGETS.resolve(workload + ".txt");
        if (Boolean.getBoolean("covey.budget.record")) {
            Files.writeString(file, lines(byClass));
        }
        Map<String, Double> budget = read(file);
        // Timers run a few more classes, which add less than one bytecode per operation.
        long classes = byClass.values().stream().filter(count -> count >= 1).count();
        System.out.printf(
                Locale.ROOT,
                "%s: bytecodes=%.0f budget=%.0f classes=%d%n",
                workload,
                sum(byClass),
                sum(budget),
                classes);

        assertThat(sum(byClass))
                .as(
                        "bytecodes per operation of %s. Growth by class:%n%sIf the cost is justified, run this test with"
                                + " -Dcovey.budget.record=true",
                        workload, descending(growth(budget, byClass)))
                .isPositive()
                .isLessThanOrEqualTo(sum(budget) * TOLERANCE);
    }

    @SuppressWarnings("unchecked") // the other class loader's Workloads is a different type
    private static Map<String, Double> run(String workload) throws ReflectiveOperationException {
        Object workloads =
                LOADER.loadClass(Workloads.class.getName()).getConstructor().newInstance();
        return ((Function<String, Map<String, Double>>) workloads).apply(workload);
    }

    /** Sums the methods of each top-level class and its nested classes. */
    private static Map<String, Double> byClass(Map<String, Double> byMethod) {
        Map<String, Double> byClass = new TreeMap<>();
        byMethod.forEach((method, count) -> byClass.merge(method.split("[$#]")[0], count, Double::sum));
        return byClass;
    }

    private static Map<String, Double> growth(Map<String, Double> before, Map<String, Double> after) {
        Map<String, Double> growth = new TreeMap<>(after);
        before.forEach((name, count) -> growth.merge(name, -count, Double::sum));
        return growth;
    }

    private static double sum(Map<String, Double> counts) {
        return counts.values().stream().mapToDouble(Double::doubleValue).sum();
    }

    private static String lines(Map<String, Double> counts) {
        return counts.entrySet().stream().map(BytecodeBudgetTest::line).collect(Collectors.joining());
    }

    private static String descending(Map<String, Double> counts) {
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .map(BytecodeBudgetTest::line)
                .collect(Collectors.joining());
    }

    /** Formats a count, or returns the empty string if it rounds to 0. */
    private static String line(Map.Entry<String, Double> count) {
        long tenths = Math.round(count.getValue() * 10);
        return tenths == 0 ? "" : count.getKey() + " " + tenths / 10.0 + "\n";
    }

    private static Map<String, Double> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .map(line -> line.split(" "))
                .collect(Collectors.toMap(fields -> fields[0], fields -> Double.valueOf(fields[1])));
    }
}
