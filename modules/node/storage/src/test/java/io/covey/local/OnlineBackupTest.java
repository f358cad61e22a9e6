package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.BackupPause;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.storage.backup.BackupContents;
import io.covey.storage.backup.BackupFile;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.chunk.ChunkSupplier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class OnlineBackupTest {
    private static final int PARTITIONS = 4;

    private final List<Member> members = List.of(new Member(0, 2), new Member(1, 3));
    private Consumer<SnapshotRequest> beforeRequest = request -> {};

    private final class Member implements SpillHost, SnapshotRequest.Target {
        private final Map<Integer, Bucket> owned = new ConcurrentHashMap<>();
        private final BackupSnapshots snapshots =
                new BackupSnapshots(this, ChunkStore.none(PARTITIONS), null, partition -> true);

        Member(int... partitions) {
            Arrays.stream(partitions).forEach(partition -> owned.put(partition, new Bucket(BucketLimits.DEFAULT)));
        }

        @Override
        public <T> CompletableFuture<T> onReplica(int partition, ReplicaTask<T> task) {
            Bucket bucket = owned.get(partition);
            return CompletableFuture.completedFuture(task.apply(bucket == null ? null : new Replica(bucket, true)));
        }

        @Override
        public List<ChunkSupplier> peers(int partition) {
            return List.of();
        }

        @Override
        public boolean maySpill() {
            return false;
        }

        @Override
        public CompletableFuture<byte[]> send(SnapshotRequest request) {
            beforeRequest.accept(request);
            return snapshots.send(request);
        }
    }

    @AfterEach
    void stop() {
        members.forEach(member -> member.snapshots.close());
    }

    // [consistent backup]
    @Test
    void theFileHasTheStateOfThePauseAndTheDownloadPausesNothing(@TempDir Path directory) throws IOException {
        retain(0);
        beforeRequest = request -> {
            if (request.kind() == SnapshotRequest.Kind.CAPTURE && request.partition() == 0) {
                assertThat(paused()).isEqualTo(2 * PARTITIONS);
            }
        };
        ByteArrayOutputStream file = new ByteArrayOutputStream();

        try (OnlineBackup backup = begin()) {
            assertThat(paused()).isZero();
            retain(3);
            for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
                file.write(piece);
            }
        }

        BackupContents contents =
                BackupFile.save(new ByteArrayInputStream(file.toByteArray()), "test", directory.resolve("backup"));
        assertThat(contents.retained()).isEqualTo(1);
    }

    @Test
    void aPartitionWithoutAnOwnerFailsTheBackupAndResumesTheOthers() {
        members.get(1).owned.remove(3);

        assertFails("partition 3 is unavailable or migrating");
    }

    @Test
    void aPartitionWithTwoOwnersFailsTheBackup() {
        members.get(0).owned.put(1, new Bucket(BucketLimits.DEFAULT));

        assertFails("partition 1 is unavailable or migrating");
    }

    @Test
    void aBucketThatChangesDuringThePauseFailsTheBackup() {
        beforeRequest = request -> {
            if (request.kind() == SnapshotRequest.Kind.CAPTURE && request.partition() == 1) {
                retain(1);
            }
        };

        assertFails("partition 1 has moved or resumed before it was copied");
    }

    @Test
    void anAbandonedPauseEndsByItself() {
        BackupPause pause = new BackupPause(1, 0);
        Bucket bucket = new Bucket(BucketLimits.DEFAULT);
        pause.mark(0, bucket);

        assertThat(pause.isPaused(0, BackupPause.TIMEOUT_MILLIS - 1)).isTrue();
        assertThat(pause.isPaused(0, BackupPause.TIMEOUT_MILLIS)).isFalse();
        assertThat(pause.resume(0, bucket, BackupPause.TIMEOUT_MILLIS)).isFalse();
    }

    private void assertFails(String message) {
        assertThatThrownBy(this::begin).isInstanceOf(IOException.class).hasMessage(message);
        // A member serves requests in order, so this one waits for the release.
        members.forEach(member -> member.send(new SnapshotRequest(SnapshotRequest.Kind.HOLD, 0, 0, 0))
                .join());
        assertThat(paused()).isZero();
    }

    private OnlineBackup begin() throws IOException {
        return OnlineBackup.begin(PARTITIONS, List.copyOf(members), partition -> List.of());
    }

    private long paused() {
        return members.stream()
                .flatMapToInt(member -> IntStream.range(0, PARTITIONS).filter(member.snapshots::isPaused))
                .count();
    }

    private void retain(int partition) {
        Message message = new Message(
                "t" + partition, new byte[600_000], QoS.AT_LEAST_ONCE, true, Properties.EMPTY, 0, Message.NEVER);
        Batch batch = new Batch(new ShardAddress(1, 0), 1, 0, List.of(new Command.StoreRetained(message, null)));
        Objects.requireNonNull(members.get(partition % 2).owned.get(partition))
                .apply(batch, new ApplyContext(1, ApplyContext.STANDALONE_TERM, true, node -> true, 0));
    }
}
