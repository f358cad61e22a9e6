package io.covey.testkit.client;

import io.covey.protocol.QoS;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.client.SimulatedNeighbour.Fault;
import io.covey.testkit.client.SimulatedPublisher.PublishPattern;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.scenario.SpillScenario;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Misbehaving subscribers beside the clients of a run, whose own checks cover their progress. After the faults, probes
 * check that a new consumer gets its window, and that a group delivers past a hung member and skipped messages.
 */
public final class BadNeighbours {
    private static final String GROUP = "$share/HASH_TOPIC/n/+";
    private static final int KEYS = 8;
    private static final int WINDOW = 4;
    private static final long POLL_MICROS = 100_000;

    /** After this time, a consumer that acknowledges nothing counts as stalled in every bucket. */
    private static final long STALLED_MICROS = 6_000_000;

    /** The hung member and the skipped messages each take one stall timeout. */
    private static final long GROUP_MICROS_MAX = 1_000L * (2 * Scenario.STALL_TIMEOUT_MILLIS + 10_000);

    private final SimulatedClient.Environment world;
    private final EventQueue events;
    private final List<SimulatedNeighbour> all = new ArrayList<>();
    private final List<SimulatedNeighbour> members = new ArrayList<>();
    private final SimulatedNeighbour skipper;
    private final SimulatedPublisher jobs;
    private final SimulatedPublisher windows;
    private final List<String> published = new ArrayList<>();
    private int pendingProbes;

    /** Creates the clients, and schedules their connections. */
    public BadNeighbours(SimulatedClient.Environment world) {
        this.world = world;
        this.events = world.events();
        for (Fault fault : Fault.values()) {
            for (int i = 0; i < (fault == Fault.NEVER_ACKNOWLEDGES ? Scenario.PARTITIONS : 1); i++) {
                add("bad-" + all.size(), fault, "a/+");
            }
        }
        skipper = add("bad-member0", Fault.SKIPS_ONE, GROUP);
        members.add(skipper);
        jobs = publisher(
                "bad-jobs", IntStream.range(0, KEYS).mapToObj(i -> "n/" + i).toArray(String[]::new));
        windows = publisher("bad-windows", "p/1");
    }

    /** Returns whether a run has bad neighbours. A full queue of theirs would reject the publishers. */
    public static boolean arePartOf(long seed, Tampering tampering, Scenario scenario) {
        return !scenario.has(Scenario.Feature.SMALL_QUEUES)
                && (tampering == Tampering.NONE ? Math.floorMod(seed, 10) == 4 : tampering.concernsNeighbours());
    }

    private SimulatedNeighbour add(String id, Fault fault, String filter) {
        SimulatedNeighbour client = new SimulatedNeighbour(world, id, fault, filter);
        all.add(client);
        events.after(events.between(0, 500_000), client::connect);
        return client;
    }

    private SimulatedPublisher publisher(String id, String... topics) {
        SimulatedPublisher client =
                new SimulatedPublisher(world, id, new PublishPattern(QoS.AT_LEAST_ONCE, topics, 1, false, 0, 1));
        events.after(events.between(0, 500_000), client::connect);
        return client;
    }

    /** Starts the probes. Call it when the cluster has recovered. */
    public void probe() {
        pendingProbes = 2;
        when(
                () -> jobs.isConnected()
                        && windows.isConnected()
                        && all.stream().allMatch(SimulatedClient::isIdle),
                () -> {
                    probeGroup();
                    events.after(
                            Math.max(STALLED_MICROS, SpillScenario.BUDGET_CONTENDED_MICROS - events.nowMicros()),
                            () -> probeWindow(0));
                });
    }

    private void probeGroup() {
        skipper.skip(KEYS / 2);
        publishJobs();
        when(jobs::isIdle, () -> {
            members.add(add("bad-member1", Fault.NEVER_ACKNOWLEDGES, GROUP));
            members.add(add("bad-member2", Fault.NONE, GROUP));
            when(() -> members.stream().allMatch(SimulatedClient::isIdle), () -> {
                publishJobs();
                long deadline = events.nowMicros() + GROUP_MICROS_MAX;
                when(() -> checkJobs(deadline), () -> pendingProbes--);
            });
        });
    }

    private void publishJobs() {
        for (int i = 0; i < 3 * KEYS; i++) {
            published.add(jobs.publish(QoS.AT_LEAST_ONCE).payload());
        }
    }

    private boolean checkJobs(long deadlineMicros) {
        published.removeIf(job -> members.stream().anyMatch(member -> member.received.contains(job)));
        if (!published.isEmpty() && events.nowMicros() > deadlineMicros) {
            throw new InvariantViolated("[bounded waits] " + GROUP + " has not delivered " + published);
        }
        return published.isEmpty();
    }

    /** The probes run in turn, so that each has only stalled consumers beside it. */
    private void probeWindow(int number) {
        if (number == Scenario.PARTITIONS) {
            pendingProbes--;
            return;
        }
        SimulatedNeighbour probe = add("bad-window" + number, Fault.NEVER_ACKNOWLEDGES, "p/1");
        when(probe::isIdle, () -> {
            IntStream.range(0, WINDOW).forEach(i -> windows.publish(QoS.AT_LEAST_ONCE));
            events.after(STALLED_MICROS, () -> {
                if (probe.received.size() < WINDOW) {
                    throw new InvariantViolated(
                            "[bounded waits] " + probe.id + " has a window of " + probe.received.size());
                }
                probeWindow(number + 1);
            });
        });
    }

    private void when(BooleanSupplier condition, Runnable action) {
        events.after(POLL_MICROS, () -> {
            if (condition.getAsBoolean()) {
                action.run();
            } else {
                when(condition, action);
            }
        });
    }

    /** Returns whether the probes have passed, or have not started. */
    public boolean isSettled() {
        return pendingProbes == 0;
    }
}
