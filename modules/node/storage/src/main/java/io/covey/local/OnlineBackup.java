package io.covey.local;

import io.covey.local.SnapshotRequest.Kind;
import io.covey.protocol.ByteReader;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.backup.BackupSection;
import io.covey.storage.chunk.ChunkSupplier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Produces a backup file of a running cluster. The owners copy all buckets at one instant ({@link BackupPause}). This
 * node then reads one bucket at a time, followed by its queues on disk. Used by one thread at a time.
 */
public final class OnlineBackup implements AutoCloseable {
    /** Below {@link BackupPause#TIMEOUT_MILLIS}, so that no member has resumed when the last one pauses. */
    private static final long PAUSE_TIMEOUT_MILLIS = 3_000;

    private static final long TIMEOUT_MILLIS = 15_000;

    /** How often the members are asked again not to delete chunks. They comply for a minute. */
    private static final long HOLD_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(OnlineBackup.class);

    private final long id = ThreadLocalRandom.current().nextLong();
    private final List<SnapshotRequest.Target> members;
    private final IntFunction<List<ChunkSupplier>> suppliers;
    private final SnapshotRequest.Target[] owners;
    private final int[] lengths;
    private long heldNanos = System.nanoTime();

    /** The partition that is being read, or -1 before the header. */
    private int partition = -1;

    private @Nullable BackupSection section;

    private OnlineBackup(
            int partitions, List<SnapshotRequest.Target> members, IntFunction<List<ChunkSupplier>> suppliers) {
        this.members = members;
        this.suppliers = suppliers;
        this.owners = new SnapshotRequest.Target[partitions];
        this.lengths = new int[partitions];
    }

    /**
     * Copies all buckets. Blocks.
     *
     * @param suppliers returns the disks that may have a partition's chunks
     * @throws IOException if a member or partition is unavailable; a later attempt may succeed
     */
    public static OnlineBackup begin(
            int partitions, List<SnapshotRequest.Target> members, IntFunction<List<ChunkSupplier>> suppliers)
            throws IOException {
        OnlineBackup backup = new OnlineBackup(partitions, members, suppliers);
        try {
            // This also finds an unresponsive member before any client has to wait for it.
            await(all(backup.broadcast(Kind.HOLD, 0)), PAUSE_TIMEOUT_MILLIS);
            long begun = System.nanoTime();
            backup.pause();
            backup.capture();
            LOG.info(
                    "copied all partitions for a backup; pauseMillis={}",
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
            return backup;
        } catch (IOException | RuntimeException failure) {
            backup.close();
            throw failure;
        }
    }

    private void pause() throws IOException {
        List<CompletableFuture<byte[]>> responses = broadcast(Kind.PAUSE, 0);
        await(all(responses), PAUSE_TIMEOUT_MILLIS);
        int[] claims = new int[owners.length];
        for (int i = 0; i < members.size(); i++) {
            for (int owned : BitSet.valueOf(responses.get(i).join()).stream().toArray()) {
                owners[owned] = members.get(i);
                claims[owned]++;
            }
        }
        for (int each = 0; each < claims.length; each++) {
            if (claims[each] != 1) {
                throw new IOException("partition " + each + " is unavailable or migrating");
            }
        }
    }

    /** Lets the members work concurrently, each on one partition at a time. */
    private void capture() throws IOException {
        Map<SnapshotRequest.Target, CompletableFuture<byte[]>> last = new HashMap<>();
        List<CompletableFuture<byte[]>> responses = new ArrayList<>();
        for (int each = 0; each < owners.length; each++) {
            SnapshotRequest request = new SnapshotRequest(Kind.CAPTURE, id, each, 0);
            responses.add(last.compute(
                    owners[each],
                    (owner, previous) -> previous == null
                            ? owner.send(request)
                            : previous.thenCompose(done -> owner.send(request))));
        }
        for (int each = 0; each < owners.length; each++) {
            lengths[each] = new ByteReader(await(responses.get(each), TIMEOUT_MILLIS)).i32();
        }
    }

    /** Returns the next piece of the file, or null after the last. Blocks. */
    public byte @Nullable [] next() throws IOException {
        if (partition < 0) {
            partition = 0;
            return BackupFile.head(owners.length);
        }
        if (System.nanoTime() - heldNanos >= HOLD_INTERVAL_NANOS) {
            heldNanos = System.nanoTime();
            notifyMembers(Kind.HOLD, partition); // the backup fails later if it needs a member that has missed this
        }
        for (; partition < owners.length; partition++) {
            BackupSection current = section == null ? readSection() : section;
            byte[] piece = current.next(suppliers.apply(partition));
            section = piece == null ? null : current;
            if (piece != null) {
                return piece;
            }
        }
        return null;
    }

    private BackupSection readSection() throws IOException {
        ByteBuffer encoded = ByteBuffer.allocate(lengths[partition]);
        while (encoded.hasRemaining()) {
            SnapshotRequest read = new SnapshotRequest(Kind.READ, id, partition, encoded.position());
            encoded.put(await(owners[partition].send(read), TIMEOUT_MILLIS));
        }
        return BackupSection.decode(partition, encoded.array());
    }

    /** Lets the members resume their partitions and delete their snapshots. Thread-safe, and does not block. */
    @Override
    public void close() {
        notifyMembers(Kind.RELEASE, 0);
    }

    private void notifyMembers(Kind kind, int from) {
        var unused = all(broadcast(kind, from)).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.debug("a member has missed a request of a backup; kind={}", kind, failure);
            }
        });
    }

    private List<CompletableFuture<byte[]>> broadcast(Kind kind, int from) {
        return members.stream()
                .map(member -> member.send(new SnapshotRequest(kind, id, from, 0)))
                .toList();
    }

    private static CompletableFuture<Void> all(List<CompletableFuture<byte[]>> responses) {
        return CompletableFuture.allOf(responses.toArray(CompletableFuture<?>[]::new));
    }

    static <T> T await(CompletableFuture<T> response, long millis) throws IOException {
        try {
            return response.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException failure) {
            throw new IOException(
                    Objects.requireNonNullElse(failure.getCause(), failure).getMessage(), failure);
        } catch (TimeoutException late) {
            throw new IOException("a node did not respond within " + millis + " ms", late);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is stopping", stopping);
        }
    }
}
