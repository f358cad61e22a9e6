package io.covey.it.soak;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The command line of {@code scripts/soak}. */
@NullMarked
final class SoakOptions {
    @Option(
            names = "--seed",
            paramLabel = "SEED",
            description = "selects the workload and the actions (default: a new one)")
    long seed = new Random().nextInt(1_000_000_000);

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "no drawn action begins later than this (default: ${DEFAULT-VALUE})")
    int minutes = 3;

    @Option(
            names = "--actions",
            split = ",",
            paramLabel = "NAME",
            description =
                    "draw only from these: ${COMPLETION-CANDIDATES}. The default is all but the power cuts, which put the volumes on ext4")
    List<SoakAction> actions = Stream.of(SoakAction.values())
            .filter(action -> action != SoakAction.OFFLINE && action != SoakAction.RETURN && !action.cutsPower())
            .toList();

    @Option(
            names = "--steps",
            split = ",",
            paramLabel = "NAME",
            description = "run exactly these actions, in this order, instead of drawing them")
    List<SoakAction> steps = List.of();

    @Option(
            names = "--dist",
            paramLabel = "DIRECTORY",
            description = "the distribution to test (default: a build of this checkout)")
    @Nullable
    Path distribution;

    @Option(names = "--nodes", paramLabel = "N", description = "the cluster size (default: ${DEFAULT-VALUE})")
    int nodes = 3;

    @Option(names = "--backups", paramLabel = "N", description = "cluster.backup-count (default: ${DEFAULT-VALUE})")
    int backups = 2;

    @Option(names = "--heap", paramLabel = "MIB", description = "each node's heap (default: ${DEFAULT-VALUE})")
    int heapMib = 256;

    @Option(
            names = "--volume",
            paramLabel = "MIB",
            description = "each node's volume, which is in RAM; the backlog grows with it (default: ${DEFAULT-VALUE})")
    int volumeMib = 640;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting for all nodes")
    List<String> settings = List.of();

    /** If false, the nodes use plain directories. That needs no root, but a run cannot fill or measure them. */
    boolean mountsVolumes = true;

    /** Throws a usage error if a value is out of range, or if an option would be ignored. */
    void validate(CommandLine line) {
        require(line, minutes >= 1, "--minutes must be at least 1");
        require(line, nodes >= 3 && nodes <= 15, "--nodes must be from 3 to 15");
        require(line, backups >= 1 && backups < nodes, "--backups must be at least 1, and less than --nodes");
        require(line, heapMib >= 64, "--heap must be at least 64");
        require(line, volumeMib >= 256, "--volume must be at least 256");
        require(
                line,
                distribution == null || Files.isDirectory(distribution.resolve("lib")),
                "--dist must be the directory of a distribution, which contains lib");
        boolean drawn = Stream.of("--minutes", "--actions").anyMatch(line.getParseResult()::hasMatchedOption);
        require(line, steps.isEmpty() || !drawn, "--steps cannot be combined with --minutes or --actions");
    }

    private static void require(CommandLine line, boolean valid, String message) {
        if (!valid) {
            throw new CommandLine.ParameterException(line, message);
        }
    }

    /** Returns the shell command that repeats a run with these arguments. */
    String repeatCommand(CommandLine.ParseResult parsed) {
        return "scripts/soak" + (parsed.hasMatchedOption("--seed") ? "" : " --seed " + seed)
                + parsed.originalArgs().stream()
                        .map(each -> each.matches("[\\w./,=-]+") ? " " + each : " '" + each.replace("'", "'\\''") + "'")
                        .collect(Collectors.joining());
    }

    boolean cutsPower() {
        return Stream.concat(actions.stream(), steps.stream()).anyMatch(SoakAction::cutsPower);
    }

    boolean hasDefaultStallTimeout() {
        return seed % 2 != 0;
    }

    /** Returns how many nodes can fail simultaneously without an outage. */
    int toleratedFailures() {
        return Math.min(backups, (nodes - 1) / 2);
    }
}
