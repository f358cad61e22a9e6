package io.covey.local;

import static io.covey.bucket.model.DropReport.Cause.EVICTED_FOR_DISK;
import static io.covey.bucket.model.DropReport.Cause.UNREADABLE;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DropReport;
import io.covey.storage.ChunkJournal;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.testkit.GatewayResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A standalone node with RocksDB, and thresholds so small that a few hundred messages spill. */
@Timeout(120)
@Tag("slow")
class QueueSpillTest {
    private static final int PARTITIONS = 2;
    private static final long MEMORY_BYTES = 1 << 20;
    private static final long UNLIMITED = 1L << 30;
    private static final long MAINTENANCE_MILLIS = 20;

    @TempDir
    Path directory;

    private final Deque<Runnable> closing = new ArrayDeque<>();

    @AfterEach
    void stop() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }

    private static SpillSettings settings(long diskBytesMax, boolean salvage) {
        return new SpillSettings(true, 512 << 10, 128 << 10, diskBytesMax, UNLIMITED, salvage, MAINTENANCE_MILLIS);
    }

    private SpillingNode start(long diskBytesMax, boolean evicts, boolean salvage) {
        return start(settings(diskBytesMax, salvage), MEMORY_BYTES, evicts);
    }

    private SpillingNode start(SpillSettings settings, long memoryBytes, boolean evicts) {
        return SpillingNode.start(directory, PARTITIONS, settings, memoryBytes, evicts, closing);
    }

    private SpillingNode start() {
        return start(UNLIMITED, true, false);
    }

    private SpillingNode start(ChunkJournal journal) {
        closing.push(journal::close);
        List<Bucket> empty = List.of(new Bucket(BucketLimits.DEFAULT));
        SpillingNode node = new SpillingNode(empty, journal, settings(UNLIMITED, false), MEMORY_BYTES, true);
        closing.push(node::close);
        node.subscribe(0, "a");
        return node;
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    /** Waits for enough maintenance rounds to delete garbage that is not protected. */
    private static void pause(SpillingNode node) {
        long begun = System.nanoTime();
        node.await(() -> System.nanoTime() - begun > 15 * MAINTENANCE_MILLIS * 1_000_000);
    }

    private SpillingNode startOn(AtomicLong usableBytes, long totalBytes) {
        QueueVolume volume = () -> new QueueVolume.Space(totalBytes, usableBytes.get(), 0);
        return start(
                new SpillSettings(true, 512 << 10, 128 << 10, 0, UNLIMITED, false, MAINTENANCE_MILLIS, 0, volume),
                MEMORY_BYTES,
                true);
    }

    @Test
    void aLimitFromAFullVolumeRecoversBeforeAnythingSpills() {
        AtomicLong usable = new AtomicLong(10_000);
        SpillingNode node = startOn(usable, UNLIMITED);
        assertThat(node.spill.diskLimit()).isLessThan(UNLIMITED / 20);

        usable.set(UNLIMITED);

        node.await(() -> node.spill.diskLimit() == UNLIMITED / 2);
    }

    @Test
    void theFirstSpillIsNotEvictedByTheLimitFromTheStart() {
        AtomicLong usable = new AtomicLong(100_000);
        SpillingNode node = startOn(usable, 1 << 20);
        usable.set(1 << 20);
        node.subscribe(0, "a");

        node.publish(0, "a", 0, 300);
        pause(node);

        assertThat(node.drops).isEmpty();
        assertThat(node.drain(0, "a", 299)).isEqualTo(numbers(0, 300));
    }

    @Test
    void queuesLargerThanMemoryDrainInOrderAfterARestartAndFreeTheDisk() {
        SpillingNode node = start();
        node.subscribe(0, "a");
        node.subscribe(0, "b");
        node.subscribe(1, "c");
        node.publish(0, "all", 0, 2_000);
        node.publish(1, "c", 0, 2_000);
        assertThat(node.spill.statistics().ownedMessages()).isGreaterThan(5_500);
        assertThat(node.load.bytes()).isLessThan(MEMORY_BYTES / 2);
        stop();

        SpillingNode restarted = start();
        restarted.publish(0, "a", 2_000, 2_500);

        assertThat(restarted.drain(0, "a", 2_499)).isEqualTo(numbers(0, 2_500));
        assertThat(restarted.drain(0, "b", 1_999)).isEqualTo(numbers(0, 2_000));
        assertThat(restarted.drain(1, "c", 1_999)).isEqualTo(numbers(0, 2_000));
        restarted.await(() -> restarted.spill.statistics().fileBytes() == 0);
        assertThat(restarted.spill.statistics().bytes()).isZero();
        assertThat(restarted.spill.failedReads()).isZero();
        assertThat(restarted.drops).isEmpty();
    }

    @Test
    void theSpaceOfAConsumedQueueComesBackBesideAStaleOne() throws IOException {
        SpillingNode node = start();
        node.subscribe(0, "stale");
        node.subscribe(0, "busy");
        for (int round = 0; round < 10; round++) {
            node.publish(0, "stale", 50 * round, 50 * (round + 1));
            node.publish(0, "busy", 600 * round, 600 * (round + 1));
        }
        assertThat(node.store.awaitWritten(0)).isTrue();
        assertThat(node.store.fileBytes()).isGreaterThan(6_000_000);

        node.drain(0, "busy", 5_999);

        node.await(() -> node.store.fileBytes() < 500_000 * 3 / 2 + (2 << 20));
        assertThat(node.drain(0, "stale", 499)).isEqualTo(numbers(0, 500));
    }

    @Test
    void aStalledDiskPostponesPublishersInsteadOfRejectingOrEvictingMessages() {
        ChunkJournal journal = new ChunkJournal(directory, 1, 256 << 10);
        SpillingNode node = start(journal);
        journal.stall();
        int published = 0;
        Batch batch = node.batch(0, SpillingNode.appends("a", published));
        while (node.attempt(0, batch) instanceof GatewayResponse.Confirmed) {
            published += SpillingNode.BATCH_MESSAGES;
            assertThat(published).as("accepted while the disk stalls").isLessThan(2_000);
            batch = node.batch(0, SpillingNode.appends("a", published));
        }
        assertThat(node.attempt(0, batch)).isInstanceOf(GatewayResponse.Unknown.class);
        assertThat(node.load.bytes()).isBetween(MEMORY_BYTES / 2, MEMORY_BYTES);
        assertThat(node.drops).isEmpty();

        journal.resume();
        node.confirm(0, batch);
        node.publish(0, "a", published + SpillingNode.BATCH_MESSAGES, 3_000);

        assertThat(node.drain(0, "a", 2_999)).isEqualTo(numbers(0, 3_000));
    }

    @Test
    void garbageIsDeletedOnlyAfterItsBatchIsSynced() {
        ChunkJournal journal = new ChunkJournal(directory, 1, UNLIMITED);
        SpillingNode node = start(journal);
        node.publish(0, "a", 0, 500);
        var referenced = node.read(0, bucket -> bucket.spilled().referenced());
        journal.syncs(false);

        node.drain(0, "a", 499);
        pause(node);
        assertThat(node.store.of(0).lacking(referenced).list()).isEmpty();

        journal.syncs(true);
        node.await(() -> node.store.of(0).isEmpty());
    }

    @Test
    void garbageIsDeletedOnlyAfterItsBatchIsConfirmed() throws InterruptedException {
        SpillingNode node = start(new ChunkJournal(directory, 1, UNLIMITED));
        node.publish(0, "a", 0, 500);

        node.confirm(0, new MaintenanceCommand.PurgeQueue("a", List.of()));
        for (int round = 0; round < 5; round++) {
            node.spill.refresh();
        }
        assertThat(node.spill.statistics().ownedMessages()).isZero();
        assertThat(node.store.of(0).isEmpty()).isFalse();

        node.confirm(0, new Command.Tick()); // a sender's next batch confirms its previous one
        node.await(() -> node.store.of(0).isEmpty());
    }

    @Test
    void damagedFilesAreDeletedOnlyAfterTheBatchThatMadeThemUnnecessaryIsSynced() throws IOException {
        ChunkJournal journal = new ChunkJournal(directory, 1, UNLIMITED);
        SpillingNode node = start(journal);
        node.publish(0, "a", 0, 500);
        assertThat(node.store.awaitWritten(0)).isTrue();
        journal.syncs(false);
        flipByteInOldestBlobFile();
        node.open(0, "a");
        node.await(() -> node.store.of(0).hasDamaged());

        node.confirm(0, new MaintenanceCommand.PurgeQueue("a", List.of()));
        pause(node);
        assertThat(node.store.of(0).hasDamaged()).isTrue();

        journal.syncs(true);
        node.await(() -> node.store.of(0).isEmpty());
    }

    @Test
    void garbageIsNotDeletedDuringAHold() {
        SpillingNode node = start(new ChunkJournal(directory, 1, UNLIMITED));
        node.publish(0, "a", 0, 500);
        node.store.hold(0);
        var referenced = node.read(0, bucket -> bucket.spilled().referenced());

        node.drain(0, "a", 499);
        pause(node);

        assertThat(referenced.messages()).isPositive();
        assertThat(node.store.of(0).lacking(referenced).list()).isEmpty();
    }

    @Test
    void atTheLimitTheSessionThatHasBeenOfflineLongestLosesItsOldestMessages() {
        SpillingNode node = start(2_000_000, true, false);
        node.subscribe(1, "abandoned");
        node.subscribe(0, "recent");
        node.subscribe(0, "latest");
        node.publish(0, "recent", 0, 850);
        node.publish(1, "abandoned", 0, 850);
        node.await(() -> !node.spill.statistics().largest().isEmpty());
        assertThat(node.spill.statistics().isNearlyFull()).isTrue();
        assertThat(node.drops).isEmpty();

        node.publish(0, "latest", 0, 700);
        node.await(() -> node.spill.statistics().bytes() <= 2_000_000);
        pause(node);

        int evicted = (int) node.dropped("abandoned", EVICTED_FOR_DISK);
        assertThat(evicted).isBetween(100, 600);
        assertThat(node.drain(1, "abandoned", 849)).isEqualTo(numbers(evicted, 850));
        assertThat(node.drain(0, "recent", 849)).hasSize(850);
        assertThat(node.drain(0, "latest", 699)).hasSize(700);
    }

    @Test
    void aNodeThatStartsFarAboveItsLimitUsesTheVolumeAndThenRejectsPublishers() {
        SpillingNode before = start();
        before.subscribe(0, "a");
        before.publish(0, "a", 0, 2_000);
        stop();
        AtomicLong usable = new AtomicLong(UNLIMITED);
        QueueVolume volume = () -> new QueueVolume.Space(UNLIMITED, usable.get(), 1_000);

        SpillingNode node = start(settings(1_000_000, false).withVolume(volume), MEMORY_BYTES, true);
        pause(node);
        node.publish(0, "a", 2_000, 2_500);
        pause(node);
        assertThat(node.spill.rejectionReason()).isEmpty();
        usable.set(999);

        node.await(() -> node.spill.rejectionReason().equals("the volume of the queue files is full"));
        assertThat(node.drain(0, "a", 2_499)).isEqualTo(numbers(0, 2_500));
    }

    @Test
    void aSlightlyLoweredLimitEvictsOnlyAsMuchAsIsPublishedAfterwards() {
        SpillingNode node = start();
        node.subscribe(0, "a");
        node.publish(0, "a", 0, 2_000);
        node.spill.setDiskLimit(node.spill.statistics().bytes() / 108 * 100);
        pause(node);
        assertThat(node.drops).isEmpty();

        node.publish(0, "a", 2_000, 2_050);

        node.await(() -> !node.drops.isEmpty());
        pause(node);
        assertThat(node.dropped("a", EVICTED_FOR_DISK))
                .as("50, and their overhead in memory")
                .isLessThan(70);
    }

    @Test
    void aLimitThatIsLoweredDuringAMaintenanceRoundProtectsTheLatestMessagesToo() throws InterruptedException {
        SpillingNode node = start();
        node.subscribe(0, "a");
        node.publish(0, "a", 0, 1_950);
        node.applyDuringReview(
                node.batch(0, SpillingNode.appends("a", 1_950)),
                () -> node.spill.setDiskLimit(node.spill.statistics().bytes() / 108 * 100));
        pause(node);

        node.publish(0, "a", 2_000, 2_050);

        node.await(() -> !node.drops.isEmpty());
        pause(node);
        assertThat(node.dropped("a", EVICTED_FOR_DISK)).isLessThan(70);
    }

    @Test
    void aRaisedLimitAcceptsPublishersAgain() {
        SpillingNode node = start(1_000_000, false, false);
        node.subscribe(0, "a");
        node.publish(0, "a", 0, 1_300);

        node.await(() -> !node.shortages.isEmpty());

        node.spill.setDiskLimit(4_000_000);

        node.await(() -> node.shortages.isEmpty());
    }

    @Test
    void sinksThatFillTheLimitRejectPublishersAlthoughThePolicyEvicts() {
        SpillingNode node = start(1_000_000, true, false);
        List<Command.AppendToSinks.Row> rows = SpillingNode.appends("t", 0).stream()
                .map(each -> new Command.AppendToSinks.Row("$sink/s/0", ((Command.Append) each).message()))
                .toList();
        for (int i = 0; i < 26; i++) {
            node.confirm(0, new Command.AppendToSinks(rows, null));
        }

        node.await(() -> node.spill.rejectionReason().startsWith("sinks and dead letters"));
        assertThat(node.drops).isEmpty();
    }

    @Test
    void queuesInMemoryAreEvictedByAPublishButNotByARestart() {
        SpillingNode before = start(SpillSettings.OFF, UNLIMITED, true);
        before.subscribe(0, "a");
        before.publish(0, "a", 0, 1_000);
        long bytes = before.load.bytes();
        stop();

        SpillSettings inMemory =
                SpillSettings.builder().maintenanceMillis(MAINTENANCE_MILLIS).build();
        SpillingNode over = start(inMemory, bytes / 135 * 100, true);
        for (Command append : SpillingNode.appends("a", 1_000)) {
            over.retry(0, over.batch(0, List.of(append)));
        }
        pause(over);
        assertThat(over.load.pressure()).isEqualTo(MemoryPressure.SESSIONS);
        assertThat(over.drops).isEmpty();
        stop();

        SpillingNode near = start(inMemory, bytes / 92 * 100, true);
        pause(near);
        assertThat(near.drops).isEmpty();
        near.publish(0, "a", 1_000, 1_050);
        near.await(() -> near.dropped("a", DropReport.Cause.EVICTED_FOR_NODE) > 0);
    }

    @Test
    void memoryIsEvictedInTheSameOrderAsTheDisk() {
        SpillingNode node = start(
                SpillSettings.builder().maintenanceMillis(MAINTENANCE_MILLIS).build(), 2_000_000, true);
        node.subscribe(1, "abandoned");
        node.subscribe(0, "recent");
        node.subscribe(0, "latest");
        node.publish(0, "recent", 0, 650);
        node.publish(1, "abandoned", 0, 650);
        pause(node);
        assertThat(node.drops).isEmpty();

        node.publish(0, "latest", 0, 400);
        node.await(() -> node.load.bytes() <= 1_800_000);
        pause(node);

        int evicted = (int) node.dropped("abandoned", DropReport.Cause.EVICTED_FOR_NODE);
        assertThat(evicted).isBetween(100, 500);
        assertThat(node.drain(1, "abandoned", 649)).isEqualTo(numbers(evicted, 650));
        assertThat(node.drain(0, "recent", 649)).hasSize(650);
        assertThat(node.drain(0, "latest", 399)).hasSize(400);
    }

    @Test
    void aHugeQueueDoesNotEvictTheOthers() {
        SpillingNode node = start(2_000_000, true, false);
        node.subscribe(1, "abandoned");
        node.subscribe(0, "huge");
        node.publish(1, "abandoned", 0, 500);

        node.publish(0, "huge", 0, 5_000);
        node.await(() -> node.spill.statistics().bytes() <= 2_000_000);

        assertThat(node.drain(1, "abandoned", 499)).isEqualTo(numbers(0, 500));
        assertThat(node.drain(0, "huge", 4_999)).isSorted().hasSizeBetween(1_000, 1_700);
    }

    @Test
    void evictionFreesMessagesThatSeveralSessionsShareAndStopsAtTheTarget() {
        SpillingNode node = start(2_000_000, true, false);
        node.subscribe(0, "a");
        node.subscribe(0, "b");
        node.subscribe(0, "c");

        node.publish(0, "all", 0, 3_000);
        node.await(() -> node.spill.statistics().bytes() <= 2_000_000 && !node.drops.isEmpty());
        pause(node);

        for (String client : List.of("a", "b", "c")) {
            assertThat(node.drain(0, client, 2_999).size()).as(client).isBetween(1_500, 2_200);
        }
    }

    @Test
    void evictedSharedChunksCountAsFreedBeforeTheyAreWritten() throws IOException {
        ChunkJournal journal = new ChunkJournal(directory, 1, UNLIMITED);
        SpillingNode node = start(journal);
        List.of("b", "c").forEach(client -> node.subscribe(0, client));
        journal.stall();
        closing.push(journal::resume);
        node.publish(0, "all", 0, 1_000);
        PartitionChunks chunks = journal.chunks().of(0);

        long freed = chunks.releaseUnusedShared(chunks.unreferenced(new ChunkRanges()));

        assertThat(freed).isPositive().isEqualTo(chunks.sharedBytes());
    }

    @Test
    void aFullNodeAcceptsPublishersAgainWhenEvictionIsEnabled() {
        SpillingNode node = start(1_000_000, false, false);
        node.subscribe(0, "a");
        node.publish(0, "a", 0, 1_300);

        node.await(() -> !node.shortages.isEmpty());

        node.load.setLimits(BucketLimits.DEFAULT, true);

        node.await(() -> node.shortages.isEmpty() && node.dropped("a", EVICTED_FOR_DISK) > 0);
    }

    @Test
    void unreadableMessagesAreAwaitedUnlessTheOperatorSalvagesTheRest() throws IOException {
        SpillingNode node = start();
        node.subscribe(0, "a");
        node.publish(0, "a", 0, 2_000);
        node.subscribe(0, "other");
        node.publish(0, "other", 0, 3_000);
        node.await(() -> node.logBytes() < 2_000_000); // or recovery would spill the messages again
        stop();
        flipByteInOldestBlobFile();

        SpillingNode waiting = start();
        waiting.open(0, "a");
        waiting.await(() -> waiting.spill.failedReads() > 0);
        assertThat(waiting.drops).isEmpty();
        stop();

        SpillingNode salvaging = start(UNLIMITED, true, true);
        List<Integer> received = salvaging.drain(0, "a", 1_999);
        int lost = (int) salvaging.dropped("a", UNREADABLE);
        assertThat(lost).as("the messages of one chunk").isBetween(1, 70);
        assertThat(received).isEqualTo(numbers(lost, 2_000));
        salvaging.await(() -> !salvaging.store.of(0).hasDamaged());
        assertThat(salvaging.drain(0, "other", 2_999)).isEqualTo(numbers(0, 3_000));
    }

    private void flipByteInOldestBlobFile() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("queues/p0"))) {
            Path oldest = files.filter(file -> file.toString().endsWith(".blob"))
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(oldest);
            bytes[1_000] ^= 0x10;
            Files.write(oldest, bytes);
        }
    }
}
