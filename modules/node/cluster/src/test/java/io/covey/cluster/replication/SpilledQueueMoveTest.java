package io.covey.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.chunk.ChunkRanges;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.share.Shortage;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.cluster.scaling.StaleFileCleaner;
import io.covey.local.NodeCapacity;
import io.covey.local.QueueSpill;
import io.covey.local.QueueVolume;
import io.covey.local.SpillSettings;
import io.covey.storage.Durability;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.chunk.PartitionChunks;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A member joins or rejoins a cluster whose queues are on disk. */
@Timeout(180)
@Tag("faults")
class SpilledQueueMoveTest {
    private static final int BATCH_MESSAGES = 200;
    private static final SpillSettings NORMAL = new SpillSettings(true, 64 << 20, 128 << 10, 0, 1L << 30, false, 100);

    /** Copies one chunk, and then pauses for longer than the test runs. */
    private static final SpillSettings STUCK_AND_DISABLED =
            new SpillSettings(false, 64 << 20, 128 << 10, 0, 1, false, 100);

    @TempDir
    Path disks;

    private final List<ClusterSettings> settings = TestMember.settings(3, 2, 1);
    private final List<TestMember> members = new ArrayList<>();

    @AfterEach
    void close() {
        members.forEach(TestMember::close);
    }

    @Test
    void theNewOwnerReadsFromPeersWhichKeepTheirChunksUntilItHasCopiedThem() throws InterruptedException {
        members.addAll(TestMember.startAll(settings.subList(0, 2), each -> start(each, NORMAL)));
        List<TestMember> holders = List.copyOf(members);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            subscribeAndDisconnect(holders.get(0), partition);
            publishUntilSpilled(partition);
        }

        TestMember joined = join(STUCK_AND_DISABLED);
        int moved = joined.owned[0];
        ChunkRanges referenced = referenced(moved);
        holders.forEach(SpilledQueueMoveTest::deleteStaleFiles);

        joined.node.spill().refresh();
        assertThat(joined.node.underReplicatedPartitions()).isPositive();
        assertThat(chunks(joined, moved).lacking(referenced).messages()).isPositive();
        for (TestMember holder : holders) {
            assertThat(partitionsWithChunks(holder)).hasSize(TestMember.PARTITIONS);
        }
        assertOwnerLoadsFromPeers(joined, moved);
        assertNoSpill(holders.get(0).owned[0]);

        members.remove(joined);
        joined.crash();
        TestMember restarted = join(NORMAL);

        restarted.await(() -> {
            replicatedBy(restarted).forEach(partition -> restarted.confirm(partition, new Command.Tick()));
            holders.forEach(SpilledQueueMoveTest::deleteStaleFiles);
            return members.stream()
                    .allMatch(member -> partitionsWithChunks(member).equals(replicatedBy(member)));
        });
        for (int partition : replicatedBy(restarted)) {
            assertThat(chunks(restarted, partition)
                            .lacking(referenced(partition))
                            .list())
                    .isEmpty();
        }
        publishUntilSpilled(restarted.owned[0]);
    }

    @Test
    void aRestartedMemberGetsItsPartitionsBack() throws InterruptedException {
        members.addAll(TestMember.startAll(settings, each -> start(each, NORMAL)));
        TestMember.atRest(members);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            subscribeAndDisconnect(members.get(0), partition);
            publishUntilSpilled(partition);
        }
        TestMember leaving = members.get(2);
        List<Integer> before = replicatedBy(leaving);
        leaving.await(() ->
                before.stream().allMatch(partition -> chunks(leaving, partition).isSpillWritten()));

        members.remove(leaving);
        leaving.crash();
        members.get(0).await(() -> replicatedBy(members.get(0)).size() == TestMember.PARTITIONS);
        TestMember.atRest(members);
        TestMember restarted = join(NORMAL);

        // A balanced table may give the member one replica more or less than before.
        List<Integer> after = replicatedBy(restarted);
        assertThat(after.stream().filter(before::contains)).hasSize(Math.min(before.size(), after.size()));
        after.stream()
                .filter(before::contains)
                .forEach(partition -> assertThat(chunks(restarted, partition)
                                .lacking(referenced(partition))
                                .list())
                        .isEmpty());
    }

    @Test
    void aGracefulRestartNearTheLimitNeitherEvictsNorCopiesAndAFullVolumeRejectsPublishers()
            throws InterruptedException {
        SpillSettings delayed = NORMAL.withCopyDelay(Duration.ofMinutes(5));
        members.addAll(TestMember.startAll(settings, each -> start(each, delayed)));
        TestMember.atRest(members);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            subscribeAndDisconnect(members.get(0), partition);
            publishUntilSpilled(partition);
        }
        awaitBlocker("");
        List<Command> evictions = new CopyOnWriteArrayList<>();
        awaitCurrentSizes();
        // With so few partitions, a member may already have all of them, and then gains none.
        List<TestMember> growing = members.subList(0, 2).stream()
                .filter(member -> replicatedBy(member).size() < TestMember.PARTITIONS)
                .toList();
        assertThat(growing).isNotEmpty();
        members.forEach(member -> evictNearTheCurrentSize(member, evictions));
        TestMember leaving = members.get(2);
        int missed = replicatedBy(leaving).get(0);
        assertThat(leaving.node.drain().announce(2)).contains("do not fit", "storage.max-size");

        leaving.node.drain().announce();
        leaving.node.drain().begin();
        leaving.await(leaving.node.drain()::isWithoutData);
        members.remove(leaving);
        leaving.crash();
        TestMember.atRest(members);
        publish(missed);
        members.get(0).confirm(missed, new Command.Tick());

        awaitBlocker("a node is down.*");
        for (TestMember member : growing) {
            QueueSpill spill = member.node.spill();
            member.await(() -> spill.statistics().bytes() > spill.diskLimit());
            assertThat(spill.refresh()).isTrue();
            assertThat(spill.capacity().copy()).isEqualTo(NodeCapacity.Copy.DELAYED);
            assertThat(spill.copiedBytes()).isZero();
        }
        partitions(partition -> true)
                .forEach(partition -> members.get(0).confirm(partition, TestCluster.append("t/a", "next")));
        assertACopyWaitsForSpace(delayed);
        assertThat(evictions).isEmpty();
        assertThat(members.subList(0, 2)).allMatch(member -> member.node.spill().copiedBytes() == 0);
    }

    private void assertACopyWaitsForSpace(SpillSettings spill) {
        AtomicLong usable = new AtomicLong();
        TestMember restarted = join(spill.withVolume(() -> new QueueVolume.Space(1L << 30, usable.get(), 0)));
        awaitBlocker(".* has no disk space for .*");
        assertThat(restarted.node.spill().rejectionReason()).contains("do not fit on its volume");
        assertThat(restarted.node.spill().copiedBytes()).isZero();

        usable.set(1L << 30);
        awaitBlocker("");
        restarted.await(() -> restarted.node.spill().rejectionReason().isEmpty());
    }

    /** Waits until the statistics, which lag, show the same size for each replica. */
    private void awaitCurrentSizes() {
        members.get(0)
                .await(() -> members.stream()
                                .map(member -> member.node.spill().statistics().bytes()
                                        / replicatedBy(member).size())
                                .distinct()
                                .count()
                        == 1);
    }

    private static void evictNearTheCurrentSize(TestMember member, List<Command> evictions) {
        QueueSpill spill = member.node.spill();
        int percent = replicatedBy(member).size() == TestMember.PARTITIONS - 1 ? 87 : 80; // the last one must exceed it
        spill.setDiskLimit(spill.statistics().bytes() / percent * 100);
        spill.attach(new Loads((partition, command, confirmed) -> evictions.add(command)));
        PartitionHost.of(Replicas.hazelcast(member)).load().setLimits(BucketLimits.DEFAULT, true);
    }

    private interface LoadHandler {
        void load(int partition, Command command, Runnable confirmed);
    }

    private record Loads(LoadHandler handler) implements QueueSpill.Submitter {
        @Override
        public void load(int partition, MaintenanceCommand.LoadSpilled command, Runnable confirmed) {
            handler.load(partition, command, confirmed);
        }

        @Override
        public void evict(int partition, SpaceCommand.EvictQueues command, Consumer<Boolean> done) {
            handler.load(partition, command, () -> done.accept(true));
        }

        @Override
        public void announce(List<Shortage> shortages) {}
    }

    private void awaitBlocker(String pattern) {
        members.forEach(
                member -> member.await(() -> member.node.stopSafety().blocker().matches(pattern)));
    }

    /** Drains the first 200 messages, which span several chunks, through the owner's loader. */
    private void assertOwnerLoadsFromPeers(TestMember owner, int partition) {
        BlockingQueue<Runnable> loads = new LinkedBlockingQueue<>();
        owner.node
                .spill()
                .attach(new Loads((loaded, command, confirmed) -> loads.add(() -> {
                    owner.confirm(loaded, command);
                    confirmed.run();
                })));
        var opened = (Result.SessionOpened)
                owner.confirm(partition, TestCluster.open(owner, "c")).results().get(0);
        List<QueueEntry> received = new ArrayList<>();
        owner.await(() -> {
            for (Runnable load = loads.poll(); load != null; load = loads.poll()) {
                load.run();
            }
            Command fetch = new Command.Fetch("c", opened.epoch(), received.size() + 1);
            var fetched = (Result.Dispatched)
                    owner.confirm(partition, fetch).results().get(0);
            received.addAll(fetched.entries());
            long[] released =
                    fetched.entries().stream().mapToLong(QueueEntry::sequence).toArray();
            owner.confirm(partition, new Command.Acknowledge("c", opened.epoch(), released, new long[0]));
            return received.size() >= BATCH_MESSAGES;
        });
        assertThat(received)
                .extracting(entry -> new String(entry.message().payload(), StandardCharsets.UTF_8))
                .startsWith(IntStream.range(0, BATCH_MESSAGES)
                        .mapToObj(SpilledQueueMoveTest::payload)
                        .toArray(String[]::new));
        assertThat(owner.node.spill().copiedBytes()).as("one chunk at most").isLessThan(70_000);
    }

    private void assertNoSpill(int partition) {
        long before = referenced(partition).messages();
        for (int i = 0; i < 3; i++) {
            publish(partition);
        }
        assertThat(referenced(partition).messages()).isEqualTo(before);
    }

    private TestMember start(ClusterSettings each, SpillSettings spill) {
        String name = "n" + each.address().port();
        StorageDirectory directory =
                StorageDirectory.open(disks.resolve(name), name, each.clusterName(), TestMember.PARTITIONS);
        var replicas = TestMember.recover(directory);
        DiskJournal journal = directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE);
        return new TestMember(
                each, new ClusterStorage(directory, journal, replicas, Durability.OS, 0, false, spill), journal::close);
    }

    private TestMember join(SpillSettings spill) {
        TestMember member = start(settings.get(2), spill);
        members.add(member);
        member.awaitFormed();
        member.await(() -> member.owned.length >= TestMember.PARTITIONS / members.size());
        TestMember.atRest(members);
        return member;
    }

    private static void subscribeAndDisconnect(TestMember member, int partition) {
        TestCluster.session(member, partition, "c", "t");
        var resumed = (Result.SessionOpened) member.confirm(partition, TestCluster.open(member, "c"))
                .results()
                .get(0);
        member.confirm(partition, new Command.CloseSession("c", resumed.epoch(), -1, false, -1));
    }

    private static String payload(int number) {
        return number + " " + "x".repeat(1_000);
    }

    private void publish(int partition) {
        Command[] appends = IntStream.range(0, BATCH_MESSAGES)
                .mapToObj(number -> TestCluster.append("t/a", payload(number)))
                .toArray(Command[]::new);
        members.get(0).confirm(partition, appends);
    }

    private void publishUntilSpilled(int partition) {
        long before = referenced(partition).messages();
        publish(partition);
        publish(partition);
        members.get(0).await(() -> {
            members.get(0).confirm(partition, new Command.Tick());
            return referenced(partition).messages() > before;
        });
    }

    private ChunkRanges referenced(int partition) {
        return Replicas.of(members, partition, 0, bucket -> bucket.spilled().referenced());
    }

    private static PartitionChunks chunks(TestMember member, int partition) {
        return member.node.spill().store().of(partition);
    }

    private static List<Integer> partitionsWithChunks(TestMember member) {
        return partitions(partition -> !chunks(member, partition).isEmpty());
    }

    private static List<Integer> replicatedBy(TestMember member) {
        return partitions(
                partition -> Replicas.isReplica(member, partition, 0) || Replicas.isReplica(member, partition, 1));
    }

    private static List<Integer> partitions(IntPredicate test) {
        return IntStream.range(0, TestMember.PARTITIONS).filter(test).boxed().toList();
    }

    /** Runs the member's cleaner once, and waits for the partition threads to do what it has asked for. */
    private static void deleteStaleFiles(TestMember member) {
        new StaleFileCleaner(member.node.buckets(), PartitionHost.of(Replicas.hazelcast(member)), () -> true).runOnce();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            Replicas.at(member, partition, holder -> true);
        }
    }
}
