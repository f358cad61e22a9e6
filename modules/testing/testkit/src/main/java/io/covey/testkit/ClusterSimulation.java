package io.covey.testkit;

import io.covey.bucket.model.FormatVersion;
import io.covey.testkit.check.History;
import io.covey.testkit.check.Missing;
import io.covey.testkit.client.BadNeighbours;
import io.covey.testkit.client.ClientPopulation;
import io.covey.testkit.client.SimulatedBroadcasts;
import io.covey.testkit.client.SimulatedClient;
import io.covey.testkit.client.SimulatedEventReader;
import io.covey.testkit.client.SimulatedFeature;
import io.covey.testkit.client.SimulatedFleet;
import io.covey.testkit.client.SimulatedLastSeen;
import io.covey.testkit.client.SimulatedReceipts;
import io.covey.testkit.client.SimulatedTenants;
import io.covey.testkit.cluster.FaultInjector;
import io.covey.testkit.cluster.SimulatedGrid;
import io.covey.testkit.cluster.SimulatedHosts;
import io.covey.testkit.cluster.SimulatedReleases;
import io.covey.testkit.cluster.SimulatedSpace;
import io.covey.testkit.cluster.SpillCounts;
import io.covey.testkit.jobs.SimulatedBacklog;
import io.covey.testkit.jobs.SimulatedJobs;
import io.covey.testkit.jobs.SimulatedRewinds;
import io.covey.testkit.scenario.ClusterShape;
import io.covey.testkit.scenario.EventPair;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.SimulationAddOn;
import io.covey.testkit.scenario.SpillScenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.scenario.WorkerScenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.QuiescenceWait;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulation of a whole cluster, on one thread and in virtual time. The nodes run the real core;
 * Hazelcast, the network and the clients are models. One seed determines the scenario and the faults. The invariants of
 * docs/internals/invariants.md are checked after each step and at the end.
 */
public final class ClusterSimulation {
    private static final long ACTIVE_MICROS = 45_000_000;
    private static final int DEGRADED_EVERY = 3;
    private static final int ACL_CHANGES_EVERY = 2;

    /**
     * The result of a run.
     *
     * @param scenario the features and limits of the run
     * @param acknowledged the number of acknowledged publishes
     * @param deliveries the number of messages that subscribers received
     * @param logged how many times a session got a message through a broadcast log
     * @param faults the log of injected faults and host events
     * @param formats the format versions at which buckets changed, oldest first
     * @param spill what happened to queues on disk
     * @param events the number of executed events
     * @param digest a digest of all packets between clients and nodes, with their times
     */
    public record Report(
            long seed,
            String scenario,
            int acknowledged,
            long deliveries,
            long logged,
            List<String> faults,
            List<Integer> formats,
            SpillCounts spill,
            long events,
            long digest) {}

    private final ClusterShape shape;
    private final long seed;
    private final Tampering tampering;
    private final @Nullable EventPair pair;
    private final EventQueue events;
    private final Scenario scenario;
    private final WorkerScenario workers;
    private final SimulatedHosts hosts;
    private final FaultInjector disturbances;
    private final History history;
    private final ClientPopulation population;
    private final List<String> faults = new ArrayList<>();
    private SimulationAddOn addOn = SimulationAddOn.NONE;
    private Consumer<String> trace = line -> {};
    private boolean chunksSettled;
    private @Nullable BadNeighbours neighbours;

    /** The workload of a feature that needs the newest format version, if the seed has chosen one. */
    private @Nullable SimulatedFeature feature;

    /** @param tampering the bug to inject into this run, or NONE */
    public ClusterSimulation(long seed, Tampering tampering) {
        this(ClusterShape.SMALL, seed, tampering);
    }

    ClusterSimulation(ClusterShape shape, long seed, Tampering tampering) {
        this(shape, seed, tampering, null);
    }

    /** Creates a run whose only faults are a pair of events. */
    public ClusterSimulation(long seed, EventPair pair) {
        this(ClusterShape.SMALL, seed, Tampering.NONE, pair);
    }

    private ClusterSimulation(ClusterShape shape, long seed, Tampering tampering, @Nullable EventPair pair) {
        this.pair = pair;
        SpillScenario spill = tampering == Tampering.NONE || tampering.concernsDisks() ? SpillScenario.of(seed) : null;
        this.shape = shape;
        this.seed = seed;
        this.tampering = tampering;
        events = new EventQueue(new SplittableRandom(seed));
        Scenario drawn = shape.resize(Scenario.draw(events, spill), seed);
        if (pair != null) {
            drawn = drawn.forPair(pair.operation());
        } else if (tampering == Tampering.NONE
                && SimulatedReleases.initialFormat(seed, tampering) == FormatVersion.NEWEST) {
            drawn = drawn.withDefaultReplicas(seed);
        }
        scenario = tampering == Tampering.NONE ? drawn.withSmallAudiences(seed) : drawn;
        workers = tampering == Tampering.NONE ? WorkerScenario.of(seed) : WorkerScenario.NONE;
        SimulatedNetwork network = new SimulatedNetwork(events, scenario.hosts(), 0.02, 0.02);
        history = new History(events, scenario);
        hosts = new SimulatedHosts(events, network, scenario, tampering, history, this::note);
        disturbances = new FaultInjector(events, network, hosts, scenario, this::note);
        hosts.whenOwnerChanges(disturbances::ownerChanges);
        population = new ClientPopulation(events, scenario, new SimulatedClient.Environment(events, history, hosts));
    }

    /** Adds a component to all nodes. Call it before {@link #run}. */
    public ClusterSimulation with(SimulationAddOn other) {
        addOn = other;
        hosts.use(other);
        other.begin(new World());
        return this;
    }

    private final class World implements SimulationAddOn.World {
        @Override
        public RandomGenerator random() {
            return events.random();
        }

        @Override
        public long nowMicros() {
            return events.nowMicros();
        }

        @Override
        public void after(long delayMicros, Runnable action) {
            events.after(delayMicros, action);
        }

        @Override
        public boolean isCalm() {
            return events.nowMicros() >= ACTIVE_MICROS;
        }

        @Override
        public long restoredMicros() {
            return history.restoredMicros();
        }

        @Override
        public List<SimulationAddOn.Sent> sent() {
            return history.describe();
        }
    }

    /** Sends a trace of all packets and host events to this consumer. */
    public void trace(Consumer<String> lines) {
        trace = lines;
        hosts.trace(lines);
    }

    /**
     * Runs the simulation to its end.
     *
     * @throws AssertionError if an invariant is violated; the message names the seed and the preceding faults
     */
    public Report run() {
        try {
            start();
            runUntil(ACTIVE_MICROS);
            population.stopActivity();
            disturbances.end();
            if (scenario.has(Scenario.Feature.SMALL_QUEUES)) {
                history.acl().allowAll(); // withheld messages may fill a queue, and block its publishers
            }
            if (feature != null) {
                feature.stopActivity();
                disturbances.finishUpgrade(); // the feature is unavailable until then
            }
            if (!population.sharedGroups().isEmpty()) {
                disturbances.finishUpgrade(); // groups may stall at an earlier format version
                settle();
                trace.accept(events.nowMillis() + " ms: the groups are probed");
                population.probeGroups();
            }
            settle();
            if (history.acl().allowAll()) {
                trace.accept(events.nowMillis() + " ms: the ACL allows all topics");
                settle();
            }
            if (neighbours != null) {
                trace.accept(events.nowMillis() + " ms: the bad neighbours are probed");
                neighbours.probe();
                settle();
            }
            completeUpgrade();
            hosts.grid().verifyReplicas();
            addOn.verify();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + " (" + tampering + ", " + scenario + ") at " + events.nowMillis() + " ms: "
                            + e.getMessage() + describeState() + "\nfaults:\n  " + String.join("\n  ", faults)
                            + (addOn == SimulationAddOn.NONE && pair == null ? replayCommand() : ""),
                    e);
        }
        return new Report(
                seed,
                scenario.toString(),
                history.acknowledgedCount(),
                history.deliveries(),
                hosts.grid().loggedMessages(),
                List.copyOf(faults),
                hosts.grid().releases().appliedFormats(),
                hosts.spill().counts(),
                events.executed(),
                hosts.packetDigest());
    }

    private void start() {
        if (pair == null) {
            hosts.grid().releases().mix(seed, tampering, this::note);
        }
        feature = addOn == SimulationAddOn.NONE ? chooseFeature() : null;
        if (feature != null) {
            hosts.use(feature);
            feature.start();
        }
        if (pair != null) {
            disturbances.startPair(pair);
        } else if (tampering == Tampering.NONE
                && seed % DEGRADED_EVERY == 0
                && !hosts.grid().releases().isMixed()) {
            disturbances.addDegradedHost();
        }
        hosts.form(scenario.hosts() - (scenario.has(Scenario.Feature.GROWTH) ? 1 : 0));
        if (tampering == Tampering.NONE && addOn == SimulationAddOn.NONE && scenario.rejectsPublishes()) {
            population.overfillQueues();
        }
        if (tampering == Tampering.NONE ? SimulatedEventReader.isPartOf(seed) : tampering.concernsEvents()) {
            population.readEvents();
        }
        population.addWorkers(workers);
        if (tampering == Tampering.NONE && addOn == SimulationAddOn.NONE && seed % ACL_CHANGES_EVERY == 0) {
            population.changeAcl(seed);
        }
        if (workers.has(WorkerScenario.Disruption.RESTORES)) {
            disturbances.addRestores();
        } else if (feature instanceof SimulatedBroadcasts
                && !scenario.rejectsPublishes()
                && SimulatedBroadcasts.hasRestores(seed)) {
            disturbances.addRedistributingRestores();
        }
        if (hosts.grid().power().syncIfChosen(seed, tampering)) {
            disturbances.addPowerCuts(tampering == Tampering.NONE && addOn == SimulationAddOn.NONE && seed % 2 == 1);
        }
        population.start();
        // A queue above its fair share misses client events (ADR 0049), for which their checker has no allowance.
        if (tampering == Tampering.NONE
                && addOn == SimulationAddOn.NONE
                && scenario.rejectsPublishes()
                && !SimulatedEventReader.isPartOf(seed)) {
            new SimulatedSpace(events, hosts.grid(), scenario, ACTIVE_MICROS - 1).start();
        }
        if (tampering.hasSlowConsumersIn(scenario)) {
            population.stallTransientSubscribers();
        }
        if (addOn == SimulationAddOn.NONE && BadNeighbours.arePartOf(seed, tampering, scenario)) {
            neighbours = new BadNeighbours(new SimulatedClient.Environment(events, history, hosts));
        }
        if (pair == null) {
            disturbances.start();
        }
    }

    /** Upgrades a cluster that has settled with mixed releases, and waits until it writes the newest format. */
    private void completeUpgrade() {
        SimulatedReleases releases = hosts.grid().releases();
        BooleanSupplier upgraded =
                () -> hosts.isUpgraded() && releases.appliedFormats().contains(FormatVersion.NEWEST);
        if (releases.isMixed() && !upgraded.getAsBoolean()) {
            hosts.grid().verifyReplicas();
            disturbances.finishUpgrade();
            settle(upgraded);
        }
    }

    private @Nullable SimulatedFeature chooseFeature() {
        SimulatedClient.Environment world = new SimulatedClient.Environment(events, history, hosts);
        if (SimulatedBacklog.isPartOf(seed, scenario, tampering)) {
            return new SimulatedBacklog(world, tampering);
        }
        if (SimulatedJobs.arePartOf(seed, tampering)) {
            return new SimulatedJobs(world, tampering);
        }
        if (SimulatedRewinds.arePartOf(seed, tampering)) {
            return new SimulatedRewinds(world, tampering);
        }
        if (SimulatedTenants.arePartOf(seed, tampering, scenario, workers)) {
            return new SimulatedTenants(world, tampering);
        }
        if (SimulatedReceipts.arePartOf(seed, tampering, scenario, workers)) {
            return new SimulatedReceipts(world, scenario, tampering);
        }
        if (SimulatedLastSeen.isPartOf(seed, tampering)) {
            return new SimulatedLastSeen(world);
        }
        if (SimulatedBroadcasts.arePartOf(seed, tampering, scenario)) {
            return new SimulatedBroadcasts(world, scenario, tampering, seed);
        }
        return SimulatedFleet.isPartOf(seed, tampering, scenario) ? new SimulatedFleet(world, tampering) : null;
    }

    private String describeState() {
        return (workers.groups().isEmpty() ? "" : "\n" + workers)
                + (hosts.allServe() ? "\nbuckets:" + hosts.grid().describeQueues() : "");
    }

    private String replayCommand() {
        return "\nreplay: scripts/sim " + shape.option + seed + (tampering == Tampering.NONE ? "" : " 1 " + tampering);
    }

    private void note(String line) {
        faults.add(line);
        trace.accept(line);
    }

    private void runUntil(long micros) {
        while (events.step(micros)) {}
    }

    /** Waits until all acknowledged messages have arrived, except those that a full queue has dropped. */
    private void settle() {
        settle(() -> true);
    }

    private void settle(BooleanSupplier condition) {
        if (QuiescenceWait.await(events, () -> checkGroups() && condition.getAsBoolean() && isSettled())) {
            history.verify(hosts.grid()::mayHaveDropped);
            return;
        }
        List<Missing> missing = history.missing();
        throw new History.InvariantViolated(
                "not settled after " + QuiescenceWait.TIMEOUT_MICROS / 1_000_000 + " s: missing "
                        + missing.size() + " " + missing.subList(0, Math.min(5, missing.size())) + "; clients "
                        + population.unsettled() + "; in sync and serving: " + hosts.allServe()
                        + "; upgraded: " + hosts.isUpgraded() + "; chunks copied and collected: "
                        + hosts.spill().isSettled() + " " + unsettledAddOns());
    }

    /** Checks the progress of all groups, and returns false if they are still waiting for the cluster to recover. */
    private boolean checkGroups() {
        if (population.sharedGroups().isEmpty()) {
            return true;
        }
        boolean recovered = disturbances.pollRecovered();
        population.sharedGroups().forEach(group -> group.checkProgress(recovered, hosts.grid()::mayHaveDropped));
        return recovered;
    }

    private String unsettledAddOns() {
        return addOn.unsettled() + (feature == null ? "" : feature.unsettled());
    }

    private boolean isSettled() {
        if (!population.isSettled() || !hosts.allServe() || (neighbours != null && !neighbours.isSettled())) {
            return false;
        }
        if (!unsettledAddOns().isEmpty()) {
            return false;
        }
        List<Missing> missing = history.missing();
        SimulatedGrid grid = hosts.grid();
        boolean delivered = missing.isEmpty() || grid.areQueuesEmpty() && grid.mayHaveDropped(missing);
        // Once is enough: the readers of retained messages keep causing client events, which may spill new chunks.
        chunksSettled |= delivered && hosts.spill().isSettled();
        return delivered && chunksSettled;
    }
}
