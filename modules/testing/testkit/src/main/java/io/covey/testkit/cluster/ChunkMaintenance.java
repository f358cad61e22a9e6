package io.covey.testkit.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.ChunkSource;
import io.covey.testkit.check.History.InvariantViolated;
import io.covey.testkit.scenario.BugInjector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One member's background work on the chunks of one partition. A replica copies the chunks that it lacks, and deletes
 * its garbage. A previous holder keeps its chunks until the current replicas are complete.
 */
final class ChunkMaintenance {
    private static final int COPIED_RANGES_MAX = 8;
    private static final long COPIED_BYTES_MAX = 4 << 10;

    private final SimulatedGrid grid;
    private final SimulatedDisks disks;
    private final BugInjector bugInjector;
    private final GridMember member;
    private final int partition;
    private final SimulatedDisk disk;
    private @Nullable Garbage condemned;

    /** Positions that a replica did not reference after the batch with this number. */
    private record Garbage(Bucket replica, long batchNumber, ChunkRanges ranges) {}

    ChunkMaintenance(
            SimulatedGrid grid, SimulatedDisks disks, BugInjector bugInjector, GridMember member, int partition) {
        this.grid = grid;
        this.disks = disks;
        this.bugInjector = bugInjector;
        this.member = member;
        this.partition = partition;
        this.disk = disks.of(member, partition);
    }

    /** Does one round, and returns the number of copied chunks. */
    int runOnce() {
        Bucket replica = member.replicas.get(partition);
        if (replica == null) {
            if (!disk.isEmpty()
                    && member.offers.isEmpty()
                    && member.node().state().serving()
                    && areReplicasComplete()) {
                disk.erase();
            }
            return 0;
        }
        ChunkRanges referenced = replica.spilled().referenced();
        collect(replica, referenced);
        return copy(disk.lacking(referenced));
    }

    /** Returns whether all replicas in this member's table respond, have equal versions, and have their chunks. */
    boolean areReplicasComplete() {
        List<Long> holders = member.table().of(partition);
        Bucket owned = holders.size() > grid.backupsRequired()
                ? grid.known(holders.get(0)).replicas.get(partition)
                : null;
        return owned != null && holders.stream().map(grid::known).allMatch(holder -> isComplete(holder, owned));
    }

    private boolean isComplete(GridMember holder, Bucket owned) {
        Bucket replica = holder.replicas.get(partition);
        return holder.isRunning()
                && grid.reachable(member, holder)
                && replica != null
                && replica.version().equals(owned.version())
                && bugInjector.hasChunks(
                        disks.lacking(holder, partition, replica).isEmpty());
    }

    private void collect(Bucket replica, ChunkRanges referenced) {
        Garbage due = condemned;
        if (due == null || due.replica != replica || due.ranges.isEmpty()) {
            due = new Garbage(replica, replica.version().number(), disk.unreferenced(referenced));
            condemned = due;
        }
        // A real replica also waits for a sync, so that a power cut cannot bring back references to the garbage.
        if (!due.ranges.isEmpty()
                && !grid.power().isCutImminent()
                && bugInjector.confirmedNumber(replica) >= due.batchNumber) {
            ChunkRanges garbage = due.ranges.minus(referenced);
            checkIsUnneeded(garbage, replica);
            disk.release(garbage);
            condemned = null;
        }
    }

    /**
     * Checks that no older replica that may still take over references the garbage. Clients would notice that only if
     * the replica also lacked its own copy, which is rare.
     */
    private void checkIsUnneeded(ChunkRanges garbage, Bucket collecting) {
        for (GridMember other : grid.alive()) {
            Bucket replica = other.replicas.get(partition);
            if (replica != null
                    && replica.version().compareTo(collecting.version()) < 0
                    && grid.lineage().holdsAllConfirmed(partition, replica.version())
                    && replica.spilled().referenced().intersects(garbage)) {
                throw new InvariantViolated("[durable before ack] partition " + partition
                        + " deletes chunks that are still referenced at " + replica.version());
            }
        }
    }

    private int copy(ChunkRanges lacking) {
        ChunkSource source = disks.source(member, partition);
        int copied = 0;
        for (ChunkRange range : lacking.first(COPIED_RANGES_MAX)) {
            for (Chunk chunk : source.read(range, COPIED_BYTES_MAX)) {
                if (!copyDependencies(chunk, source)) {
                    break;
                }
                disk.store(chunk);
                copied++;
            }
        }
        return copied;
    }

    /** Stores the shared chunks that a chunk references. Returns false, and stores none, if one is unavailable. */
    private boolean copyDependencies(Chunk chunk, ChunkSource source) {
        List<List<Chunk>> found = chunk.dependencies().stream()
                .filter(dependency -> !disk.has(dependency))
                .map(dependency -> source.read(dependency, 1))
                .toList();
        if (found.stream().anyMatch(List::isEmpty)) {
            return false;
        }
        found.forEach(shared -> disk.store(shared.get(0)));
        return true;
    }

    /** Returns whether the disk has exactly the chunks that the member needs. */
    boolean isFinished() {
        Bucket replica = member.replicas.get(partition);
        if (replica == null || replica.spilled().messages() == 0) {
            return disk.isEmpty();
        }
        ChunkRanges referenced = replica.spilled().referenced();
        return disk.lacking(referenced).isEmpty()
                && disk.unreferenced(referenced).isEmpty();
    }
}
