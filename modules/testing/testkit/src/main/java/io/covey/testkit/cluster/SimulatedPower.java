package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.model.BucketVersion;
import io.covey.testkit.scenario.Tampering;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The syncs of {@code storage.durability: fsync}, and a power cut of all machines, which loses what was not synced. The
 * cut of fewer machines needs no model of its own, because a killed host already returns without its buckets.
 */
public final class SimulatedPower {
    private static final long SYNC_MICROS_MAX = 8_000;
    private static final double FAILING_SYNCS = 0.005;

    /** The longest time before a cut in which a change can stay unsynced: the slow syncs, and the way to the bucket. */
    private static final long UNSYNCED_MICROS_MAX = 1_000_000;

    private final EventQueue events;
    private final SimulatedGrid grid;

    /** Has its own numbers, so that seeds without syncs keep their faults. */
    private RandomGenerator random = new SplittableRandom(0);

    private boolean syncs;
    private boolean skipsSyncs;
    private long syncMicrosMax = SYNC_MICROS_MAX;

    /** Per partition, while a cut is imminent: the states that it may leave on disk. The first one is synced. */
    private final List<NavigableMap<BucketVersion, byte[]>> survivors = new ArrayList<>();

    private final List<Long> cutsMicros = new ArrayList<>();

    SimulatedPower(EventQueue events, SimulatedGrid grid) {
        this.events = events;
        this.grid = grid;
    }

    /** Makes results wait for syncs, in three of four seeds. Returns whether they do. */
    public boolean syncIfChosen(long seed, Tampering tampering) {
        random = new SplittableRandom(~seed);
        skipsSyncs = tampering == Tampering.SYNC_SKIPPED;
        syncs = skipsSyncs || (tampering == Tampering.NONE && random.nextInt(4) > 0);
        return syncs;
    }

    boolean mustSync(SyncNeed need) {
        return syncs && !skipsSyncs && need != SyncNeed.NONE;
    }

    /** Syncs a partition up to a version, and reports the outcome to the sender. */
    void sync(int partition, BucketVersion version, SimulatedProcess sender, Consumer<Boolean> done) {
        events.after(random.nextLong(100, syncMicrosMax), sender, () -> {
            boolean succeeded = random.nextDouble() >= FAILING_SYNCS;
            if (succeeded && isCutImminent() && survivors.get(partition).containsKey(version)) {
                survivors.get(partition).headMap(version).clear();
            }
            done.accept(succeeded);
        });
    }

    /** Records the state of an owner's bucket after a batch. */
    void applied(int partition, Bucket bucket) {
        if (isCutImminent()) {
            survivors.get(partition).put(bucket.version(), grid.snapshot(bucket));
        }
    }

    boolean mayHaveLostChangeAt(long micros) {
        return cutsMicros.stream().anyMatch(cut -> micros <= cut && cut - micros <= UNSYNCED_MICROS_MAX);
    }

    boolean isCutImminent() {
        return !survivors.isEmpty();
    }

    /** Slows down the disks of a cluster whose replicas are in sync, and then cuts the power and restores it. */
    void cut(SimulatedHosts hosts, long afterMicros) {
        PartitionTable table = grid.alive().get(0).table();
        for (int p = 0; p < grid.partitions(); p++) {
            survivors.add(new TreeMap<>());
            applied(
                    p,
                    Objects.requireNonNull(grid.known(table.owner(p)).replicas.get(p)));
        }
        syncMicrosMax = afterMicros;
        events.after(afterMicros, () -> {
            List<Bucket> recovered = new ArrayList<>();
            for (int p = 0; p < grid.partitions(); p++) {
                List<byte[]> states = List.copyOf(survivors.get(p).values());
                recovered.add(grid.restore(states.get(random.nextBoolean() ? 0 : random.nextInt(states.size()))));
                grid.lineage().restart(p, recovered.get(p).version());
            }
            survivors.clear();
            cutsMicros.add(events.nowMicros());
            syncMicrosMax = SYNC_MICROS_MAX;
            BackupRestore.restartAll(hosts, recovered);
        });
    }
}
