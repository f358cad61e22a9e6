package io.covey.storage.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.QueueName;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import io.covey.storage.ExpectedChunks;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.disk.Disk;
import io.covey.storage.format.PayloadPool;
import io.covey.storage.log.DiskJournal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node whose offline sessions spill their queues. Each session subscribes to the topic with its client id and to
 * {@link #ALL}. A backup of each bucket supplies the {@link ExpectedChunks} without touching the disk.
 */
public final class SpillNode implements AutoCloseable {
    public static final String ALL = "all";
    public static final List<String> CLIENTS = List.of("a", "b", "c");
    private static final long MILLIS = 1_000_000;

    public final List<RecoveredReplica> recovered;
    public final DiskJournal journal;
    final ExpectedChunks expected;

    /** Per partition: the last version that was written to the log, and the last that was synced. */
    final BucketVersion[] confirmed;

    final BucketVersion[] synced;

    private final List<Bucket> buckets = new ArrayList<>();
    private final List<Bucket> backups = new ArrayList<>();
    private final long[] sequences;
    private final ShardAddress shard;
    private final Random random;

    public SpillNode(Disk disk, int partitions, StorageSettings settings, long incarnation, ExpectedChunks expected) {
        StorageDirectory directory = StorageDirectory.open(disk, TestNode.NAME, "", partitions);
        recovered = directory.recover(TestNode.LIMITS, new DeferredDecoding(0, Long.MAX_VALUE), StorageEvents.NONE);
        journal = directory.begin(settings, StorageEvents.NONE);
        this.expected = expected;
        sequences = new long[partitions];
        shard = new ShardAddress(incarnation, 0);
        random = new Random(incarnation);
        for (RecoveredReplica replica : recovered) {
            Bucket bucket = Objects.requireNonNullElseGet(replica.bucket(), () -> new Bucket(TestNode.LIMITS));
            if (replica.isIntact()) {
                journal.adopt(replica);
            }
            buckets.add(bucket);
            backups.add(Bucket.restore(new ByteReader(bucket.serialize().toByteArray()), TestNode.LIMITS));
        }
        confirmed = buckets.stream().map(Bucket::version).toArray(BucketVersion[]::new);
        synced = confirmed.clone();
    }

    public Bucket bucket(int partition) {
        return buckets.get(partition);
    }

    public ChunkRanges referenced(int partition) {
        return bucket(partition).spilled().referenced();
    }

    public PartitionChunks chunks(int partition) {
        return journal.chunks().of(partition);
    }

    /** Creates or resumes the sessions, and disconnects them. */
    public void subscribe(int partition) {
        for (String client : CLIENTS) {
            Command open = new Command.OpenSession(client, shard, false, 3_600, 1, null, Command.OpenSession.IMMEDIATE);
            long epoch = ((Result.SessionOpened)
                            apply(partition, List.of(open), null).get(0))
                    .epoch();
            List<Subscription> subscriptions = Stream.of(client, ALL)
                    .map(topic -> new Subscription(topic, QoS.AT_LEAST_ONCE, false, false, 0, 0))
                    .toList();
            Command close = new Command.CloseSession(client, epoch, -1, false, -1);
            apply(partition, List.of(new Command.Subscribe(client, epoch, subscriptions), close), null);
        }
    }

    /** Publishes random payloads in one batch. */
    public void publish(int partition, String topic, int count, int bytes, @Nullable Spill spill) {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] payload = new byte[bytes];
            random.nextBytes(payload);
            Message message =
                    new Message(topic, payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, MILLIS, Message.NEVER);
            commands.add(new Command.Append(message, "publisher", null));
        }
        apply(partition, commands, spill);
    }

    /** Reads this much of a queue's oldest messages from disk, and removes them from the queue. */
    public void consume(int partition, String client, long bytes) {
        List<QueuePart> parts =
                bucket(partition).spilled().planEviction(new QueueName(client, false), bytes, 0).stream()
                        .map(read -> Objects.requireNonNull(
                                read.execute(chunks(partition), PayloadPool::payloadReader), read::toString))
                        .toList();
        apply(partition, List.of(new MaintenanceCommand.LoadSpilled(parts)), null);
    }

    /** Advances a bucket without the log, as a transfer from another node does. Its next batch needs a snapshot. */
    void skipLog(int partition) {
        Batch batch = batch(partition, List.of(new Command.Tick()));
        replicate(partition, batch, null);
    }

    private Batch batch(int partition, List<Command> commands) {
        return new Batch(shard, ++sequences[partition], MILLIS, commands);
    }

    private BatchOutcome.Applied replicate(int partition, Batch batch, @Nullable Spill spill) {
        ApplyContext context = new ApplyContext(shard.node(), ApplyContext.STANDALONE_TERM, true, node -> true, MILLIS);
        BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket(partition).apply(batch, context.with(spill));
        assertThat(backups.get(partition).replicate(batch, applied.step())).isTrue();
        for (Chunk chunk : backups.get(partition).takeChunks()) {
            expected.add(partition, chunk);
        }
        return applied;
    }

    private List<Result> apply(int partition, List<Command> commands, @Nullable Spill spill) {
        Batch batch = batch(partition, commands);
        BatchOutcome.Applied applied = replicate(partition, batch, spill);
        ByteWriter out = new ByteWriter(1 << 10);
        BatchCodec.write(batch, out);
        if (journal.appendBatch(partition, bucket(partition), applied.step(), out.array(), out.size())
                && journal.flush()) {
            confirmed[partition] = bucket(partition).version();
        }
        return applied.result().results();
    }

    /** Syncs the log, and returns whether that succeeded. */
    boolean sync() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        journal.whenSynced(done::complete);
        boolean succeeded = done.orTimeout(30, TimeUnit.SECONDS).join();
        if (succeeded) {
            System.arraycopy(confirmed, 0, synced, 0, confirmed.length);
        }
        return succeeded;
    }

    /** Releases the chunks that the bucket does not reference, if its state can be synced. */
    void collectGarbage(int partition) throws IOException {
        if (sync() && synced[partition].equals(bucket(partition).version())) {
            PartitionChunks chunks = chunks(partition);
            assertThat(chunks.release(chunks.unreferenced(referenced(partition))))
                    .isTrue();
            chunks.releaseUnusedShared(new ChunkRanges());
        }
    }

    public void awaitWritten(int partition) {
        assertThat(journal.chunks().awaitWritten(partition)).isTrue();
    }

    /** Replaces the partition's records with a snapshot, so that recovery cannot spill its chunks again. */
    public void checkpoint(int partition) {
        awaitWritten(partition);
        assertThat(journal.writeSnapshot(partition, bucket(partition))).isTrue();
        assertThat(sync()).isTrue();
    }

    /** Asserts that every position that the bucket references is readable and has the right messages. */
    public void assertReadable(int partition) {
        assertThat(expected.unreadable(partition, referenced(partition), journal.chunks())
                        .list())
                .as("unreadable positions of partition %d", partition)
                .isEmpty();
    }

    @Override
    public void close() {
        journal.close();
    }
}
