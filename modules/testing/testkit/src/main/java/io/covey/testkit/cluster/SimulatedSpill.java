package io.covey.testkit.cluster;

import io.covey.broker.Node;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.QueueRead;
import io.covey.bucket.command.MaintenanceCommand.LoadSpilled;
import io.covey.protocol.PayloadReader;
import io.covey.testkit.scenario.BugInjector;
import io.covey.testkit.scenario.SpillScenario;
import io.covey.testkit.time.EventQueue;
import io.covey.testkit.time.SimulatedProcess;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Models the I/O around the core's queues on disk: an owner spills above a threshold, and reads asynchronously, with
 * one load in flight per partition. The core plans and executes the reads, and the owner's node submits the loads.
 */
final class SimulatedSpill implements SpillModel {
    private static final long RETRY_MICROS = 100_000;
    private static final long REPEAT_MICROS_MAX = 20_000;

    /** The probability that a load is submitted a second time, as a previous owner may do. */
    private static final double REPEATED_LOADS = 0.03;

    private final EventQueue events;
    private final SimulatedGrid grid;
    private final SpillScenario settings;
    private final BugInjector bugInjector;
    private final SimulatedDisks disks;
    private final Map<GridMember, List<ChunkMaintenance>> maintenance = new HashMap<>();
    private final Set<Loader> loading = new HashSet<>();
    private long spilled;
    private long sharedChunks;
    private long copiedChunks;
    private long lostDisks;

    /** The reads of one partition by one incarnation of a node. */
    private record Loader(GridMember member, SimulatedProcess incarnation, Node node, int partition) {}

    SimulatedSpill(EventQueue events, SimulatedGrid grid, SpillScenario settings, BugInjector bugInjector, int hosts) {
        this.events = events;
        this.grid = grid;
        this.settings = settings;
        this.bugInjector = bugInjector;
        this.disks = new SimulatedDisks(events, grid, settings, hosts);
    }

    @Override
    public void start(GridMember member) {
        List<ChunkMaintenance> partitions = IntStream.range(0, grid.partitions())
                .mapToObj(partition -> new ChunkMaintenance(grid, disks, bugInjector, member, partition))
                .toList();
        maintenance.put(member, partitions);
        maintainLater(member, partitions);
    }

    private void maintainLater(GridMember member, List<ChunkMaintenance> partitions) {
        events.after(events.between(0, settings.copyMicrosMax()), member.process, () -> {
            for (int partition = 0; member.isJoined() && partition < partitions.size(); partition++) {
                copiedChunks += partitions.get(partition).runOnce();
                Bucket bucket = owned(member, partition);
                if (bucket != null) {
                    bucket.spilled().review(settings.budget());
                    poll(member, partition);
                }
            }
            maintainLater(member, partitions);
        });
    }

    private static @Nullable Bucket owned(GridMember member, int partition) {
        return member.table().owner(partition) == member.id() ? member.replicas.get(partition) : null;
    }

    @Override
    public @Nullable Spill decide(GridMember owner, Bucket bucket) {
        boolean due = bucket.spilled().spillableBytes() > settings.thresholdBytes();
        return due && !disks.isCongested(owner) ? settings.spill() : null;
    }

    /** Alternates between an exhausted budget and one that a few messages use up, as other replicas would cause. */
    @Override
    public @Nullable DeliveryBudget deliveryBudget(Bucket bucket) {
        long bytes = settings.deliveryBytes();
        long other = events.nowMicros() < SpillScenario.BUDGET_CONTENDED_MICROS
                ? events.nowMillis() / 100 % 4 * bytes / 3
                : 0;
        return bytes == 0
                ? null
                : new DeliveryBudget(bytes, other, bugInjector.stalledBytes(bucket.stalledDeliveryBytes()));
    }

    @Override
    public void applied(GridMember member, int partition, Bucket bucket) {
        List<Chunk> chunks = bucket.takeChunks();
        if (!chunks.isEmpty()) {
            disks.write(member, partition, chunks);
        }
        if (owned(member, partition) != null) {
            for (Chunk chunk : chunks) {
                boolean shared = chunk.range().run().isShared();
                sharedChunks += shared ? 1 : 0;
                spilled += shared ? 0 : chunk.range().to() - chunk.range().from();
            }
            poll(member, partition);
        }
    }

    private void poll(GridMember member, int partition) {
        Bucket bucket = owned(member, partition);
        if (bucket == null || !bucket.spilled().mayNeedReads()) {
            return;
        }
        Loader loader = new Loader(member, member.incarnation(), member.node(), partition);
        List<QueueRead> reads =
                loading.contains(loader) ? List.of() : bucket.spilled().plan(settings.budget());
        if (!reads.isEmpty()) {
            loading.add(loader);
            events.after(disks.latencyMicros(), loader.incarnation, () -> read(loader, reads));
        }
    }

    private void read(Loader loader, List<QueueRead> reads) {
        ChunkSource source = disks.source(loader.member, loader.partition);
        List<QueuePart> parts = reads.stream()
                .map(read -> read.execute(source, () -> new PayloadReader(Arrays::copyOfRange)))
                .filter(Objects::nonNull)
                .toList();
        Runnable finished = () -> {
            loading.remove(loader);
            poll(loader.member, loader.partition);
        };
        if (parts.isEmpty()) {
            events.after(RETRY_MICROS, loader.incarnation, finished);
            return;
        }
        loader.node.load(loader.partition, new LoadSpilled(bugInjector.loaded(parts)), finished);
        if (events.chance(REPEATED_LOADS)) {
            LoadSpilled again = new LoadSpilled(bugInjector.loadedAgain(parts));
            events.after(
                    events.between(0, REPEAT_MICROS_MAX),
                    loader.incarnation,
                    () -> loader.node.load(loader.partition, again, () -> {}));
        }
    }

    @Override
    public boolean loseDisk(GridMember member) {
        if (!maintenanceOf(member).stream().allMatch(ChunkMaintenance::areReplicasComplete)) {
            return false;
        }
        disks.erase(member.process.host());
        lostDisks++;
        return true;
    }

    @Override
    public List<Chunk> backUp(int partition, Bucket bucket) {
        return disks.collect(partition, bucket.spilled().referenced());
    }

    @Override
    public void restore(int partition, List<GridMember> holders, List<Chunk> chunks) {
        disks.erasePartition(partition);
        holders.forEach(holder -> chunks.forEach(disks.of(holder, partition)::store));
    }

    private List<ChunkMaintenance> maintenanceOf(GridMember member) {
        return Objects.requireNonNull(maintenance.get(member));
    }

    @Override
    public boolean isSettled() {
        return grid.alive().stream()
                .flatMap(member -> maintenanceOf(member).stream())
                .allMatch(ChunkMaintenance::isFinished);
    }

    @Override
    public SpillCounts counts() {
        return new SpillCounts(spilled, sharedChunks, disks.remoteReads(), copiedChunks, lostDisks);
    }
}
