package io.covey.bucket.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.chunk.ChunkFormat;
import io.covey.bucket.chunk.SpilledEntry;
import io.covey.bucket.command.MaintenanceCommand.ImportStep;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.migration.ImportItem;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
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

    @Test
    void theRestOfAQueueDoesNotEnterASessionThatItsClientHasReplaced() {
        bucket.run(new ImportStep(ID, 0, 1, false, items().get(0)));
        bucket.open("c0", true, TestBucket.NEVER_EXPIRES);

        assertThat(bucket.<Result.Imported>run(new ImportStep(ID, 0, 2, false, items().get(1)))
                        .status())
                .isEqualTo(Result.Imported.Status.EXISTS);
        assertThat(bucket.describe("c0").queue().messages()).isZero();
    }
}
