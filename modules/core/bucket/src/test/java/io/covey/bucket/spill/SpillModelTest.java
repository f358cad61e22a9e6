package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.ModelBucket;
import io.covey.bucket.RandomCommands;
import io.covey.bucket.TestBucket;
import io.covey.bucket.TestMember;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A bucket that spills at random must deliver what a twin in memory delivers. {@link TestBucket} compares it with its
 * backup, its snapshot and the backup's chunks after each batch. {@code -Dcovey.spill.seeds=N} runs more seeds.
 */
@Tag("slow")
class SpillModelTest {
    private static final int SEEDS = Integer.getInteger("covey.spill.seeds", 6);
    private static final int STEPS = 500;
    private static final String GROUP = "$share/g/a";
    private static final List<String> CLIENTS = List.of("c0", "c1", "c2");

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void aSpillingBucketDeliversLikeItsTwinInMemory(int format) {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThatCode(new Twins(seed, format)::play).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    void anyCommandKeepsTheReplicasEqualAndTheAccountsExact(int format) {
        for (int seed = 0; seed < SEEDS; seed++) {
            int current = seed;
            assertThatCode(() -> playAnyCommands(current, format))
                    .as("seed %d", seed)
                    .doesNotThrowAnyException();
        }
    }

    /** Restoring a snapshot recomputes all totals, so it detects any that has drifted. */
    private static void playAnyCommands(int seed, int format) {
        RandomCommands commands = new RandomCommands(seed);
        BucketLimits limits = new BucketLimits(seed % 2 == 0 ? 12 : 200, 1 << 30, 1L << 40, 1)
                .withQueueOverflow(QueueOverflow.of(seed % 3))
                .withAudienceMin(seed % 4 == 3 ? BucketLimits.AUDIENCE_MIN : 1 + seed / 4 % 2);
        TestBucket bucket = new TestBucket(limits).varyingDormancy(seed);
        bucket.format = format;
        ModelBucket model = new ModelBucket(limits);
        RandomSpills spills = new RandomSpills(commands.random, bucket);
        for (int i = 0; i < STEPS; i++) {
            spills.disturb();
            bucket.nowMillis += commands.random.nextInt(8) == 0 ? commands.random.nextInt(2_000) : 0;
            model.begin(bucket.nowMillis);
            if (i % 4 == 0) {
                bucket.batch(commands.shared(bucket.nowMillis), commands.shared(bucket.nowMillis));
            } else if (i % 15 == 0) {
                bucket.batch(onAQueue(commands, bucket, spills));
            } else {
                Command command = commands.next(model, commands.shard(), bucket.nowMillis);
                model.apply(command);
                bucket.batch(command);
            }
            Bucket restored = TestBucket.copy(bucket.owner, limits);
            assertThat(restored.statistics().queues())
                    .isEqualTo(bucket.owner.statistics().queues());
            assertThat(totalsOf(restored.spilled())).isEqualTo(totalsOf(bucket.owner.spilled()));
        }
        assertThat(bucket.disk.writtenBytes).isPositive();
    }

    private static List<Long> totalsOf(SpillPlanner spilled) {
        return List.of(
                spilled.messages(),
                spilled.diskBytes(),
                spilled.spillableBytes(),
                spilled.referenced().messages());
    }

    private static Command onAQueue(RandomCommands commands, TestBucket bucket, RandomSpills spills) {
        RandomGenerator random = commands.random;
        String clientId = RandomCommands.CLIENTS[random.nextInt(RandomCommands.CLIENTS.length)];
        spills.submitLater(
                bucket.backup.spilled().planEviction(new QueueName(clientId, false), random.nextInt(900), 1));
        return switch (random.nextInt(6)) {
            case 0, 1 -> new MaintenanceCommand.ReadQueue(clientId, random.nextBoolean(), 5);
            case 2 -> new MaintenanceCommand.PinQueue(clientId);
            case 3 -> new MaintenanceCommand.PurgeQueue(clientId, random.nextBoolean() ? List.of() : List.of(1L));
            case 4 ->
                random.nextBoolean()
                        ? new MaintenanceCommand.EvictMessages(500)
                        : new SpaceCommand.EvictQueues(
                                List.of(new SpaceCommand.EvictQueues.Victim(new QueueName(clientId, false), 500)), 0);
            default -> new MaintenanceCommand.EnforceLimits(TestBucket.NEVER_EXPIRES);
        };
    }

    /**
     * Both buckets get the same commands. The spilling one dispatches later, so clients acknowledge only what it has
     * dispatched, and time passes only while they are offline.
     */
    private static final class Twins {
        private final RandomCommands commands;
        private final RandomGenerator random;
        private final TestBucket spilling;
        private final TestBucket twin;
        private final RandomSpills spills;
        private final boolean expires;
        private final boolean limited;
        private final Map<String, Long> epochs = new TreeMap<>();

        /** The group's member in the spilling bucket and in its twin, if groups lend. */
        private final List<TestMember> members = new ArrayList<>();

        Twins(int seed, int format) {
            commands = new RandomCommands(seed);
            random = commands.random;
            expires = seed % 2 == 0;
            limited = seed % 4 == 1;
            BucketLimits limits = limited
                    ? new BucketLimits(40, 6_000, 1L << 40, 2)
                            .withQueueOverflow(random.nextBoolean() ? QueueOverflow.REFUSE : QueueOverflow.DROP_NEWEST)
                    : new BucketLimits(1 << 20, 1 << 30, 1L << 40, 2);
            spilling = new TestBucket(limits);
            twin = new TestBucket(limits);
            spilling.format = format;
            twin.format = format;
            spills = new RandomSpills(random, spilling);
        }

        void play() {
            both(new SharedCommand.Join(GROUP, "m", 1, 1, TestBucket.SHARD_A, false, QoS.EXACTLY_ONCE, 3, -1));
            if (twin.format >= ReplayedFormat.GROUP_LOANS) {
                List.of(spilling, twin).forEach(bucket -> members.add(TestMember.join(bucket, GROUP, "m", 3)));
            }
            CLIENTS.forEach(this::open);
            for (int i = 0; i < STEPS; i++) {
                spills.disturb();
                step(CLIENTS.get(random.nextInt(CLIENTS.size())));
                compareTotals();
            }
            spilling.spill = null;
            CLIENTS.stream().filter(clientId -> !epochs.containsKey(clientId)).forEach(this::open);
            for (int i = 0;
                    i < 4 * STEPS && spilling.owner.statistics().queues().messages() > 0;
                    i++) {
                spilling.loadAll();
                CLIENTS.forEach(this::consume);
                consumeGroup();
            }
            assertThat(spilling.disk.writtenBytes).isPositive();
            assertThat(spilling.owner.statistics().queues()).isEqualTo(new BucketStatistics.QueueTotals(0, 0));
            assertThat(spilling.owner.statistics()).isEqualTo(twin.owner.statistics());
            assertThat(totalsOf(spilling.owner.spilled())).containsOnly(0L);
            assertThat(offers(spilling)).isEqualTo(offers(twin));
        }

        private Result both(Command command) {
            twin.runQuietly(command);
            return spilling.answer(command);
        }

        private void step(String clientId) {
            int kind = random.nextInt(100);
            if (kind < 55) {
                publish();
            } else if (kind < 65) {
                consumeGroup();
            } else if (kind < 67) {
                List.copyOf(epochs.keySet()).forEach(this::close);
                spilling.nowMillis += random.nextInt(5_000);
                twin.nowMillis = spilling.nowMillis;
                both(new Command.Tick());
            } else if (epochs.containsKey(clientId)) {
                if (kind < 95) {
                    consume(clientId);
                } else {
                    close(clientId);
                }
            } else if (kind < 78) {
                open(clientId);
            } else if (kind == 99 && !expires) { // a purge does not count the expired messages on disk
                both(new MaintenanceCommand.PurgeQueue(clientId, List.of()));
            }
        }

        /**
         * The group gets no expiring messages, because its member is never offline. It gets none under a limit, which
         * does not count the messages that the twin has already offered.
         */
        private void publish() {
            Message drawn = commands.message(spilling.nowMillis, 1 + random.nextInt(2));
            long expiry = expires ? drawn.expiresAtMillis() : Message.NEVER;
            Message message = new Message(
                    drawn.topic(),
                    drawn.payload(),
                    drawn.qos(),
                    drawn.retain(),
                    drawn.properties(),
                    spilling.nowMillis,
                    expiry);
            boolean shared = !limited && expiry == Message.NEVER && random.nextBoolean();
            both(new Command.Append(message, "p", null, shared ? List.of(GROUP) : List.of()));
        }

        private void open(String clientId) {
            Result.SessionOpened opened = (Result.SessionOpened) both(new Command.OpenSession(
                    clientId,
                    TestBucket.SHARD_A,
                    false,
                    TestBucket.NEVER_EXPIRES,
                    1 + random.nextInt(4),
                    null,
                    Command.OpenSession.IMMEDIATE));
            epochs.put(clientId, opened.epoch());
            Subscription subscription = new Subscription(
                    random.nextBoolean() ? "#" : "a/#",
                    QoS.of(1 + random.nextInt(2)),
                    false,
                    random.nextBoolean(),
                    0,
                    random.nextInt(3));
            both(new Command.Subscribe(clientId, opened.epoch(), List.of(subscription)));
        }

        private void close(String clientId) {
            long lastSent = Math.max(0, fetch(clientId).nextSequence() - 1 - random.nextInt(3));
            both(new Command.CloseSession(
                    clientId, Objects.requireNonNull(epochs.remove(clientId)), -1, false, lastSent));
        }

        /** Returns the entries in flight, which must be the first of the twin's. */
        private Result.Dispatched fetch(String clientId) {
            Command fetch = new Command.Fetch(clientId, Objects.requireNonNull(epochs.get(clientId)), 0);
            Result.Dispatched actual = spilling.runQuietly(fetch);
            List<String> expected =
                    render(twin.<Result.Dispatched>runQuietly(fetch).entries());
            assertThat(render(actual.entries()))
                    .isEqualTo(expected.stream().limit(actual.entries().size()).toList());
            return actual;
        }

        private void consume(String clientId) {
            long[] released = fetch(clientId).entries().stream()
                    .limit(1 + random.nextInt(6))
                    .mapToLong(QueueEntry::sequence)
                    .toArray();
            both(new Command.Acknowledge(
                    clientId, Objects.requireNonNull(epochs.get(clientId)), released, new long[0]));
        }

        private void consumeGroup() {
            if (!members.isEmpty()) {
                List<String> lent = members.get(0).fetch();
                assertThat(lent).isEqualTo(members.get(1).fetch(lent.size()));
                members.forEach(TestMember::complete);
                return;
            }
            long[] numbers = LongStream.rangeClosed(1, spilling.outbox.size())
                    .skip(Math.max(0, spilling.outbox.size() - 3))
                    .toArray();
            both(new SharedCommand.SettleOffers(GROUP, "m", 1, numbers, new long[0]));
            both(new Command.FinishOutbox(numbers));
        }

        /** Expired messages leave the disk later than memory, so they are compared only at the end. */
        private void compareTotals() {
            if (!expires) {
                BucketStatistics actual = spilling.owner.statistics();
                assertThat(actual.queues()).isEqualTo(twin.owner.statistics().queues());
                assertThat(actual.losses()).isEqualTo(twin.owner.statistics().losses());
            }
        }

        private static List<String> offers(TestBucket bucket) {
            return bucket.outbox.stream()
                    .map(entry -> render(((OutboxEffect.OfferToConnection) entry.effect()).message()))
                    .toList();
        }

        private static List<String> render(List<QueueEntry> entries) {
            List<String> rendered = new ArrayList<>();
            for (QueueEntry entry : entries) {
                rendered.add(entry.sequence() + " " + entry.qos() + " " + entry.dup() + " "
                        + entry.delivery().retain()
                        + Arrays.toString(entry.delivery().subscriptionIds()) + render(entry.message()));
            }
            return rendered;
        }

        private static String render(Message message) {
            ByteWriter out = new ByteWriter(64);
            message.write(out);
            return TestBucket.text(message) + " " + Arrays.hashCode(out.toByteArray());
        }
    }
}
