package io.covey.local;

import io.covey.bucket.BackupPause;
import io.covey.bucket.Bucket;
import io.covey.protocol.ByteWriter;
import io.covey.storage.backup.BackupSection;
import io.covey.storage.chunk.ChunkStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's part of each {@link OnlineBackup}: pauses its partitions, and keeps their snapshots. Thread-safe. */
public final class BackupSnapshots implements SnapshotRequest.Target, AutoCloseable {
    /** Snapshots are deleted after this time without a request, in case the node that makes the backup has failed. */
    private static final long IDLE_MILLIS = 600_000;

    private static final byte[] DONE = {};
    private static final Logger LOG = LoggerFactory.getLogger(BackupSnapshots.class);

    private final SpillHost host;
    private final ChunkStore store;
    private final @Nullable Path directory;
    private final IntPredicate serves;
    private final Map<Long, BackupPause> pauses = new ConcurrentHashMap<>();
    private final Map<Long, Snapshots> backups = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor worker =
            new ScheduledThreadPoolExecutor(1, task -> QueueSpill.daemon(task, "covey-backup"));

    /** The snapshots of one backup. Confined to the worker. */
    private static final class Snapshots {
        private final SnapshotSpool spool;
        private final BitSet pending;
        private long usedAtMillis = nowMillis();

        Snapshots(SnapshotSpool spool, BitSet pending) {
            this.spool = spool;
            this.pending = pending;
        }
    }

    /**
     * @param directory the data directory, or null if there is none
     * @param serves tests whether this node could apply a batch to a partition that it owns
     */
    public BackupSnapshots(SpillHost host, ChunkStore store, @Nullable Path directory, IntPredicate serves) {
        this.host = host;
        this.store = store;
        this.directory = directory;
        this.serves = serves;
    }

    /** Returns whether the owner must reject the partition's batches. Runs on the partition's thread. */
    public boolean isPaused(int partition) {
        return !pauses.isEmpty() && pauses.values().stream().anyMatch(pause -> pause.isPaused(partition, nowMillis()));
    }

    @Override
    public CompletableFuture<byte[]> send(SnapshotRequest request) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        try {
            worker.execute(() -> {
                try {
                    response.complete(serve(request));
                } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                    release(request.backup());
                    response.completeExceptionally(failure);
                }
            });
        } catch (RejectedExecutionException stopped) {
            response.completeExceptionally(new IOException("the node is stopping", stopped));
        }
        return response;
    }

    private byte[] serve(SnapshotRequest request) throws IOException {
        Snapshots known = backups.get(request.backup());
        if (known != null) {
            known.usedAtMillis = nowMillis();
        }
        return switch (request.kind()) {
            case HOLD -> {
                IntStream.range(request.partition(), store.partitionCount()).forEach(store::hold);
                yield DONE;
            }
            case PAUSE -> pause(request.backup());
            case CAPTURE -> capture(request.backup(), require(known), request.partition());
            case READ -> require(known).spool.read(request.partition(), request.offset());
            case RELEASE -> {
                release(request.backup());
                yield DONE;
            }
        };
    }

    private static <T> T require(@Nullable T state) throws IOException {
        if (state == null) {
            throw new IOException("the snapshots are gone, because the node has restarted or the download has stalled");
        }
        return state;
    }

    private byte[] pause(long backup) throws IOException {
        BackupPause pause = new BackupPause(store.partitionCount(), nowMillis());
        pauses.put(backup, pause);
        List<CompletableFuture<Optional<Long>>> sizes = IntStream.range(0, store.partitionCount())
                .mapToObj(partition -> onOwned(partition, bucket -> {
                    pause.mark(partition, bucket);
                    return Optional.of(bucket.statistics().bytes());
                }))
                .toList();
        BitSet owned = new BitSet();
        long bytes = 0;
        for (int partition = 0; partition < sizes.size(); partition++) {
            Optional<Long> size = OnlineBackup.await(sizes.get(partition), BackupPause.TIMEOUT_MILLIS);
            owned.set(partition, size.isPresent());
            bytes += size.orElse(0L);
        }
        backups.put(backup, new Snapshots(new SnapshotSpool(directory, bytes), owned));
        releaseWhenIdle(backup);
        return owned.toByteArray();
    }

    private byte[] capture(long backup, Snapshots snapshots, int partition) throws IOException {
        BackupPause pause = require(pauses.get(backup));
        CompletableFuture<Optional<BackupSection>> copy = onOwned(
                partition,
                bucket -> pause.resume(partition, bucket, nowMillis())
                        ? Optional.of(new BackupSection(partition, bucket))
                        : Optional.empty());
        BackupSection section = OnlineBackup.await(copy, BackupPause.TIMEOUT_MILLIS)
                .orElseThrow(
                        () -> new IOException("partition " + partition + " has moved or resumed before it was copied"));
        snapshots.pending.clear(partition);
        if (snapshots.pending.isEmpty()) {
            pauses.remove(backup);
        }
        return new ByteWriter(Integer.BYTES)
                .i32(snapshots.spool.write(partition, section.encode()))
                .toByteArray();
    }

    private <T> CompletableFuture<Optional<T>> onOwned(int partition, Function<Bucket, Optional<T>> task) {
        return host.onReplica(
                partition,
                replica -> replica != null && replica.owned() && serves.test(partition)
                        ? task.apply(replica.bucket())
                        : Optional.empty());
    }

    private void releaseWhenIdle(long backup) {
        Snapshots snapshots = backups.get(backup);
        if (snapshots == null) {
            return;
        }
        long leftMillis = snapshots.usedAtMillis + IDLE_MILLIS - nowMillis();
        if (leftMillis > 0) {
            var unused = worker.schedule(() -> releaseWhenIdle(backup), leftMillis, TimeUnit.MILLISECONDS);
        } else {
            LOG.warn("deleting the snapshots of an abandoned backup; idleSeconds={}", IDLE_MILLIS / 1_000);
            release(backup);
        }
    }

    private void release(long backup) {
        pauses.remove(backup);
        Snapshots snapshots = backups.remove(backup);
        try {
            if (snapshots != null) {
                snapshots.spool.close();
            }
        } catch (IOException failure) {
            LOG.warn("cannot delete the snapshots of a backup; cause={}", failure.getMessage());
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        worker.shutdownNow();
        backups.keySet().forEach(this::release);
    }
}
