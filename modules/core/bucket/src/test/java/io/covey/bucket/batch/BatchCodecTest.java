package io.covey.bucket.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.ModelBucket;
import io.covey.bucket.RandomCommands;
import io.covey.bucket.RandomGroupCommands;
import io.covey.bucket.TestBucket;
import io.covey.bucket.chunk.QueuePart;
import io.covey.bucket.chunk.RunFront;
import io.covey.bucket.chunk.RunId;
import io.covey.bucket.chunk.RunSize;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupQueuesQuery;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.RankedQuery;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.loan.LoanGrant;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.BucketVersion;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DeliveryWait;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.bucket.tenant.DeferralPath;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.RoutePage;
import io.covey.routing.ShardAddress;
import io.covey.routing.ShardRoute;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Written batches and results are read again without a difference. */
class BatchCodecTest {
    private static final long SEED = 558L;
    private static final int BATCHES = 3_000;

    /** A message caches its encoded PUBLISH header when a queue checks its size. */
    private static final String CACHES = ".*(firstHead|heads)";

    private static byte[] bytes(Batch batch) {
        ByteWriter out = new ByteWriter(16);
        BatchCodec.write(batch, out);
        return out.toByteArray();
    }

    private static byte[] bytes(BatchResult result) {
        ByteWriter out = new ByteWriter(16);
        BatchCodec.write(result, out);
        return out.toByteArray();
    }

    private static BatchResult result(Result... results) {
        return new BatchResult(List.of(results), new RouteDelta(3, false, List.of(), List.of()), List.of());
    }

    @Test
    @Tag("slow")
    void groupCommandsAndTheirResultsAreReadAsTheyWereWritten() {
        assertThat(roundTrips(new RandomGroupCommands(new RandomCommands(SEED))))
                .contains(GroupCommand.class.getPermittedSubclasses())
                .contains(GroupUpdate.class.getPermittedSubclasses())
                .contains(Result.Redirected.class, Result.Settled.class, LoanGrant.class);
    }

    @Test
    @Tag("slow")
    void theCommandsOfDeclaredGroupsAreReadAsTheyWereWritten() {
        assertThat(roundTrips(new RandomGroupCommands(new RandomCommands(SEED)).withDeclarations()))
                .contains(DeclarationCommand.class.getPermittedSubclasses())
                .contains(Result.HistoryCounted.class);
    }

    /** Returns the classes of the commands, results and updates that have passed the codec. */
    private static Set<Class<?>> roundTrips(RandomGroupCommands groups) {
        TestBucket bucket = new TestBucket();
        Map<Class<?>, Integer> seen = new HashMap<>();
        for (int i = 1; i <= 1_000; i++) {
            Batch batch =
                    new Batch(TestBucket.SHARD_A, i, i, i == 900 ? groups.leaveAll() : groups.next(bucket.nowMillis));
            BatchResult result = ((BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext())).result();
            groups.learn(result);
            BatchResult read = BatchCodec.readResult(new ByteReader(bytes(result)));
            assertThat(bytes(read)).isEqualTo(bytes(result));
            assertThat(read.outbox())
                    .usingRecursiveComparison()
                    .ignoringFieldsMatchingRegexes(CACHES)
                    .isEqualTo(result.outbox());
            assertThat(bytes(TestBucket.throughCodec(batch))).isEqualTo(bytes(batch));

            List<Object> contents = new ArrayList<>(batch.commands());
            contents.addAll(result.results());
            contents.addAll(result.loans());
            result.outbox()
                    .forEach(entry -> contents.add(
                            entry.effect() instanceof OutboxEffect.UpdateGroup each ? each.update() : entry.effect()));
            contents.forEach(each -> seen.merge(each.getClass(), 1, Integer::sum));
            if (contents.stream().anyMatch(each -> seen.getOrDefault(each.getClass(), 0) <= 40)) {
                assertThat(TestBucket.throughCodec(batch))
                        .usingRecursiveComparison()
                        .ignoringFieldsMatchingRegexes(CACHES)
                        .isEqualTo(batch);
                assertThat(read)
                        .usingRecursiveComparison()
                        .ignoringFieldsMatchingRegexes(CACHES)
                        .isEqualTo(result);
            }
        }
        return seen.keySet();
    }

    @ParameterizedTest
    @ValueSource(ints = {FormatVersion.OLDEST, FormatVersion.NEWEST})
    @Tag("slow")
    void randomBatchesAndTheirResultsAreReadAsTheyWereWritten(int format) {
        RandomCommands random = new RandomCommands(SEED);
        ModelBucket model = new ModelBucket(BucketLimits.DEFAULT);
        TestBucket bucket = new TestBucket();
        bucket.format = format;
        Set<Class<?>> commands = new HashSet<>();
        Set<Class<?>> results = new HashSet<>();
        long epoch = 0;
        for (int i = 1; i <= BATCHES; i++) {
            Command command = i % 100 == 0 ? random.nodeGone() : random.next(model, random.shard(), i);
            command = i % 101 == 0 ? new Command.ReadRoutes() : command;
            command = i % 103 == 0
                    ? new Command.Reconcile(List.of(new Command.Reconcile.ConnectionProgress("c" + i, i, 2L * i)))
                    : command;
            model.begin(i);
            command = i % 7 == 0 ? random.shared(i) : command;
            command = i % 23 == 0 ? random.maintenance() : command;
            command = i % 31 == 0 ? random.prepare() : command;
            command = i == 301 ? new SpaceCommand.MeasureReceivers("a", QoS.AT_LEAST_ONCE, "c0") : command;
            command = i == 302 ? new SpaceCommand.MeasureGroup("$share/g/a") : command;
            // last, because they raise the format
            command = i == BATCHES - 20
                    ? new SpaceCommand.EvictQueues(
                            List.of(new SpaceCommand.EvictQueues.Victim(new QueueName("c0", false), 500)), 0)
                    : command;
            command = i == BATCHES - 1 ? new Command.BindSession("c0", "ann") : command;
            command = i == BATCHES - 2 ? new MaintenanceCommand.PurgeOldest("c0", 2, i) : command;
            command = i == BATCHES - 7 ? new MaintenanceCommand.DeleteUnchanged("c0", 0, 2, i) : command;
            command = i == BATCHES - 4 ? new MaintenanceCommand.ReadQueueAfter("c0", 1, 3) : command;
            command = i == BATCHES - 13 ? new MaintenanceCommand.ReadFlows("c0") : command;
            command = i == BATCHES - 19 ? new MaintenanceCommand.CountTenantHistory("acme") : command;
            command = i == BATCHES - 10 ? new MaintenanceCommand.ContinueFlows("c0", 2, 4) : command;
            command = i == BATCHES - 11 ? new Command.FinishRetained("c0", 1, List.of("a")) : command;
            command = i == BATCHES - 5 ? new MaintenanceCommand.ReadDelayed(new DelayedKey(i, 1)) : command;
            command = i > BATCHES - 100 && i % 3 == 0 ? random.move(i, i) : command;
            command = i == BATCHES - 23 ? new Command.RecordFreeIds("c0", 1, i) : command;
            command = i == BATCHES - 16
                    ? new MaintenanceCommand.Recall(
                            i,
                            new RecallSelector("i", "a/#", "", i),
                            new SessionSelection("c*", true, -1),
                            true,
                            false,
                            RecallScope.UNSENT)
                    : command;
            command = i == BATCHES - 17
                    ? new MaintenanceCommand.ImportStep(
                            new UUID(1, 2),
                            0,
                            1,
                            false,
                            new ImportItem.Publish(new Message(
                                    "t", new byte[1], QoS.EXACTLY_ONCE, false, Properties.EMPTY, 1, Message.NEVER)))
                    : command;
            if (i % 7 == 0 && command instanceof Command.Append plain) {
                command = i % 2 == 0
                        ? new Command.Append(plain.message(), plain.publisher(), plain.origin(), plain.shared(), i)
                        : new Command.ChoosePaths(
                                "$sink/a/0", true, List.of(Optional.empty(), Optional.ofNullable(plain.origin())));
            }
            command = i % 90 == 0
                    ? new Command.AppendToSinks(
                            List.of(new Command.AppendToSinks.Row("$sink/a/0", random.message(i, 1))),
                            DeduplicationId.ofClient("p", 1, i, 1))
                    : command;
            command = i == BATCHES - 9
                    ? new Command.OpenSession("w", random.shard(), false, 60, 10, null, Command.OpenSession.IMMEDIATE)
                    : command;
            command = i == BATCHES - 8 ? new Command.Withhold("w", epoch, 1, new long[0], 0, 0, true, 1) : command;
            if (!(command instanceof Command.ReadRoutes)
                    && !(command instanceof Command.Withhold)
                    && !(command instanceof Command.AppendToSinks)
                    && !(command instanceof Command.ChoosePaths)
                    && !(command instanceof Command.PrepareSession)
                    && !(command instanceof Command.BindSession)
                    && !(command instanceof Command.FinishRetained)
                    && !(command instanceof Command.Reconcile)
                    && !(command instanceof Command.RecordFreeIds)
                    && !(command instanceof SharedCommand)
                    && !(command instanceof SpaceCommand)
                    && !(command instanceof MaintenanceCommand)) {
                model.apply(command);
            }
            Batch batch = new Batch(new ShardAddress(Long.MAX_VALUE - 5, 3), i, i, List.of(command));
            BatchOutcome.Applied applied = (BatchOutcome.Applied) bucket.owner.apply(batch, bucket.applyContext());

            byte[] written = bytes(batch);
            Batch read = BatchCodec.readBatch(new ByteReader(written));
            assertThat(bytes(read)).isEqualTo(written);
            byte[] answer = bytes(applied.result());
            BatchResult readAnswer = BatchCodec.readResult(new ByteReader(answer));
            assertThat(bytes(readAnswer)).isEqualTo(answer);
            if (i % 30 == 0) {
                // Equal bytes could hide a field that is never written; this compares the fields themselves.
                assertThat(read).usingRecursiveComparison().isEqualTo(batch);
                assertThat(readAnswer).usingRecursiveComparison().isEqualTo(applied.result());
            }
            epoch = applied.result().results().get(0) instanceof Result.SessionOpened opened ? opened.epoch() : epoch;
            commands.add(command.getClass());
            results.add(applied.result().results().get(0).getClass());
        }
        Set<Class<?>> all = new HashSet<>(List.of(Command.class.getPermittedSubclasses()));
        all.remove(Command.SharedBase.class);
        all.addAll(List.of(SharedCommand.class.getPermittedSubclasses()));
        all.remove(Command.EventBase.class); // EventLogTest sends these through the codec
        all.remove(Command.DelayedBase.class); // DelayedStoreTest does
        all.remove(Command.AccessBase.class); // GoldenBytesTest does
        all.remove(Command.DeleteRetained.class); // likewise

        all.remove(Command.SpaceBase.class);
        all.addAll(List.of(SpaceCommand.class.getPermittedSubclasses()));
        all.remove(Command.MaintenanceBase.class);
        all.addAll(List.of(MaintenanceCommand.class.getPermittedSubclasses()));
        all.remove(MaintenanceCommand.PurgeUserLetters.class); // GoldenBytesTest reads it, and its result
        assertThat(commands).isEqualTo(all);
        results.add(Result.UserLettersPurged.class);
        results.add(Result.QuotaExceeded.class); // needs a full bucket; written below
        results.add(Result.QueueOnDisk.class); // needs a spilled queue; written below
        results.add(Result.MessageIdClaimed.class); // the result of an event command; written below
        results.add(Result.Superseded.class); // needs format 15
        results.add(Result.HistoryCounted.class); // the result of a declared group; see above
        results.add(Result.DelayedCancelled.class); // DelayedStoreTest reads it from snapshots
        results.addAll(List.of(Result.Redirected.class, Result.Settled.class)); // results of group commands; see above
        results.addAll(List.of(Result.Owners.class, Result.RestrictedSessions.class)); // GoldenBytesTest reads these
        Set<Class<?>> answers = new HashSet<>(List.of(Result.class.getPermittedSubclasses()));
        answers.remove(Result.MaintenanceResult.class);
        answers.addAll(List.of(Result.MaintenanceResult.class.getPermittedSubclasses()));
        assertThat(results).isEqualTo(answers);
    }

    @Test
    void extremeValuesAreReadAsTheyWereWritten() {
        Batch batch = new Batch(
                new ShardAddress(-1, 0),
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                List.of(
                        new Command.OpenSession(
                                "",
                                new ShardAddress(0, 65_535),
                                true,
                                0xFFFF_FFFFL,
                                65_535,
                                null,
                                Command.OpenSession.IMMEDIATE),
                        new Command.OpenSession("o", TestBucket.SHARD_A, false, 0, 1, null, Long.MAX_VALUE),
                        new Command.CloseSession("\u00e4\ud83d\ude00", Long.MAX_VALUE, -1, true, -1),
                        new Command.Acknowledge("c", 1, new long[] {Long.MAX_VALUE, 0, 5}, new long[] {3, 2, 1}),
                        new Command.NodeDeparted(Long.MIN_VALUE),
                        new Command.FinishOutbox(new long[0])));
        assertThat(BatchCodec.readBatch(new ByteReader(bytes(batch))))
                .usingRecursiveComparison()
                .isEqualTo(batch);

        BatchResult result = result(
                new Result.QuotaExceeded(QuotaReason.BUCKET),
                new Result.SessionDescribed(new Result.SessionDescription(
                        "c",
                        1,
                        null,
                        0xFFFF_FFFFL,
                        -1,
                        List.of(),
                        new Result.QueueStatistics(0, Long.MAX_VALUE, -1, 0, 1, 2),
                        3)),
                new Result.SessionDescribed(null),
                new Result.QueueOnDisk(),
                new Result.MessageIdClaimed(Long.MAX_VALUE, 1, true, "c"),
                new Result.RankedSlice(3, List.of(new RankedQuery.RetainedTopic("a", 7)), true, "a"),
                new Result.Ranked(
                        9,
                        List.of(
                                new Result.SessionSummary("c", false, 1, 2, 3, 4, 5, 6),
                                new Result.MatchingSubscription("c", true, "a/#", 2),
                                new RankedQuery.GroupSummary("$share/g/a", 1, 2, 3, 4, 5, -1),
                                new DeclaredGroupsQuery.Item("$share/g/a", null, 1, 2, new GroupSize(3, 4, 5, 6), 7, 8),
                                new RankedQuery.RetainedTopic("a", 7),
                                new GroupQueuesQuery.Queue(
                                        0,
                                        new GroupQueuesQuery.Home(
                                                SharedStrategy.STICKY,
                                                GroupQueuesQuery.Spreading.SPREAD,
                                                SharedStrategy.HASH_TOPIC,
                                                "a"),
                                        new GroupSize(1, 2, 3, 4),
                                        5,
                                        List.of(new GroupQueuesQuery.Member("a", 1, 2, 3, 4, 5))),
                                new RankedQuery.Branch("a", true, 8))),
                new Result.AdminChanges(List.of(), 7, true, 3),
                new Result.RoutesRead(
                        new RoutePage(RoutePage.Kind.CHANGES, 7, 8, -9, 0, List.of(new ShardRoute("g", 1)))),
                new Result.WillPage(List.of(), 7),
                new Result.PathsChosen(List.of(DeferralPath.values())),
                new Result.SinksAppended(
                        7, List.of(new Result.SinksAppended.Dispatch(1, TestBucket.SHARD_B, 2, 3)), QuotaReason.NODE),
                new Result.SinkQueueList(List.of(new Result.SinkQueueList.Queue("q", "t", 1, true, 2, 3, 4, -1))),
                new Result.QueuesLoaded(
                        List.of(new Result.QueuesLoaded.Consumer(TestBucket.SHARD_B, "c", Long.MAX_VALUE))),
                new Result.NodeList(List.of(Long.MIN_VALUE, Long.MAX_VALUE)),
                new Result.ConnectedElsewhere(new ShardAddress(-1, 65_535), Long.MAX_VALUE, Long.MAX_VALUE),
                new Result.SessionOpened(
                        1,
                        1,
                        false,
                        List.of(new Result.SupersededConnection(new ShardAddress(7, 1), 9)),
                        List.of(),
                        1,
                        List.of(),
                        List.of()),
                new Result.SessionOpened(2, 1, true, List.of(), List.of(), 5, List.of(), List.of(), List.of(), 9),
                new Result.Reconciled(
                        List.of("a"),
                        List.of(),
                        List.of(new Result.Reconciled.Waiting(
                                "b", new DeliveryWait(DeliveryWait.Cause.DELIVERY_BUDGET, "c")))));
        assertThat(BatchCodec.readResult(new ByteReader(bytes(result))))
                .usingRecursiveComparison()
                .isEqualTo(result);
    }

    @Test
    void aLoadIsReadAsItWasWritten() {
        SpilledEntry entry =
                new SpilledEntry(new RandomCommands(SEED).message(5, 2), 14, new int[] {1, 268_435_455}, 1L << 40);
        QueuePart part = new QueuePart(
                new QueueName("$share/g/a", true),
                new RunId(Long.MIN_VALUE, 1L << 50),
                1L << 40,
                Arrays.stream(QueuePart.Reason.values())
                        .map(reason -> new QueuePart.Drop(reason, 7, "t", 8))
                        .toList(),
                List.of(entry, entry),
                new RunSize(1L << 41, 10, 11),
                new RunFront(12, Message.NEVER, 13),
                true);
        Batch batch = new Batch(
                TestBucket.SHARD_A,
                1,
                1,
                List.of(new MaintenanceCommand.LoadSpilled(List.of(part, part)), new MaintenanceCommand.PinQueue("c")));

        assertThat(TestBucket.throughCodec(batch)).usingRecursiveComparison().isEqualTo(batch);
    }

    @Test
    void aStepWithASpillIsReadAsItWasWritten() {
        for (MemoryPressure pressure : MemoryPressure.values()) {
            ReplicationStep step = new ReplicationStep(
                    1,
                    2,
                    new BucketVersion(3, 4),
                    new BucketVersion(3, 5),
                    BucketLimits.DEFAULT.withExhaustedShares(pressure.ordinal()),
                    6,
                    pressure,
                    new Spill(1L << 40, Integer.MAX_VALUE),
                    new DeliveryBudget(1L << 40, 7, 3),
                    FormatVersion.NEWEST,
                    pressure.ordinal() % 2 == 0);
            ByteWriter out = new ByteWriter(16);
            step.write(out);

            assertThat(ReplicationStep.read(new ByteReader(out.toByteArray()))).isEqualTo(step);
        }
    }

    /** Reads a batch that a release with format 2 wrote. The bucket must apply it as that release did. */
    @Test
    void anEarlierFormatsConnectTakesOverAtOnce() {
        byte[] written =
                HexFormat.of().parseHex("0200000000000000020101c2843d0103016300000000000000020100ffffffff0f0a00");

        Batch read = BatchCodec.readBatch(new ByteReader(written));

        ShardAddress shard = new ShardAddress(2, 1);
        assertThat(read.commands())
                .containsExactly(new Command.OpenSession(
                        "c", shard, false, 0xFFFF_FFFFL, 10, null, Command.OpenSession.IMMEDIATE));
    }

    @Test
    void anotherFormatIsRefusedByName() {
        byte[] batch = bytes(new Batch(TestBucket.SHARD_A, 1, 1, List.of(new Command.Tick())));
        batch[0] = 4;
        assertThatThrownBy(() -> BatchCodec.readBatch(new ByteReader(batch)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessage("a batch has format 4, this release reads up to 3");

        byte[] result = bytes(result(new Result.Done()));
        result[0] = 4;
        assertThatThrownBy(() -> BatchCodec.readResult(new ByteReader(result)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessage("a batch's result has format 4, this release reads up to 3");
    }

    @Test
    void anUnknownCommandOrResultIsRefusedByName() {
        byte[] batch = bytes(new Batch(TestBucket.SHARD_A, 1, 1, List.of(new Command.Tick())));
        batch[batch.length - 1] = 127;
        assertThatThrownBy(() -> BatchCodec.readBatch(new ByteReader(batch)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining("a command");

        byte[] result = bytes(result(new Result.Done()));
        result[2] = 127;
        assertThatThrownBy(() -> BatchCodec.readResult(new ByteReader(result)))
                .isInstanceOf(UnknownFormatException.class)
                .hasMessageContaining("a result");
    }

    @Test
    void aListLongerThanItsBytesIsRefusedBeforeItIsMade() {
        ByteWriter out = new ByteWriter(16);
        out.u8(1).i64(1).varInt(0).varLong(1).varLong(1).varInt(Integer.MAX_VALUE);

        assertThatThrownBy(() -> BatchCodec.readBatch(new ByteReader(out.toByteArray())))
                .isInstanceOf(IndexOutOfBoundsException.class);
    }

    @Test
    void stepsAndVersionsAreReadAsTheyWereWritten() {
        ReplicationStep step = new ReplicationStep(
                Long.MAX_VALUE,
                7,
                new BucketVersion(3, 1L << 40),
                new BucketVersion(4, (1L << 40) + 1),
                BucketLimits.DEFAULT.withQueueOverflow(QueueOverflow.REFUSE).withCounts(1, 2, 3),
                1_700_000_000_000L,
                MemoryPressure.SESSIONS);
        ByteWriter out = new ByteWriter(16);
        step.write(out);

        assertThat(ReplicationStep.read(new ByteReader(out.toByteArray()))).isEqualTo(step);
        assertThat(step.after()).isGreaterThan(step.before());
        assertThat(new BucketVersion(2, 1)).isGreaterThan(new BucketVersion(1, 9));
    }
}
