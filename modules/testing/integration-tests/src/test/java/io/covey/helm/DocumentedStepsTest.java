package io.covey.helm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The Kubernetes pages have no command that scripts/kubernetes-test does not run on a cluster. */
class DocumentedStepsTest {
    private static final String SET = " --set ";

    @Test
    void theScriptRunsEveryCommandOfThePages() throws IOException {
        String script = (Files.readString(Chart.repository("scripts/kubernetes-test")) + steps()).replace("\\$(", "$(");
        boolean block = false;
        int commands = 0;
        for (String line : linesOfThePages()) {
            if (line.startsWith("```")) {
                block = line.equals("```sh");
            } else if (block) {
                commands++;
                for (String part : parts(line.replaceFirst(" {2,}#.*", ""))) {
                    assertThat(script).contains(part);
                }
            }
        }
        assertThat(commands).isGreaterThan(15);
    }

    @Test
    void everyStepHasADocumentedWait() throws IOException {
        String page = Files.readString(Chart.repository("docs/internals/testing.md"));
        String table = page.substring(page.indexOf("## Test the chart"));

        assertThat(steps().lines())
                .filteredOn(line -> line.startsWith("step_"))
                .hasSizeGreaterThan(20)
                .allSatisfy(line ->
                        assertThat(table).contains("`" + line.substring("step_".length(), line.indexOf('(')) + "`"));
    }

    private static List<String> linesOfThePages() throws IOException {
        List<String> lines = new ArrayList<>();
        for (String page : List.of(
                "start/kubernetes-tutorial.md",
                "guides/deploy/kubernetes.md",
                "guides/deploy/kubernetes-gitops.md",
                "guides/operate/kubernetes-backup.md",
                "guides/operate/kubernetes-disaster-recovery.md",
                "guides/operate/kubernetes-operations.md",
                "guides/operate/kubernetes-scaling.md")) {
            lines.addAll(Files.readAllLines(Chart.repository("docs/" + page)));
        }
        return lines;
    }

    private static String steps() throws IOException {
        return Files.readString(Chart.repository("scripts/lib/kubernetes-steps.sh"))
                + Files.readString(Chart.repository("scripts/lib/kubernetes-values.sh"))
                + Files.readString(Chart.repository("scripts/lib/kubernetes-drill.sh"))
                + Files.readString(Chart.repository("scripts/lib/kubernetes-region.sh"));
    }

    /** An upgrade is run by a function of the script that adds the values. */
    private static List<String> parts(String command) {
        int values = command.indexOf(SET);
        return command.startsWith("helm upgrade") && values > 0
                ? List.of(command.substring(0, values), command.substring(values + 1))
                : List.of(command);
    }
}
