package io.covey.testkit.cluster;

import io.covey.testkit.scenario.EventPair;
import io.covey.testkit.scenario.Scenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedNetwork;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Injects host and network faults. Never affects more hosts concurrently than a bucket has backups, except for a whole zone. */
public final class FaultInjector {
    private static final long STOP_MICROS_MAX = 30_000_000;
    private static final long POLL_MICROS = 20_000;
    private static final long UPGRADE_POLL_MICROS = 330_000;

    /** Two splits take up most of a run, so they are its first fault. */
    private static final long TWO_SPLITS_AT_MILLIS = 2_000;
    /** The maximum delay of a slow backup. It exceeds the owner's timeout, so some batches have an unknown outcome. */
    private static final long SLOW_MILLIS_MAX = 1_300;

    private final EventQueue events;
    private final SimulatedNetwork network;
    private final SimulatedHosts hosts;
    private final Scenario scenario;
    private final Consumer<String> note;
    private boolean over;

    /** Set until the first fault, if that is a degraded host. */
    private @Nullable DegradedHosts degraded;

    private boolean restores;
    private boolean cutsPower;
    private boolean cutsPowerNext;
    private boolean redistributes;
    private long lastHealthyMicros;
    private long quietFromMicros;
    private long cutUntilMicros;
    private boolean stopping;
    /**
     * Whether an owner was isolated since the last recovery. If so, the second phase of a two-phase fault is skipped.
     */
    private boolean ownerIsolated;

    public FaultInjector(
            EventQueue events,
            SimulatedNetwork network,
            SimulatedHosts hosts,
            Scenario scenario,
            Consumer<String> note) {
        this.events = events;
        this.network = network;
        this.hosts = hosts;
        this.scenario = scenario;
        this.note = note;
    }

    /** Starts injecting faults. Each fault is injected only after the cluster has recovered from the previous one. */
    public void start() {
        if (scenario.has(Scenario.Feature.SLOW_BACKUPS)) {
            slowBackups();
        }
        if (scenario.spill() != null) {
            damageDisks();
        }
        if (scenario.hasTwoSplits()) {
            quietAfter(TWO_SPLITS_AT_MILLIS + 1);
            events.after(TWO_SPLITS_AT_MILLIS * 1000, () -> splitTwice((int) events.between(0, hosts.count() - 1)));
        }
        poll();
    }

    private void poll() {
        events.after(events.between(1_000_000, 5_000_000), () -> {
            if (over) {
                return;
            }
            if (isQuiet() && hosts.allServe()) {
                next();
            }
            poll();
        });
    }

    /**
     * Makes the first fault a degraded host, and runs the exclusion during all later ones, unless another fault would hide
     * the progress or no host can be spared. Call it before the hosts start.
     */
    public void addDegradedHost() {
        if (!scenario.has(Scenario.Feature.SLOW_BACKUPS)
                && !scenario.hasTwoSplits()
                && scenario.hosts() > scenario.backupsRequired() + 1) {
            degraded = new DegradedHosts(events, network, hosts, note);
        }
    }

    /** Runs one pair of events instead of {@link #start}. Call it before the hosts start. */
    public void startPair(EventPair pair) {
        over = true;
        quietAfter(PairedEvents.MILLIS);
        new PairedEvents(events, network, hosts, note).start(pair);
    }

    /** Stops injecting faults. */
    public void end() {
        over = true;
    }

    /** Adds restores from a backup to the faults, unless a new cluster would take its time from a wrong clock. */
    public void addRestores() {
        restores = !scenario.has(Scenario.Feature.CLOCKS);
    }

    /**
     * Adds power cuts of all machines to the faults, unless a new cluster would take its time from a wrong clock.
     *
     * @param first whether the first fault is one. A run has so few faults that it may otherwise have none
     */
    public void addPowerCuts(boolean first) {
        cutsPowerNext = first;
        cutsPower = !scenario.has(Scenario.Feature.CLOCKS) && scenario.zones() == 0;
    }

    /** Like {@link #addRestores}, but half of the restores pass through another partition count. */
    public void addRedistributingRestores() {
        addRestores();
        redistributes = true;
    }

    /** Completes a rolling upgrade: restarts the hosts with an earlier release, and starts those that never ran. */
    public void finishUpgrade() {
        if (hosts.isUpgraded()) {
            return;
        }
        int old = hosts.grid().releases().nextToUpgrade();
        if (isQuiet() && hosts.allServe()) {
            int last = hosts.count() - 1;
            if (hosts.member(last) == null) {
                hosts.join(last);
            } else if (old >= 0) {
                stop(old);
            }
        }
        events.after(UPGRADE_POLL_MICROS, this::finishUpgrade);
    }

    /** Returns whether this or an earlier call has found the cluster healthy since the last fault. The loss of datagrams ends then, because each one can delay a delivery by seconds. */
    public boolean pollRecovered() {
        if (isQuiet() && hosts.isUpgraded() && hosts.allServe() && hosts.grid().hasDetectedAllDepartures()) {
            lastHealthyMicros = events.nowMicros();
            network.endLoss();
        }
        return isQuiet() && lastHealthyMicros > Math.max(quietFromMicros, hosts.lastEventMicros());
    }

    private boolean isQuiet() {
        return !stopping && events.nowMicros() >= quietFromMicros;
    }

    /** May isolate a host that has just changed a bucket as its new owner, or migrated it to the next owner. */
    public void ownerChanges(int host) {
        boolean due = scenario.has(Scenario.Feature.OWNERS_CUT_OFF) && !over && !ownerIsolated && !stopping;
        if (due && events.nowMicros() >= cutUntilMicros && hosts.canSpare(host) && events.chance(0.3)) {
            ownerIsolated = true;
            isolate(host, events.between(2500, 18_000));
        }
    }

    private void next() {
        ownerIsolated = false;
        int host = (int) events.between(0, hosts.count() - 1);
        if (degraded != null) {
            degrade(degraded, host);
            return;
        }
        if (hosts.member(host) == null) {
            hosts.join(host); // for the first time
            return;
        }
        if (cutsPower && (events.chance(0.25) || cutsPowerNext)) {
            cutsPowerNext = false;
            cutPower();
        } else if (restores && scenario.zones() == 0 && events.chance(0.3)) {
            restore();
        } else if (hosts.grid().isPlacedByZones() && events.chance(0.5)) {
            failZone(scenario.zoneOf(host));

        } else if (scenario.has(Scenario.Feature.SPLITS) && events.chance(0.3)) {
            split();
        } else if (scenario.has(Scenario.Feature.ROLLING_STOPS) && events.chance(0.3)) {
            stop(host);
        } else {
            injectFault(host);
            if (scenario.backups() > 1 && scenario.hosts() > 4 && events.chance(0.5)) {
                int other = (host + (int) events.between(1, hosts.count() - 1)) % hosts.count();
                events.after(events.between(0, 2_000_000), () -> {
                    if (hosts.member(other) != null && !ownerIsolated) {
                        injectFault(other);
                    }
                });
            }
        }
    }

    /** Degrades a host, or the one that has yet to join while it does so. */
    private void degrade(DegradedHosts faults, int host) {
        degraded = null;
        ownerIsolated = true; // no second fault until the cluster has recovered
        quietAfter(DegradedHosts.FAULT_MILLIS);
        int last = hosts.count() - 1;
        if (hosts.member(last) == null) {
            GridMember joining = hosts.boot(last, Map.of());
            hosts.grid().join(joining);
            faults.degrade(joining);
        } else {
            faults.degrade(Objects.requireNonNull(hosts.member(host)));
        }
    }

    /** Kills all hosts of a zone, or isolates the zone from the others. */
    private void failZone(int zone) {
        IntPredicate inZone = host -> scenario.zoneOf(host) == zone;
        hosts.grid().verifyAvailableWithout(inZone);
        long millis = events.between(2_000, 15_000);
        if (events.chance(0.4)) {
            note.accept(events.nowMillis() + " ms: zone " + zone + " is isolated for " + millis + " ms");
            network.split(IntStream.range(0, hosts.count())
                    .map(host -> inZone.test(host) ? 1 : 0)
                    .toArray());
            healAfter(millis);
            return;
        }
        note.accept(events.nowMillis() + " ms: zone " + zone + " is killed for " + millis + " ms");
        for (int host : IntStream.range(0, hosts.count()).filter(inZone).toArray()) {
            if (hosts.member(host) != null) {
                hosts.kill(host);
                events.after(millis * 1000 + events.between(0, 1_000_000), () -> hosts.join(host));
            }
        }
    }

    private void injectFault(int host) {
        if (scenario.has(Scenario.Feature.SLOW_BACKUPS) && events.chance(0.5)) {
            killWhileBackupsAreSlow(host);
            return;
        }
        switch ((int) events.between(0, 5)) {
            case 0, 1 -> kill(host);
            case 2 -> freeze(host, events.between(500, 4000));
            case 3 -> freeze(host, events.between(6000, 18_000));
            case 4 -> {
                freeze(host, events.between(11_000, 18_000));
                killOnceExpelled(host, (host + (int) events.between(1, hosts.count() - 1)) % hosts.count());
            }
            default -> isolate(host, events.between(1000, 16_000));
        }
    }

    /** Kills a host, which returns with its chunks or with an empty disk. */
    private void kill(int host) {
        if (scenario.spill() != null && events.chance(0.5)) {
            hosts.loseDisk(host);
        }
        hosts.kill(host);
        events.after(events.between(500_000, 4_000_000), () -> hosts.join(host));
    }

    /**
     * Kills an owner while its backups are slow. Batches that only the owner applied are lost, so no client may have
     * observed them.
     */
    private void killWhileBackupsAreSlow(int host) {
        long millis = events.between(50, SLOW_MILLIS_MAX);
        for (int other = 0; other < hosts.count(); other++) {
            if (other != host) {
                hosts.slowBackups(other, millis);
            }
        }
        quietAfter(millis);
        events.after(events.between(0, millis * 1000), () -> {
            if (hosts.member(host) != null && !ownerIsolated) {
                kill(host);
            }
        });
    }

    /** Damages the disks of running hosts at random times, independently of other faults. */
    private void damageDisks() {
        events.after(events.between(200_000, 6_000_000), () -> {
            if (!over) {
                hosts.loseDisk((int) events.between(0, hosts.count() - 1));
                damageDisks();
            }
        });
    }

    /** Slows down backups at random times, independently of other faults. */
    private void slowBackups() {
        events.after(events.between(500_000, 4_000_000), () -> {
            if (!over) {
                hosts.slowBackups((int) events.between(0, hosts.count() - 1), events.between(20, SLOW_MILLIS_MAX));
                slowBackups();
            }
        });
    }

    /**
     * Kills a second host right after it has expelled the frozen host and thereby lost its backups. Without backups it
     * must not acknowledge anything, so the frozen host still has all acknowledged data. The second host is spared once
     * it has new backups, because the frozen host lacks their data.
     */
    void killOnceExpelled(int frozen, int other) {
        events.after(POLL_MICROS, () -> {
            if (hosts.hasExpelled(other, frozen)) {
                long table = hosts.tableVersion(other);
                events.after(events.between(0, 400_000), () -> {
                    if (hosts.hasExpelled(other, frozen)
                            && hosts.tableVersion(other) == table
                            && !hosts.hasReplaced(other, frozen)
                            && !ownerIsolated) {
                        kill(other);
                    }
                });
            } else if (hosts.isFrozen(frozen)) {
                killOnceExpelled(frozen, other);
            }
        });
    }

    private void freeze(int host, long millis) {
        quietAfter(millis);
        hosts.freeze(host, millis);
    }

    private void isolate(int host, long millis) {
        note.accept(events.nowMillis() + " ms: host " + host + " is isolated for " + millis + " ms");
        network.isolate(host);
        healAfter(millis);
    }

    private void split() {
        int[] sides = new int[hosts.count()];
        int count = (int) events.between(2, Math.min(3, hosts.count()));
        for (int host = 0; host < sides.length; host++) {
            sides[host] = (int) events.between(0, count - 1);
        }
        if (events.chance(0.4)) {
            Arrays.setAll(sides, host -> host); // every host is isolated
        }
        long millis = events.between(1000, 20_000);
        note.accept(events.nowMillis() + " ms: network partition into " + Arrays.toString(sides) + " for " + millis
                + " ms");
        network.split(sides);
        healAfter(millis);
    }

    /** Isolates two hosts while the others continue. A third host is then isolated too, and later reaches those two. */
    private void splitTwice(int first) {
        long millis = 0;
        for (int sideOfThird : new int[] {0, 2, 1}) {
            int[] sides = new int[hosts.count()];
            sides[first] = 1;
            sides[(first + 2) % sides.length] = 1;
            sides[(first + 1) % sides.length] = sideOfThird;
            events.after(millis * 1000, () -> {
                note.accept(events.nowMillis() + " ms: network partition into " + Arrays.toString(sides));
                network.split(sides);
            });
            millis += events.between(7_000, 12_000);
        }
        healAfter(millis);
    }

    private void healAfter(long millis) {
        quietAfter(millis);
        cutUntilMicros = Math.max(cutUntilMicros, events.nowMicros() + millis * 1000);
        events.after(millis * 1000, () -> {
            if (events.nowMicros() >= cutUntilMicros) {
                network.heal();
            }
        });
    }

    private void quietAfter(long millis) {
        quietFromMicros = Math.max(quietFromMicros, events.nowMicros() + millis * 1000);
    }

    /** Stops a host gracefully, or kills it after a timeout. Then restarts it. */
    private void stop(int host) {
        stopping = true;
        boolean[] ended = new boolean[1];
        Runnable back = () -> {
            if (!ended[0]) {
                ended[0] = true;
                stopping = false;
                events.after(events.between(100_000, 2_000_000), () -> hosts.join(host));
            }
        };
        hosts.stop(host, back);
        events.after(STOP_MICROS_MAX, () -> {
            if (!ended[0]) {
                hosts.kill(host);
                back.run();
            }
        });
    }

    private void cutPower() {
        long millis = events.between(50, 800);
        note.accept(events.nowMillis() + " ms: all machines lose power in " + millis + " ms");
        ownerIsolated = true; // no second fault until the cluster has recovered
        quietAfter(millis + 1);
        hosts.grid().power().cut(hosts, millis * 1000);
    }

    private void restore() {
        int partitions = redistributes && events.chance(0.5)
                ? (int) events.between(1, 3L * scenario.partitions())
                : scenario.partitions();
        note.accept(events.nowMillis() + " ms: the cluster is restored from a backup"
                + (partitions == scenario.partitions() ? "" : ", redistributed through " + partitions + " partitions"));
        BackupRestore.run(hosts, partitions);
    }
}
