package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchCodec;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.batch.ReplicationStep;
import io.covey.bucket.batch.RouteDelta;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.QueueObserver;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.Will;
import io.covey.bucket.numbering.TimeScale;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.bucket.spill.SpillPlanner;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A bucket with one backup, and short methods for commands. The backup gets every batch in its written form. After each batch both replicas and a copy
 * from a snapshot must be equal.
 */
public final class TestBucket {
    public static final long NODE_A = 100;
    public static final long NODE_B = 200;
    public static final ShardAddress SHARD_A = new ShardAddress(NODE_A, 0);
    public static final ShardAddress SHARD_B = new ShardAddress(NODE_B, 1);
    public static final long NEVER_EXPIRES = 0xFFFF_FFFFL;
    public static final long START_MILLIS = 1_000_000;

    public static final SpillPlanner.Budget BUDGET = new SpillPlanner.Budget(0, 1 << 20, 0);

    public final BucketLimits limits;
    public final TestDisk disk = new TestDisk();

    /** The outbox entries that all batches have created. */
    public final List<OutboxEntry> outbox = new ArrayList<>();

    /** The owner's incarnation. */
    public long self = 1;

    /** The owner's decision for each batch. */
    public @Nullable Spill spill;

    /** The owner's limits after a change at runtime. */
    public @Nullable BucketLimits active;

    public @Nullable DeliveryBudget delivery;

    public Bucket owner;
    public Bucket backup;
    public MemoryPressure room = MemoryPressure.ALL;

    public @Nullable QueueObserver watch;

    public ShardAddress sender = SHARD_A;
    public long nowMillis = START_MILLIS;
    public BatchResult lastResult =
            new BatchResult(List.of(), new RouteDelta(0, false, List.of(), List.of()), List.of());
    private final Map<ShardAddress, Long> sequences = new HashMap<>();

    public int format = FormatVersion.NEWEST;

    long nextFeed = 1;
    private @Nullable Random dormancy;

    public TestBucket() {
        this(BucketLimits.DEFAULT);
    }

    public TestBucket(BucketLimits limits) {
        this.limits = limits;
        owner = new Bucket(limits);
        backup = new Bucket(limits);
        backup.keepDecoded(0); // every comparison of the replicas then also checks dormant sessions
    }

    /** Keeps a new bucket at format version 8, whose groups offer and transfer messages instead of lending them. */
    public TestBucket beforeLoans() {
        format = ReplayedFormat.GROUP_LOANS - 1;
        return this;
    }

    /** Has the owner keep other sessions decoded at each batch, which changes its statistics but not its state. */
    public TestBucket varyingDormancy(long seed) {
        dormancy = new Random(seed);
        return this;
    }

    /** Returns the n-th outbox or QoS 2 number of a bucket that began at {@link #START_MILLIS} in the newest format. */
    public static long number(int n) {
        return TimeScale.PUBLISH.numberAt(START_MILLIS) + n;
    }

    /** Returns an empty bucket of an earlier release, as a recovery has it before the upgrade. */
    public static Bucket startingAt(int format, long self, BucketLimits limits) {
        Bucket bucket = new Bucket(limits);
        startAt(bucket, format, self, limits);
        return bucket;
    }

    /** Begins the first generation as those releases did: the numbers start at 1, and not at the time. */
    private static void startAt(Bucket empty, int format, long self, BucketLimits limits) {
        empty.continueFrom(BucketVersion.ZERO, format);
        BucketVersion first = BucketVersion.ZERO.next(false, ApplyContext.STANDALONE_TERM);
        ReplicationStep step = new ReplicationStep(
                self, 0, BucketVersion.ZERO, first, limits, 0, MemoryPressure.ALL, null, null, format, false);
        assertThat(empty.replicate(
                        new Batch(new ShardAddress(NODE_A, 99), 1, 0, List.of(new Command.ReadNodes())), step))
                .isTrue();
    }

    public ApplyContext applyContext() {
        if (format < FormatVersion.OLDEST && owner.version().equals(BucketVersion.ZERO)) {
            startAt(owner, format, self, limits);
            startAt(backup, format, self, limits);
        }
        if (dormancy != null) {
            owner.keepDecoded(Math.max(0, dormancy.nextInt(-4, 12)));
        }
        return new ApplyContext(
                self,
                ApplyContext.STANDALONE_TERM,
                true,
                node -> true,
                nowMillis,
                room,
                watch,
                spill,
                active,
                delivery,
                format);
    }

    /** Applies a batch on both replicas, and compares them with each other and with a copy. */
    public BatchResult batch(Command... commands) {
        long sequence = sequences.merge(sender, 1L, Long::sum);
        Batch batch = new Batch(sender, sequence, nowMillis, List.of(commands));
        BatchOutcome.Applied applied = (BatchOutcome.Applied) owner.apply(batch, applyContext());
        assertThat(backup.replicate(throughCodec(batch), applied.step())).isTrue();
        record(applied.result());
        if (owner.format() < FormatVersion.OLDEST) { // it has no snapshots
            assertThat(backup.statistics().queues())
                    .isEqualTo(owner.statistics().queues());
            return lastResult;
        }
        long digest = owner.digest();
        assertThat(backup.digest()).isEqualTo(digest);
        assertThat(copy(owner, limits).digest()).isEqualTo(digest);
        return lastResult;
    }

    /** Applies a batch without comparing the replicas, for tests with many batches. */
    @SuppressWarnings("unchecked") // the caller names the type that it expects
    public <T extends Result> T runQuietly(Command command) {
        long sequence = sequences.merge(sender, 1L, Long::sum);
        Batch batch = new Batch(sender, sequence, nowMillis, List.of(command));
        BatchOutcome.Applied applied = (BatchOutcome.Applied) owner.apply(batch, applyContext());
        assertThat(backup.replicate(batch, applied.step())).isTrue();
        record(applied.result());
        return (T) applied.result().results().get(0);
    }

    private void record(BatchResult result) {
        disk.store(owner, backup);
        outbox.addAll(result.outbox());
        lastResult = result;
    }

    /** Moves all waiting messages to disk. */
    public void spillAll(int chunkBytes) {
        spill = new Spill(0, chunkBytes);
        batch(new Command.ReadNodes());
        spill = null;
    }

    /** Loads until the planner requests nothing that can be read, and returns the number of loads. */
    public int loadAll() {
        owner.spilled().review(BUDGET);
        for (int loads = 0; loads < 1_000; loads++) {
            List<QueuePart> parts = disk.execute(owner.spilled().plan(BUDGET));
            if (parts.isEmpty()) {
                return loads;
            }
            batch(new MaintenanceCommand.LoadSpilled(parts));
        }
        throw new AssertionError("the planner never stops reading");
    }

    public Result.SessionOpened openQuietly(String clientId, long expirySeconds) {
        return runQuietly(new Command.OpenSession(
                clientId, sender, false, expirySeconds, 10, null, Command.OpenSession.IMMEDIATE));
    }

    public void closeQuietly(String clientId, long epoch) {
        runQuietly(new Command.CloseSession(clientId, epoch, -1, false, -1));
    }

    public Result.Appended publishQuietly(String topic, String text) {
        return runQuietly(new Command.Append(message(topic, text, QoS.AT_LEAST_ONCE), "publisher", null));
    }

    /** Applies one command. */
    @SuppressWarnings("unchecked") // the caller names the type that it expects
    public <T extends Result> T run(Command command) {
        return (T) batch(command).results().get(0);
    }

    /** Applies one command. */
    public Result answer(Command command) {
        return run(command);
    }

    /** Replaces both replicas by copies from their snapshots. That upgrades an earlier format. */
    public void restart() {
        owner.upgrade();
        backup.upgrade();
        format = Math.max(format, FormatVersion.OLDEST);
        owner = copy(owner, limits);
        backup = copy(backup, limits);
        backup.keepDecoded(0);
    }

    public void advanceSeconds(long seconds) {
        nowMillis += 1000 * seconds;
    }

    public Result.SessionOpened open(String clientId, boolean cleanStart, long expirySeconds) {
        return open(clientId, cleanStart, expirySeconds, 10, null);
    }

    public Result.SessionOpened open(
            String clientId, boolean cleanStart, long expirySeconds, int receiveMaximum, Will will) {
        return run(new Command.OpenSession(
                clientId, sender, cleanStart, expirySeconds, receiveMaximum, will, Command.OpenSession.IMMEDIATE));
    }

    /** Connects a client whose session never expires. */
    public Result.SessionOpened connect(String clientId) {
        return open(clientId, false, NEVER_EXPIRES);
    }

    public Result close(String clientId, long epoch) {
        return close(clientId, epoch, false, -1);
    }

    public Result close(String clientId, long epoch, boolean publishWill, long lastSent) {
        return run(new Command.CloseSession(clientId, epoch, -1, publishWill, lastSent));
    }

    public Result subscribe(String clientId, long epoch, String filter, QoS qos) {
        return subscribe(clientId, epoch, subscription(filter, qos));
    }

    public Result subscribe(String clientId, long epoch, Subscription... subscriptions) {
        return run(new Command.Subscribe(clientId, epoch, List.of(subscriptions)));
    }

    public Result.Appended publish(String topic, String text) {
        return publish(message(topic, text, QoS.AT_LEAST_ONCE));
    }

    public Result.Appended publish(Message message) {
        return run(new Command.Append(message, "publisher", null));
    }

    public Result.Dispatched acknowledge(String clientId, long epoch, long... released) {
        return run(new Command.Acknowledge(clientId, epoch, released, new long[0]));
    }

    public Result.Dispatched received(String clientId, long epoch, long... received) {
        return run(new Command.Acknowledge(clientId, epoch, new long[0], received));
    }

    public Result.Dispatched fetch(String clientId, long epoch, long from) {
        return run(new Command.Fetch(clientId, epoch, from));
    }

    public Result.SessionDescription describe(String clientId) {
        Result.SessionDescribed described = run(new Command.DescribeSession(clientId));
        return described.session();
    }

    public List<OutboxEntry> tick() {
        Result.TickResult ticked = run(new Command.Tick());
        return ticked.outbox();
    }

    public Message message(String topic, String text, QoS qos) {
        return message(topic, text, qos, false, Message.NEVER);
    }

    public Message message(String topic, String text, QoS qos, boolean retain, long expiresAtMillis) {
        return new Message(
                topic,
                text.getBytes(StandardCharsets.UTF_8),
                qos,
                retain,
                Properties.EMPTY,
                nowMillis,
                expiresAtMillis);
    }

    public Will will(String topic, long delaySeconds) {
        return new Will(message(topic, "gone", QoS.AT_LEAST_ONCE), delaySeconds, -1);
    }

    public static Subscription subscription(String filter, QoS qos) {
        return new Subscription(filter, qos, false, false, 0, 0);
    }

    /** The will of an outbox entry. */
    public static OutboxEffect.PublishWill will(OutboxEntry entry) {
        return (OutboxEffect.PublishWill) entry.effect();
    }

    public static String text(Message message) {
        return new String(message.payload(), StandardCharsets.UTF_8);
    }

    public static List<String> texts(List<QueueEntry> entries) {
        List<String> texts = new ArrayList<>();
        entries.forEach(entry -> texts.add(text(entry.message())));
        return texts;
    }

    public static List<Long> sequences(List<QueueEntry> entries) {
        List<Long> sequences = new ArrayList<>();
        entries.forEach(entry -> sequences.add(entry.sequence()));
        return sequences;
    }

    public static Batch throughCodec(Batch batch) {
        ByteWriter out = new ByteWriter(256);
        BatchCodec.write(batch, out);
        return BatchCodec.readBatch(new ByteReader(out.array(), 0, out.size()));
    }

    public static Bucket copy(Bucket bucket, BucketLimits limits) {
        ByteWriter out = new ByteWriter(256);
        bucket.write(out);
        return Bucket.restore(new ByteReader(out.array(), 0, out.size()), limits);
    }
}
