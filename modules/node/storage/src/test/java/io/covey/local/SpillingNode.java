package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.BucketGateway;
import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.share.Shortage;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.ChunkStore;
import io.covey.storage.log.BucketJournal;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import io.covey.testkit.GatewayResponse;
import io.covey.testkit.TestLoop;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** The buckets of a standalone node that spills, with clients that each subscribe to the topic with their own id. */
final class SpillingNode implements AutoCloseable {
    static final int MESSAGE_BYTES = 1_000;
    static final int BATCH_MESSAGES = 50;
    private static final AtomicLong INCARNATIONS = new AtomicLong();

    final BucketMemoryTracker load;
    final QueueSpill spill;
    final ChunkStore store;
    final Queue<DropReport> drops = new ConcurrentLinkedQueue<>();
    final LongAdder evicted = new LongAdder();

    volatile List<Shortage> shortages = List.of();

    private final long incarnation = INCARNATIONS.incrementAndGet();
    private final TestLoop loop = new TestLoop("shard-0");
    private final BucketJournal journal;
    private final LocalBuckets buckets;
    private final BucketGateway gateway;
    private final long[] sequences;

    /** The loader's batches come from a second shard. Confined to the loop. */
    private final long[] loadSequences;

    /** Advances with each batch, so that no two sessions disconnect at the same time. */
    private final AtomicLong millis = new AtomicLong(incarnation * 100_000);

    SpillingNode(
            List<Bucket> recovered, BucketJournal journal, SpillSettings settings, long memoryBytes, boolean evicts) {
        this.journal = journal;
        sequences = new long[recovered.size()];
        loadSequences = new long[recovered.size()];
        var eviction = new BucketMemoryTracker.EvictionPolicy(
                evicts, counts -> evicted.add(counts.messages()), 64 << 20, Long.MAX_VALUE);
        load = new BucketMemoryTracker(recovered.size(), memoryBytes, (reason, count) -> {}, count -> {}, eviction);
        load.logDropsTo(drops::add);
        buckets = new LocalBuckets(recovered, journal, settings, load, millis::incrementAndGet, (reason, cause) -> {
            throw new AssertionError(reason, cause);
        });
        buckets.begin(incarnation);
        gateway = buckets.gateway(loop);
        spill = buckets.spill();
        store = spill.store();
        spill.attach(new Incarnation());
        store.prepare();
        polling().until(() -> store.state() == ChunkStore.State.READY);
    }

    /** Recovers a node from a directory, and pushes the tasks that stop it onto {@code closing}. */
    static SpillingNode start(
            Path directory,
            int partitions,
            SpillSettings settings,
            long memoryBytes,
            boolean evicts,
            Deque<Runnable> closing) {
        StorageDirectory opened = StorageDirectory.open(directory, "n", "", partitions);
        List<RecoveredReplica> replicas = opened.recover(BucketLimits.DEFAULT);
        DiskJournal journal =
                opened.begin(new StorageSettings(Durability.OS, 0, 1 << 20, 256 << 10), StorageEvents.NONE);
        closing.push(journal::close);
        List<Bucket> buckets = new ArrayList<>();
        for (RecoveredReplica replica : replicas) {
            buckets.add(Objects.requireNonNullElseGet(replica.bucket(), () -> new Bucket(BucketLimits.DEFAULT)));
            if (replica.isIntact()) {
                journal.adopt(replica);
            }
        }
        SpillingNode node = new SpillingNode(buckets, journal, settings, memoryBytes, evicts);
        closing.push(node::close);
        return node;
    }

    long nowMillis() {
        return millis.get();
    }

    void advanceTo(long laterMillis) {
        millis.accumulateAndGet(laterMillis, Math::max);
    }

    private final class Incarnation implements QueueSpill.Submitter {
        @Override
        public void load(int partition, MaintenanceCommand.LoadSpilled command, Runnable confirmed) {
            submit(partition, command, response -> confirmed.run());
        }

        @Override
        public void evict(int partition, SpaceCommand.EvictQueues command, Consumer<Boolean> done) {
            submit(
                    partition,
                    command,
                    response -> done.accept(response instanceof GatewayResponse.Confirmed confirmed
                            && !confirmed.result().results().contains(new Result.MessagesDropped(0))));
        }

        @Override
        public void announce(List<Shortage> now) {
            shortages = now;
        }

        private void submit(int partition, Command command, Consumer<GatewayResponse> done) {
            loop.submit(() -> {
                Batch batch =
                        new Batch(new ShardAddress(incarnation, 1), ++loadSequences[partition], 0, List.of(command));
                var unused =
                        GatewayResponse.submit(gateway, loop, partition, batch).thenAccept(done);
            });
        }
    }

    private static ConditionFactory polling() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(TestLoop.WAIT_SECONDS));
    }

    /** Waits while each bucket gets ticks. */
    void await(Callable<Boolean> condition) {
        polling().until(() -> {
            for (int partition = 0; partition < sequences.length; partition++) {
                confirm(partition, new Command.Tick());
            }
            return condition.call();
        });
    }

    Batch batch(int partition, List<Command> commands) {
        return new Batch(new ShardAddress(incarnation, 0), ++sequences[partition], 0, commands);
    }

    GatewayResponse attempt(int partition, Batch batch) {
        return GatewayResponse.of(gateway, loop, partition, batch);
    }

    /** Retries a batch until it is confirmed, as a lane does. */
    List<Result> retry(int partition, Batch batch) {
        GatewayResponse response = attempt(partition, batch);
        if (response instanceof GatewayResponse.Unknown) {
            response = polling()
                    .until(() -> attempt(partition, batch), next -> !(next instanceof GatewayResponse.Unknown));
        }
        return ((GatewayResponse.Confirmed) response).result().results();
    }

    /** Like {@link #retry}, and asserts that none of the batch's messages is rejected. */
    List<Result> confirm(int partition, Batch batch) {
        List<Result> results = retry(partition, batch);
        assertThat(results)
                .as("[spill before rejecting]")
                .noneMatch(result -> result instanceof Result.Appended appended && appended.refused() != null);
        return results;
    }

    Result confirm(int partition, Command command) {
        return confirm(partition, batch(partition, List.of(command))).get(0);
    }

    <T> T read(int partition, Function<Bucket, T> reader) {
        return buckets.read(partition, reader).join();
    }

    /** Applies a batch and then runs a task, between the reviews of the first two partitions of a maintenance round. */
    void applyDuringReview(Batch batch, Runnable task) throws InterruptedException {
        Semaphore blocked = new Semaphore(0);
        var blocking = buckets.read(0, bucket -> {
            blocked.acquireUninterruptibly();
            return true;
        });
        Thread.sleep(200); // the next round now waits for its first partition
        var applied = GatewayResponse.submit(gateway, loop, 0, batch);
        Thread.sleep(100);
        // Reads precede the batches of their turn, so the task needs the next turn.
        CompletableFuture<Void> ran = new CompletableFuture<>();
        var queued = buckets.read(0, before -> {
            var unused = buckets.read(0, after -> {
                task.run();
                return ran.complete(null);
            });
            return true;
        });
        blocked.release();
        CompletableFuture.allOf(blocking, applied, queued, ran).join();
    }

    Result.SessionOpened open(int partition, String client) {
        return (Result.SessionOpened) confirm(partition, opening(client));
    }

    Command opening(String client) {
        ShardAddress shard = new ShardAddress(incarnation, 0);
        return new Command.OpenSession(client, shard, false, 1_000_000, 100, null, Command.OpenSession.IMMEDIATE);
    }

    /** Creates an offline session. It also subscribes to the topic {@code all}. */
    void subscribe(int partition, String client) {
        long epoch = open(partition, client).epoch();
        for (String topic : List.of(client, "all")) {
            Subscription subscription = new Subscription(topic, QoS.AT_LEAST_ONCE, false, false, 0, 0);
            confirm(partition, new Command.Subscribe(client, epoch, List.of(subscription)));
        }
        confirm(partition, new Command.CloseSession(client, epoch, -1, false, -1));
    }

    /** Returns one batch of messages with consecutive numbers. */
    static List<Command> appends(String topic, int first) {
        return IntStream.range(first, first + BATCH_MESSAGES)
                .mapToObj(number ->
                        ByteBuffer.allocate(MESSAGE_BYTES).putInt(number).array())
                .map(payload ->
                        new Message(topic, payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 1, Message.NEVER))
                .<Command>map(message -> new Command.Append(message, "publisher", null))
                .toList();
    }

    /** Publishes the messages with these numbers, which must be whole batches. */
    void publish(int partition, String topic, int from, int to) {
        for (int first = from; first < to; first += BATCH_MESSAGES) {
            confirm(partition, batch(partition, appends(topic, first)));
        }
    }

    /** Connects, acknowledges everything up to the message with the last number, and returns the received numbers. */
    List<Integer> drain(int partition, String client, int last) {
        Result.SessionOpened opened = open(partition, client);
        List<Integer> received = new ArrayList<>();
        long[] next = {
            opened.entries().isEmpty()
                    ? opened.nextSequence()
                    : opened.entries().get(0).sequence()
        };
        polling().until(() -> {
            List<QueueEntry> entries;
            do {
                Command fetch = new Command.Fetch(client, opened.epoch(), next[0]);
                entries = ((Result.Dispatched) confirm(partition, fetch)).entries();
                entries.forEach(entry ->
                        received.add(ByteBuffer.wrap(entry.message().payload()).getInt()));
                long[] released =
                        entries.stream().mapToLong(QueueEntry::sequence).toArray();
                confirm(partition, new Command.Acknowledge(client, opened.epoch(), released, new long[0]));
                next[0] += entries.size();
            } while (!entries.isEmpty());
            return received.contains(last);
        });
        return received;
    }

    long logBytes() {
        return ((DiskJournal) journal).statistics().logBytes();
    }

    long dropped(String client, DropReport.Cause cause) {
        return drops.stream()
                .filter(drop -> drop.receiver().equals(client) && drop.cause() == cause)
                .mapToLong(DropReport::count)
                .sum();
    }

    @Override
    public void close() {
        buckets.close();
        loop.close();
    }
}
