package io.covey.it.soak;

import io.covey.it.NodeProcess;
import io.covey.it.SmallVolume;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The program behind {@code scripts/soak}. A seed repeats the workload and the actions, but not the timing of the
 * processes. As in the tests, the system properties {@code covey.dist} and {@code covey.work} locate jars and logs.
 */
@NullMarked
@Command(
        name = "scripts/soak",
        sortOptions = false,
        exitCodeOnExecutionException = 2,
        description = "Operates a cluster with small heaps and volumes under a mixed workload, and accounts for every"
                + " message. Needs Linux, PostgreSQL, openssl, and root or sudo to mount the volumes."
                + " Exit status 1: a check failed; 2: the test could not run.")
final class Soak implements Callable<Integer> {
    @Mixin
    SoakOptions options = new SoakOptions();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    boolean help;

    @CommandLine.Spec
    CommandLine.Model.CommandSpec command = CommandLine.Model.CommandSpec.create();

    public static void main(String[] arguments) {
        System.exit(execute(arguments));
    }

    /** Runs the command, and returns its exit status. */
    static int execute(String... arguments) {
        return new CommandLine(new Soak()).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        options.validate(command.commandLine());
        if (options.distribution != null) {
            System.setProperty("covey.dist", options.distribution.resolve("lib").toString());
        }
        String repeat = options.repeatCommand(command.commandLine().getParseResult());
        System.out.println(repeat + "\nlogs: " + NodeProcess.work());
        try (SoakCleanup cleanup = new SoakCleanup()) {
            SoakSite site = new SoakSite(options, cleanup);
            new SoakRun(site).run();
            return report(site, repeat);
        } catch (SmallVolume.Unavailable unavailable) {
            System.err.println("scripts/soak: " + unavailable.getMessage());
            return 2;
        }
    }

    /** Prints the ledger and its violations, and returns the exit status. */
    static int report(SoakSite site, String repeat) throws IOException {
        List<String> violations = site.ledger.violations();
        System.out.println("\n" + site.ledger.table() + "\n");
        if (violations.isEmpty()) {
            System.out.println("PASSED");
            return 0;
        }
        violations.forEach(System.out::println);
        System.out.println("FAILED. Logs and data: " + site.directory + "\nRepeat with: " + repeat);
        site.cluster.saveState(site.directory);
        return 1;
    }
}
