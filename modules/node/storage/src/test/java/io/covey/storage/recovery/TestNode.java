package io.covey.storage.recovery;

import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.SyncNeed;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.disk.Disk;
import io.covey.storage.log.DiskJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Applies random batches to buckets with a journal. Remembers each version of the buckets, to compare them with recovered ones. */
public final class TestNode {
    public static final BucketLimits LIMITS = BucketLimits.DEFAULT;
    public static final String NAME = "node-1";

    public final int partitions;
    public final Bucket[] buckets;
    public final DiskJournal journal;
    public final StorageDirectory directory;
    public final List<RecoveredReplica> copies;
    private final Random random;
    private final long incarnation;
    private final long[] sequences;
    private final ReplicationStep[] lastSteps;
    private final long[][] epochs;
    private final ByteWriter out = new ByteWriter(256);
    private long millis = 1_000_000;

    public boolean remembers = true;

    /** The hash of each bucket at each version. */
    final Map<String, Long> digests = new ConcurrentHashMap<>();

    /** The version of each bucket up to which this node has confirmed. */
    final BucketVersion[] confirmed;

    /** Opens the directory like a start, and continues with the recovered buckets. */
    public TestNode(Disk disk, int partitions, StorageSettings settings, long seed) {
        this(disk, partitions, settings, seed, StorageEvents.NONE);
    }

    public TestNode(Disk disk, int partitions, StorageSettings settings, long seed, StorageEvents events) {
        this.partitions = partitions;
        random = new Random(seed);
        incarnation = (seed & 0xFFFF_FFFFL) + 1;
        directory = StorageDirectory.open(disk, NAME, "", partitions);
        copies = directory.recover(LIMITS);
        journal = directory.begin(settings, events);
        buckets = new Bucket[partitions];
        confirmed = new BucketVersion[partitions];
        sequences = new long[partitions];
        lastSteps = new ReplicationStep[partitions];
        epochs = new long[partitions][4];
        for (int i = 0; i < partitions; i++) {
            Bucket found = copies.get(i).bucket();
            buckets[i] = found == null ? new Bucket(LIMITS) : found;
            confirmed[i] = buckets[i].version();
            if (found != null && copies.get(i).isIntact()) {
                journal.adopt(copies.get(i));
            }
        }
    }

    /** Applies a random batch to a random bucket and writes it. Returns whether the batch may be confirmed. */
    public boolean step() {
        int partition = random.nextInt(partitions);
        List<Command> commands = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            commands.add(command(partition));
        }
        return apply(partition, commands) && journal.flush();
    }

    /** Applies a batch and adds it to the journal. */
    public boolean apply(int partition, List<Command> commands) {
        millis += random.nextInt(50);
        Batch batch = new Batch(new ShardAddress(incarnation, 0), ++sequences[partition], millis, commands);
        ApplyContext standing =
                new ApplyContext(incarnation, ApplyContext.STANDALONE_TERM, true, node -> node == incarnation, millis);
        Bucket bucket = buckets[partition];
        BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket.apply(batch, standing);
        List<Result> results = applied.result().results();
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof Result.SessionOpened opened
                    && commands.get(i) instanceof Command.OpenSession open) {
                epochs[partition][open.clientId().charAt(1) - '0'] = opened.epoch();
            }
        }
        if (remembers) {
            digests.put(partition + " " + bucket.version(), bucket.digest());
        }
        BatchCodec.write(batch, out.clear());
        lastSteps[partition] = applied.step();
        return journal.appendBatch(partition, bucket, applied.step(), out.array(), out.size());
    }

    /** Applies the last batch of each bucket again, as if the sender had got no answer. The journal must not write it again. */
    public void repeatLast() {
        for (int partition = 0; partition < partitions; partition++) {
            if (lastSteps[partition] != null) {
                journal.appendBatch(partition, buckets[partition], lastSteps[partition], new byte[0], 0);
            }
        }
    }

    /** Waits until all written batches are on the device. */
    public void awaitDurable() throws InterruptedException {
        if (!journal.mustSync(SyncNeed.DATA)) {
            return;
        }
        CountDownLatch synced = new CountDownLatch(1);
        journal.whenSynced(durable -> {
            if (durable) {
                synced.countDown();
            }
        });
        if (!synced.await(30, TimeUnit.SECONDS)) {
            throw new AssertionError("not synced");
        }
    }

    /** Whether all partitions would accept a batch now. */
    public boolean isWritable() {
        boolean writable = true;
        for (int partition = 0; partition < partitions; partition++) {
            writable &= journal.isWritable(partition, buckets[partition]);
        }
        return writable;
    }

    void confirmAll() {
        for (int i = 0; i < partitions; i++) {
            confirmed[i] = buckets[i].version();
        }
    }

    private Command command(int partition) {
        int client = random.nextInt(4);
        String id = "c" + client;
        long epoch = epochs[partition][client];
        return switch (random.nextInt(8)) {
            case 0 ->
                new Command.OpenSession(
                        id, new ShardAddress(incarnation, 0), false, 1_000, 10, null, Command.OpenSession.IMMEDIATE);
            case 1 ->
                new Command.Subscribe(
                        id,
                        epoch,
                        List.of(new Subscription("t/" + random.nextInt(3), QoS.EXACTLY_ONCE, false, false, 0, 0)));
            case 2 -> new Command.Acknowledge(id, epoch, new long[] {1 + random.nextInt(100)}, new long[0]);
            case 3 -> new Command.StoreRetained(message(random.nextInt(3) == 0 ? 0 : 20, true), null);
            case 4 -> new Command.ReceiveQos2(id, epoch, 1 + random.nextInt(20));
            case 5 -> new Command.Tick();
            default -> new Command.Append(message(random.nextInt(200), false), "publisher", null);
        };
    }

    private Message message(int bytes, boolean retain) {
        byte[] payload = new byte[bytes];
        random.nextBytes(payload);
        return new Message(
                "t/" + random.nextInt(3), payload, QoS.AT_LEAST_ONCE, retain, Properties.EMPTY, millis, Message.NEVER);
    }

    /** Ends the threads as if the process had been killed. */
    public void abandon() {
        journal.close();
    }
}
