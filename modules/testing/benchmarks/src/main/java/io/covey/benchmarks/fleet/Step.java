package io.covey.benchmarks.fleet;

import io.covey.benchmarks.report.Options;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** An operation that the {@code million} scenario performs on its cluster under load. */
enum Step {
    /** No operation: the baseline for the other steps. */
    STEADY,
    BROADCAST,
    COMMAND,
    KILL,
    REJOIN,
    STALL,
    /** Not a default step, because it needs root. */
    PARTITION,
    ROLLING,
    /** A rolling restart from an earlier build to this one. Not a default step, because it needs that build. */
    UPGRADE,
    ROLLBACK,
    ADD,
    DRAIN,
    BACKUP,
    RESTART,
    DELETE;

    /** What {@code queue} stands for in a list of steps. */
    private static final String QUEUE = "broadcast,command,broadcast,command,broadcast,command,broadcast";

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Parses a comma-separated list of steps. All except add, drain and delete may repeat.
     *
     * @throws IllegalArgumentException if a step is unknown, or impossible after those before it
     */
    static List<Step> parse(String list) {
        List<Step> steps = Arrays.stream(list.replaceAll("\\bqueue\\b", QUEUE).split(",", -1))
                .map(Step::named)
                .toList();
        Options.require(steps.indexOf(ADD) == steps.lastIndexOf(ADD), "--steps: add can run only once");
        Options.require(
                !steps.contains(DELETE) || steps.indexOf(DELETE) == steps.size() - 1, "--steps: delete must be last");
        boolean killed = false;
        boolean added = false;
        boolean upgraded = false;
        for (Step step : steps) {
            Options.require(
                    !killed || step == REJOIN || step == STEADY || step == BACKUP,
                    "--steps: " + step.label() + " needs rejoin after kill");
            Options.require(killed || step != REJOIN, "--steps: rejoin needs kill before it");
            Options.require(added || step != DRAIN, "--steps: drain needs add before it");
            Options.require(upgraded || step != ROLLBACK, "--steps: rollback needs upgrade before it");
            upgraded = step == UPGRADE || (upgraded && step != ROLLBACK);
            killed = step == KILL || (killed && step != REJOIN);
            added = step == ADD || (added && step != DRAIN);
        }
        return steps;
    }

    private static Step named(String label) {
        return Arrays.stream(values())
                .filter(step -> step.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("--steps: '" + label + "' is not one of "
                        + Arrays.stream(values()).map(Step::label).collect(Collectors.joining(", ")) + ", queue"));
    }
}
