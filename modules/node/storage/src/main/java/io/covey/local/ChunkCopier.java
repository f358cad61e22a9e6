package io.covey.local;

import io.covey.bucket.chunk.Chunk;
import io.covey.protocol.pacing.LogThrottle;
import io.covey.storage.chunk.ChunkCopy;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.PartitionChunks;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the chunks that this node's replicas lack from other nodes, at a limited rate. Progress is on disk, so a copy
 * continues after a restart. {@link #runOnce} is confined to one thread; the other methods are thread-safe.
 */
final class ChunkCopier {
    /** How much is written at a time. Each write is a file that compaction has to merge. */
    private static final long WRITE_BYTES = 4 << 20;

    /** How long one partition is copied before the next gets its turn. */
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Shorter interruptions are normal, because consumers remove messages while they are copied. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final Logger LOG = LoggerFactory.getLogger(ChunkCopier.class);

    private final ChunkStore store;
    private final List<SpilledPartition> partitions;
    private final QueueReader reader;
    private final long bytesPerSecond;
    private final QueueVolume volume;
    private final DiskLimit limit;
    private final SpillHost host;
    private final long[] progressNanos;
    private final LongAdder copiedBytes = new LongAdder();
    private volatile int stalled;
    private volatile boolean outOfSpace;

    /** Whether a copy would not fit even in the space that a failover leaves for new messages. */
    private volatile boolean lacksAnySpace;

    private boolean copying;
    private final LogThrottle progressLog = new LogThrottle(LOG_INTERVAL_NANOS);

    ChunkCopier(
            ChunkStore store,
            List<SpilledPartition> partitions,
            QueueReader reader,
            SpillSettings settings,
            DiskLimit limit,
            SpillHost host) {
        this.limit = limit;
        this.store = store;
        this.partitions = partitions;
        this.reader = reader;
        this.bytesPerSecond = settings.copyBytesPerSecond();
        this.volume = settings.volume();
        this.host = host;
        this.progressNanos = new long[partitions.size()];
    }

    /** Gives each incomplete partition a turn. Returns whether anything was copied. */
    boolean runOnce() throws InterruptedException, IOException {
        boolean due = false;
        boolean progress = false;
        int stalledNow = 0;
        for (int partition = 0; partition < partitions.size(); partition++) {
            boolean incomplete = partitions.get(partition).missingMessages() > 0 && !isDelayed(partition);
            due |= incomplete;
            boolean copied = incomplete && copy(partition);
            progress |= copied;
            if (!incomplete || copied || progressNanos[partition] == 0) {
                progressNanos[partition] = System.nanoTime();
            }
            stalledNow += System.nanoTime() - progressNanos[partition] > STALLED_NANOS && !copied && incomplete ? 1 : 0;
        }
        stalled = stalledNow;
        long spareBytes = due ? spareBytes() : 0;
        lacksAnySpace = due && spareBytes < WRITE_BYTES;
        outOfSpace = due && !hasSpace(spareBytes);
        report();
        return progress;
    }

    /** A damaged replica is repaired without delay, because the restarting node does not replace it. */
    private boolean isDelayed(int partition) {
        return host.awaitsRestart() && !store.of(partition).hasDamaged();
    }

    private long spareBytes() throws IOException {
        return volume.measure().spareBytes() - store.unwrittenBytes();
    }

    private boolean hasSpace(long spareBytes) {
        boolean isRepair = IntStream.range(0, partitions.size())
                .anyMatch(partition -> store.of(partition).hasDamaged());
        long forNewMessages = host.isFailover() && !isRepair ? limit.failoverHeadroomBytes() : 0;
        return spareBytes - forNewMessages >= WRITE_BYTES;
    }

    /** Returns whether messages are due to be copied, and the volume has no space for them. */
    boolean isOutOfSpace() {
        return outOfSpace;
    }

    /** Returns whether this node's own share does not fit. During a failover, the copy pauses instead. */
    boolean isVolumeTooSmall() {
        return lacksAnySpace && !host.isFailover();
    }

    private boolean copy(int partition) throws InterruptedException, IOException {
        if (store.state() == ChunkStore.State.UNAVAILABLE || store.isFailing()) {
            return false;
        }
        report();
        SpilledPartition replica = partitions.get(partition);
        PartitionChunks chunks = store.of(partition);
        ChunkCopy copy =
                new ChunkCopy(partition, chunks.lacking(replica.missing()), reader.suppliers(partition), chunks::has);
        long begun = System.nanoTime();
        long bytes = 0;
        while (replica.isPresent() && System.nanoTime() - begun < TURN_NANOS && hasSpace(spareBytes())) {
            List<Chunk> next = copy.next(Math.min(WRITE_BYTES, bytesPerSecond));
            if (next.isEmpty() || !store.addAndThrottle(partition, next)) {
                break;
            }
            long added = next.stream().mapToLong(chunk -> chunk.bytes().length).sum();
            bytes += added;
            copiedBytes.add(added);
            TimeUnit.NANOSECONDS.sleep(begun + (long) (1e9 * bytes / bytesPerSecond) - System.nanoTime());
        }
        IOException failure = copy.failure();
        if (failure != null) {
            LOG.debug("cannot copy queued messages from a node; partition={} cause={}", partition, failure.toString());
        }
        return bytes > 0;
    }

    private void report() {
        long missing =
                partitions.stream().mapToLong(SpilledPartition::missingMessages).sum();
        if (missing == 0) {
            if (copying) {
                LOG.info("all queued messages of this node's replicas are on its disk");
            }
        } else if (!copying || progressLog.isIdle(System.nanoTime())) {
            progressLog.startPeriod(System.nanoTime());
            if (outOfSpace) {
                LOG.error(
                        "no disk space for this node's replicas of queued messages; remainingMessages={}. Enlarge the"
                                + " volume, start or add a node, or let the subscribers catch up",
                        missing);
            } else if (host.awaitsRestart()) {
                LOG.info(
                        "waiting up to storage.copy-delay for a stopped node before copying its queued messages;"
                                + " remainingMessages={}",
                        missing);
            } else if (stalled > 0) {
                LOG.error(
                        "cannot complete this node's replicas of queued messages; partitions={} messages={}. Start the"
                                + " nodes that are down, and check this node's disk",
                        stalled,
                        missing);
            } else {
                LOG.info("copying queued messages to this node; remainingMessages={}", missing);
            }
        }
        copying = missing > 0;
    }

    /** Returns the number of incomplete partitions whose copy makes no progress. */
    int stalled() {
        return stalled;
    }

    long copiedBytes() {
        return copiedBytes.sum();
    }
}
