package io.covey.bucket.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand.ImportStep;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Imported.Status;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class ImportsTest {
    private static final UUID ID = new UUID(1, 2);
    private static final int SESSIONS = 12;
    private static final int PARTS = 3;

    private final TestBucket bucket = new TestBucket();

    private List<ImportItem> items() {
        List<ImportItem> items = new ArrayList<>();
        for (int session = 0; session < SESSIONS; session++) {
            for (int part = 0; part < PARTS; part++) {
                Message message = bucket.message("t", "part " + part, QoS.AT_LEAST_ONCE);
                List<SpilledEntry> entries = List.of(new SpilledEntry(
                        message, ChunkFormat.flagsOf(QoS.AT_LEAST_ONCE, false, false, 0), new int[0], 0));
                items.add(
                        part > 0
                                ? new ImportItem.Queue("c" + session, entries)
                                : new ImportItem.Session(
                                        "c" + session,
                                        TestBucket.NEVER_EXPIRES,
                                        "",
                                        List.of(TestBucket.subscription("t", QoS.AT_LEAST_ONCE)),
                                        0,
                                        0,
                                        List.of(),
                                        entries));
            }
        }
        return items;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void runsThatAreInterruptedOrRejectedQueueEachMessageOnceAndInOrder(long seed) {
        Random random = new Random(seed);
        bucket.varyingDormancy(seed);
        bucket.close("c3", bucket.connect("c3").epoch());
        List<ImportItem> items = items();
        int runs = 8;
        for (int run = 1; run <= runs; run++) {
            int end = run == runs ? items.size() : random.nextInt(items.size());
            for (int i = 0; i < end; i++) {
                bucket.room = run < runs && random.nextInt(10) == 0 ? MemoryPressure.NOTHING : MemoryPressure.ALL;
                bucket.run(new ImportStep(ID, i, i + 1L, false, items.get(i)));
            }
            bucket.restart();
        }

        for (int session = 0; session < SESSIONS; session++) {
            assertThat(TestBucket.texts(bucket.connect("c" + session).entries()))
                    .as("c" + session)
                    .isEqualTo(session == 3 ? List.of() : List.of("part 0", "part 1", "part 2"));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void aRunReportsAsStoredExactlyWhatIsQueuedInOrder(long seed) {
        Random random = new Random(seed);
        List<ImportItem> items = items();
        List<Status> outcomes = new ArrayList<>();
        int runs = 6;
        for (int run = 1; run <= runs; run++) {
            outcomes.clear();
            int end = run == runs ? items.size() : random.nextInt(items.size());
            for (int i = 0; i < end; i++) {
                bucket.room = run < runs && random.nextInt(20) == 0 ? MemoryPressure.NOTHING : MemoryPressure.ALL;
                ImportItem item = run < runs && random.nextInt(3) == 0 ? new ImportItem.Skipped() : items.get(i);
                if (bucket.run(new ImportStep(ID, i, i + 1L, false, item)) instanceof Result.Imported result) {
                    outcomes.add(result.status());
                }
            }
            bucket.restart();
        }

        for (int session = 0; session < SESSIONS; session++) {
            List<Status> own = outcomes.subList(session * PARTS, (session + 1) * PARTS);
            assertThat(TestBucket.texts(bucket.connect("c" + session).entries()))
                    .as("c" + session + " " + own)
                    .startsWith("part 0")
                    .isEqualTo(IntStream.range(0, PARTS)
                            .filter(part -> own.get(part) == Status.IMPORTED || own.get(part) == Status.EARLIER)
                            .mapToObj(part -> "part " + part)
                            .toList());
        }
    }

    @Test
    void anUnreleasedPacketIdSurvivesARestartAndDoesNotHoldTheWatermark() {
        send(1, new ImportItem.Session("c", TestBucket.NEVER_EXPIRES, "", List.of(), 0, 0, List.of(9), List.of()));
        bucket.restart();
        long epoch = bucket.connect("c").epoch();

        Result.Qos2Received retry = bucket.run(new Command.ReceiveQos2("c", epoch, 9, false));
        Result.Qos2Received next = bucket.run(new Command.ReceiveQos2("c", epoch, 10, false));

        assertThat(retry.number()).isEqualTo(Result.PendingPubrel.IMPORTED);
        assertThat(next.floor()).isEqualTo(next.number()).isLessThan(Result.PendingPubrel.IMPORTED);
    }

    @Test
    void aClientThatHasContinuedSinceItsSessionWasSavedLosesNoNewMessage() {
        send(1, new ImportItem.Session("c", TestBucket.NEVER_EXPIRES, "", List.of(), 0, 0, List.of(9), List.of()));
        Result.SessionOpened opened = bucket.connect("c");

        Result.Qos2Received first = bucket.run(new Command.ReceiveQos2(
                "c", opened.epoch(), 9, false, false, new Command.ReceiveQos2.Content(7, false)));

        assertThat(first.repeated()).isFalse();
        assertThat(opened.staleIdsFrom()).isPositive();
    }

    private Status send(long number, ImportItem item) {
        return bucket.<Result.Imported>runQuietly(new ImportStep(ID, 0, number, false, item))
                .status();
    }

    private List<Status> sendFirst(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> send(i + 1L, items().get(i)))
                .toList();
    }

    @Test
    void aSessionIsImportedOnceItsConflictIsResolved() {
        bucket.close("c0", bucket.connect("c0").epoch());
        assertThat(sendFirst(4)).containsExactly(Status.EXISTS, Status.EXISTS, Status.EXISTS, Status.IMPORTED);
        assertThat(sendFirst(4)).containsExactly(Status.EXISTS, Status.SKIPPED, Status.SKIPPED, Status.EARLIER);

        bucket.close("c0", bucket.open("c0", true, 0).epoch());

        assertThat(sendFirst(6)).filteredOn(status -> status != Status.IMPORTED).containsExactly(Status.EARLIER);
        assertThat(sendFirst(6)).containsOnly(Status.EARLIER);
        assertThat(List.of("c0", "c1"))
                .allSatisfy(id -> assertThat(TestBucket.texts(bucket.connect(id).entries()))
                        .containsExactly("part 0", "part 1", "part 2"));
    }

    @Test
    void aRetainedMessageDoesNotReturnAfterItsNewerValueIsGone() {
        Message newer = bucket.message("t", "newer", QoS.AT_LEAST_ONCE, true, bucket.nowMillis + 1_000);
        ImportItem old = new ImportItem.Retained(bucket.message("t", "old", QoS.AT_LEAST_ONCE, true, Message.NEVER));
        send(1, new ImportItem.Retained(newer));
        assertThat(List.of(send(2, old), send(2, old))).containsOnly(Status.EXISTS);

        bucket.advanceSeconds(2);

        assertThat(send(2, old)).isEqualTo(Status.SKIPPED);
    }

    @Test
    void itemsBeyondTheLimitOfExceptionsAreNeitherStoredNorReportedAsStored() { // [bounded resources]
        int count = Imports.EXCEPTIONS_MAX + 2;
        IntStream.rangeClosed(1, count).forEach(number -> send(number, new ImportItem.Skipped()));
        bucket.restart();

        assertThat(IntStream.rangeClosed(1, count).mapToObj(number -> send(number, publish("m"))))
                .filteredOn(status -> status != Status.IMPORTED)
                .containsExactly(Status.UNKNOWN, Status.UNKNOWN);
    }

    private ImportItem publish(String text) {
        return new ImportItem.Publish(bucket.message("t", text, QoS.EXACTLY_ONCE));
    }

    @Test
    void aPublishIsRecordedWithItsMessageSoThatNoLaterRunRepeatsIt() { // [exactly once]
        bucket.room = MemoryPressure.NOTHING;
        assertThat(bucket.answer(new ImportStep(ID, 0, 1, false, publish("first"))))
                .isInstanceOf(Result.QuotaExceeded.class);
        bucket.room = MemoryPressure.ALL;
        assertThat(send(1, publish("first"))).isEqualTo(Status.IMPORTED);
        assertThat(send(2, publish("second"))).isEqualTo(Status.IMPORTED);
        bucket.restart();
        bucket.advanceSeconds(86_400);

        List<String> published = new ArrayList<>();
        for (int run = 0; run < 4; run++) {
            assertThat(send(1, publish("first"))).isEqualTo(Status.EARLIER);
            assertThat(send(2, publish("second"))).isEqualTo(Status.EARLIER);
            for (OutboxEntry entry : bucket.tick()) {
                published.add(TestBucket.text(
                        ((OutboxEffect.PublishDelayed) entry.effect()).delayed().message()));
                bucket.run(new Command.FinishOutbox(new long[] {entry.number()}));
            }
            bucket.advanceSeconds(86_400);
        }

        assertThat(published).containsExactly("first", "second");
    }

    @Test
    void theRestOfAQueueDoesNotEnterASessionThatItsClientHasReplaced() {
        bucket.run(new ImportStep(ID, 0, 1, false, items().get(0)));
        bucket.open("c0", true, TestBucket.NEVER_EXPIRES);

        assertThat(bucket.<Result.Imported>run(new ImportStep(ID, 0, 2, false, items().get(1)))
                        .status())
                .isEqualTo(Status.EXISTS);
        assertThat(bucket.describe("c0").queue().messages()).isZero();
    }
}
