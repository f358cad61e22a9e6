package io.covey.it;

import io.covey.bucket.model.FormatVersion;
import io.covey.it.soak.SoakGroup;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes a cluster of one build under load into one of another build, and back, with the clients and the judgement of the tests. */
@Command(
        name = "scripts/upgrade-test",
        customSynopsis = {
            "scripts/upgrade-test FROM [TO] [--at-once] [--no-rollback] [--no-fleet]  [--seed SEED] [--set key=value]...",
            "       scripts/upgrade-test --compose FROM    (the cluster of docker-compose.yml; needs Docker)"
        },
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description =
                "Upgrades a cluster of three nodes under load from one build to another with the format version held,"
                        + " rolls it back, upgrades it without the hold, and prints what"
                        + " became of the messages. FROM and TO are commits, tags, or directories of built distributions; without TO it is"
                        + " this checkout. FROM may be 'previous', for the previous release."
                        + " Exit status 1: a promise was broken, or the cluster did not recover.")
final class Upgrade implements Callable<Integer> {
    private static final int NODES = 3;
    private static final String TENANT = "acme";

    @Option(
            names = "--at-once",
            description =
                    "all nodes stop before the first of the other build starts, as where Hazelcast's minor version changes")
    private boolean atOnce;

    @Option(names = "--no-rollback", description = "only the last upgrade, for a build whose format TO does not write")
    private boolean noRollback;

    @Option(
            names = "--no-fleet",
            description = "omit the offline fleet, whose tenant and declared groups need Covey 0.3")
    private boolean noFleet;

    @Option(names = "--seed", paramLabel = "SEED", description = "of an earlier run: which clients move when")
    private long seed = System.nanoTime() % 1_000_000;

    @Option(names = "--set", paramLabel = "key=value", description = "a configuration key for all nodes")
    private List<String> assignments = new ArrayList<>();

    @Option(
            names = "--set-to",
            paramLabel = "key=value",
            description = "a configuration key for the nodes of TO only, which overrides --set")
    private List<String> laterAssignments = new ArrayList<>();

    @Option(names = "--from", required = true, hidden = true)
    private String former = "";

    @Option(names = "--to", hidden = true)
    private @Nullable String latter;

    private final String distribution = System.getProperty("covey.dist");
    private final String work = System.getProperty("covey.work");

    private final List<UpgradeFleet> fleets = new ArrayList<>();

    private int rounds;
    private @Nullable UpgradeGroups groups;
    private Build current = Build.FROM;

    /** The value of {@code cluster.format-version} for the nodes of {@link Build#TO}. */
    private String hold = "auto";

    /** Ends the process with the status that {@link #call} returns. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new Upgrade()).execute(args));
    }

    /** The two builds. The order is that of the way up. */
    private enum Build {
        FROM,
        TO
    }

    /** All nodes that start from now on are of this build, and have their logs in a directory of its own. */
    private void use(Build build) {
        current = build;
        String to = latter == null ? distribution : latter;
        System.setProperty("covey.dist", build == Build.FROM ? former : to);
        System.setProperty("covey.work", Path.of(work, build.toString()).toString());
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        use(Build.TO);
        // Otherwise the class archive would be made during the first outage, and count as downtime.
        SharedClasses.options(Files.createDirectories(Path.of(work, Build.TO.toString())));
        use(Build.FROM);
        System.out.println("seed " + seed + ", " + NODES + " nodes, files in " + work);
        List<Integer> tenantPorts =
                Arrays.stream(LoopbackPorts.free(NODES)).boxed().toList();
        boolean kept = false;
        try (ClusterProcesses cluster = ClusterProcesses.start(NODES, node -> assignments(tenantPorts.get(node)));
                NumberedTraffic traffic = new NumberedTraffic();
                UpgradeGroups shared = new UpgradeGroups(cluster)) {
            // Told to end before it is through, it leaves no processes behind.
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            Round.Site site = new Round.Site(cluster, traffic, new Random(seed));
            Belongings belongings = new Belongings(cluster);
            groups = shared;
            shared.start();
            startFleets(cluster, tenantPorts);
            traffic.begin(cluster);
            Round.printHead();
            FormatChecks formats = new FormatChecks(cluster);
            int before = formats.version();
            if (!noRollback) {
                hold = Integer.toString(before);
                become(site, belongings, Build.TO);
                formats.awaitVersion(before);
                Path backup = formats.backUp();
                become(site, belongings, Build.FROM);
                FormatChecks.restore(backup);
                hold = "auto";
            }
            become(site, belongings, Build.TO);
            if (latter == null && before < FormatVersion.NEWEST) {
                formats.awaitVersion(FormatVersion.NEWEST);
                advanceFleets(); // The next restart must find messages of the new format version.

                happens(site, belongings, "late rollback", List.of(0), () -> rollBackTooLate(cluster, formats, before));
            }
            NumberedTraffic.Tally tally = traffic.finish();
            System.out.println(shared.finish());
            for (UpgradeFleet fleet : fleets) {
                System.out.println(fleet.finish());
            }
            System.out.println("in the end: " + tally);
            kept = tally.isKept();
        } catch (Broken broken) {
            System.out.println(broken.getMessage());
        } catch (AssertionError | IllegalStateException | UncheckedIOException notRecovered) {
            System.out.println("after round " + rounds + ": " + notRecovered);
        }
        System.out.println(kept ? "all promises kept" : "BROKEN; logs and data of the nodes: " + work);
        return kept ? 0 : 1;
    }

    private void startFleets(ClusterProcesses cluster, List<Integer> tenantPorts) throws IOException {
        if (noFleet) {
            return;
        }
        fleets.add(new UpgradeFleet("", cluster.portsFrom(0)));
        fleets.add(new UpgradeFleet(TENANT, tenantPorts));
        for (UpgradeFleet fleet : fleets) {
            fleet.start(cluster.node(0));
        }
    }

    private void advanceFleets() throws IOException {
        for (UpgradeFleet fleet : fleets) {
            fleet.afterRound();
        }
    }

    private List<String> assignments(int tenantPort) {
        List<String> all = new ArrayList<>(SoakGroup.SETTINGS);
        if (!noFleet) {
            all.addAll(List.of(
                    "listeners.fleet.host=127.0.0.1",
                    "listeners.fleet.port=" + tenantPort,
                    "listeners.fleet.tenant=" + TENANT));
        }
        all.addAll(assignments);
        if (current == Build.TO) {
            all.add(0, SoakGroup.SPREAD_EARLY);
            all.addAll(laterAssignments);
            all.add("cluster.format-version=" + hold);
        }
        return all;
    }

    private void become(Round.Site site, Belongings belongings, Build build) throws IOException, InterruptedException {
        if (atOnce) {
            becomeAtOnce(site, belongings, build);
        } else {
            becomeNodeByNode(site, belongings, build);
        }
    }

    private void rollBackTooLate(ClusterProcesses cluster, FormatChecks formats, int before)
            throws IOException, InterruptedException {
        stop(cluster.node(0));
        use(Build.FROM);
        formats.assertRejected("newer release");
        formats.assertRejectedWithEmptyDisk("the cluster rejected this node");
        use(Build.TO);
        hold = Integer.toString(before);
        formats.assertRejected("the data already has format version");
        hold = "auto";
        cluster.restart(0);
    }

    /** The last node first, as Kubernetes does it. One that waits for its turn is killed in between, and comes back as it was. */
    private void becomeNodeByNode(Round.Site site, Belongings belongings, Build build)
            throws IOException, InterruptedException {
        for (int node = NODES - 1; node >= 0; node--) {
            int replaced = node;
            happens(site, belongings, "becomes " + build, List.of(node), () -> {
                stop(site.cluster().node(replaced));
                use(build);
                site.cluster().restart(replaced);
            });
            if (node == 1) {
                happens(site, belongings, "killed", List.of(0), () -> {
                    site.cluster().node(0).kill();
                    use(build == Build.TO ? Build.FROM : Build.TO);
                    site.cluster().restart(0);
                });
            }
        }
    }

    private void becomeAtOnce(Round.Site site, Belongings belongings, Build build)
            throws IOException, InterruptedException {
        List<Integer> all = List.of(0, 1, 2);
        happens(site, belongings, "all become " + build, all, () -> {
            site.cluster().terminateAll();
            use(build);
            site.cluster().restartAll(new int[] {0, 1, 2}, 0);
        });
    }

    private static void stop(NodeProcess node) throws InterruptedException {
        int status = node.terminate();
        if (status != 0) {
            throw new IllegalStateException("a node that was told to stop ended with status " + status);
        }
    }

    private void happens(Round.Site site, Belongings belongings, String what, List<Integer> hit, Round.Event event)
            throws IOException, InterruptedException {
        Round round = Round.of(site, hit, event);
        round.print(++rounds, what, hit);
        if (!round.tally().isKept()) {
            throw new Broken("a promise was broken in round " + rounds);
        }
        belongings.fetchAndLeave();
        advanceFleets();
        if (groups != null) {
            groups.afterRound();
        }
    }

    private static final class Broken extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Broken(String message) {
            super(message);
        }
    }
}
