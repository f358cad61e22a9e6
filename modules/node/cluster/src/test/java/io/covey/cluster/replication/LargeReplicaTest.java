package io.covey.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchRejection;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.ClusterStorage;
import io.covey.cluster.ReplicaCodec;
import io.covey.cluster.ReplicaTail;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.cluster.replication.ReplicaTransfers.Kind;
import io.covey.grid.GridMember;
import io.covey.local.SpillSettings;
import io.covey.protocol.SplicedBytes;
import io.covey.storage.Durability;
import io.covey.storage.RecoveredReplica;
import io.covey.storage.StorageEvents;
import io.covey.storage.StorageSettings;
import io.covey.storage.log.DiskJournal;
import io.covey.storage.recovery.StorageDirectory;
import io.covey.testkit.GatewayResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves buckets that are large enough to be copied in the background (ADR 0026). */
@Timeout(180)
@Tag("faults")
class LargeReplicaTest {
    private static final int SESSIONS = 2_500;

    @TempDir
    Path disks;

    private List<ClusterSettings> settings = TestMember.settings(4, 3, 1);
    private final List<TestMember> members = new CopyOnWriteArrayList<>();
    private final int[] appended = new int[TestMember.PARTITIONS];
    private final CompletableFuture<Void> mayBuild = new CompletableFuture<>();
    private SpillSettings spill = SpillSettings.OFF;
    private TestMember sender;
    private volatile List<RecoveredReplica> lastRecovered = List.of();

    @AfterEach
    void close() {
        mayBuild.complete(null);
        members.forEach(TestMember::close);
    }

    private StorageDirectory directory(ClusterSettings of) {
        String name = "n" + of.address().port();
        return StorageDirectory.open(disks.resolve(name), name, of.clusterName(), TestMember.PARTITIONS);
    }

    private TestMember start(ClusterSettings each) {
        StorageDirectory directory = directory(each);
        var copies = TestMember.recover(directory);
        lastRecovered = copies;
        assertThat(copies).allMatch(copy -> copy.damage() == null);
        DiskJournal journal = directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE);
        return TestMember.leasedOnceCompared(
                each, new ClusterStorage(directory, journal, copies, Durability.OS, 0, false, spill), journal::close);
    }

    private void startThree() {
        members.addAll(TestMember.startAll(settings.subList(0, 3), this::start));
        sender = TestMember.byAge(members).get(0);
    }

    private void startWithFleet() {
        startThree();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            TestCluster.session(sender, partition, "reader", "t");
            sender.confirm(
                    partition,
                    IntStream.range(0, SESSIONS)
                            .mapToObj(i -> TestCluster.open(sender, "device-" + i))
                            .toArray(Command[]::new));
        }
    }

    private void append(int partition) {
        sender.confirm(partition, TestCluster.append("t/a", appended[partition]++));
    }

    private void appendToAll() {
        IntStream.range(0, TestMember.PARTITIONS).forEach(this::append);
    }

    private void underLoad(Runnable operation) {
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (!done.get()) {
                        appendToAll();
                        LockSupport.parkNanos(20_000_000);
                    }
                },
                task -> new Thread(task, "test-load").start());
        try {
            operation.run();
        } finally {
            done.set(true);
        }
        load.join();
    }

    private TestMember join(ClusterSettings each) {
        TestMember member = start(each);
        members.add(member);
        member.awaitFormed();
        member.await(() -> member.owned.length > 0);
        TestMember.atRest(members);
        return member;
    }

    private void crash(TestMember member) {
        members.remove(member);
        member.crash();
    }

    private int replicas() {
        return Math.min(members.size(), settings.get(0).buckets().backupCount() + 1);
    }

    /** Returns how many whole buckets the running members have received. */
    private long copies() {
        return members.stream()
                .mapToLong(member -> Stream.of(Kind.SMALL, Kind.SNAPSHOT, Kind.PREFETCH)
                        .mapToLong(member.node::replicasReceived)
                        .sum())
                .sum();
    }

    private void assertComplete() {
        TestMember.atRest(members);
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            assertThat(Replicas.<Long>of(
                            members,
                            partition,
                            0,
                            bucket -> bucket.statistics().queues().messages()))
                    .isEqualTo(appended[partition]);
            for (int index = 1; index < replicas(); index++) {
                assertThat(Replicas.of(members, partition, index, Bucket::digest))
                        .isEqualTo(Replicas.of(members, partition, 0, Bucket::digest));
            }
        }
        assertThat(members).allMatch(member -> member.halts.isEmpty());
    }

    /** Checks the replicas in memory, and that each disk has the replicas of its member. */
    private void assertCompleteOnDisk() {
        appendToAll();
        assertComplete();
        List<TestMember> all = List.copyOf(members);
        long[][] digests = new long[all.size()][TestMember.PARTITIONS];
        for (int i = 0; i < all.size(); i++) {
            for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
                TestMember member = all.get(i);
                boolean held =
                        PartitionHost.of(Replicas.hazelcast(member)).isReplica(Replicas.hazelcast(member), partition);
                digests[i][partition] = held ? TestCluster.digest(member, partition) : 0;
            }
        }
        TestMember.crashTogether(all);
        members.clear();
        for (int i = 0; i < all.size(); i++) {
            for (RecoveredReplica copy : readDisk(all.get(i))) {
                if (digests[i][copy.partition()] != 0) {
                    assertThat(copy.damage()).isNull();
                    assertThat(copy.bucket().digest()).isEqualTo(digests[i][copy.partition()]);
                }
            }
        }
    }

    private List<RecoveredReplica> readDisk(TestMember crashed) {
        StorageDirectory directory = directory(crashed.settings);
        List<RecoveredReplica> copies = directory.recover(BucketLimits.DEFAULT);
        directory.begin(StorageSettings.of(Durability.OS), StorageEvents.NONE).close();
        return copies;
    }

    private TestMember replica(int partition, int index) {
        return members.stream()
                .filter(member -> Replicas.isReplica(member, partition, index))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the ports of each partition's owner and backup. */
    private List<Set<Integer>> holders() {
        return IntStream.range(0, TestMember.PARTITIONS)
                .mapToObj(partition -> Set.of(
                        replica(partition, 0).settings.address().port(),
                        replica(partition, 1).settings.address().port()))
                .toList();
    }

    private int partitionNotOwnedBySender() {
        return IntStream.range(0, TestMember.PARTITIONS)
                .filter(partition -> !sender.owns(partition))
                .findFirst()
                .orElseThrow();
    }

    /** Turns a backup into one that has just arrived. Queue maintenance would build it, so the builder awaits {@link #mayBuild}. */
    private TestMember pendingBackup(int partition) {
        TestMember.atRest(members);
        TestMember backup = replica(partition, 1);
        blockBuilder(backup);
        Replicas.at(backup, partition, holder -> {
            byte[] bytes = ReplicaCodec.positioned(holder.bucket()).toByteArray();
            backup.storage.journal().forget(partition);
            holder.replace(ReplicaCodec.readPositioned(bytes).toPending(BucketLimits.DEFAULT));
            return true;
        });
        return backup;
    }

    private void blockBuilder(TestMember member) {
        PartitionHost.of(Replicas.hazelcast(member))
                .replicas()
                .builder()
                .thread()
                .execute(mayBuild::join);
    }

    /** Kills the youngest of three full replicas, and starts it again with a builder that awaits {@link #mayBuild}. */
    private TestMember rejoinUndecoded(Runnable meanwhile) {
        settings = TestMember.settings(3, 3, 2);
        spill = new SpillSettings(true, 64 << 20, 128 << 10, 0, 1L << 30, false, 100);
        startWithFleet();
        TestMember killed = TestMember.byAge(members).get(2);
        appendUntilSpilled(1);
        killed.await(() -> PartitionHost.of(Replicas.hazelcast(killed))
                        .spill()
                        .store()
                        .of(1)
                        .isSpillWritten()
                && PartitionHost.of(Replicas.hazelcast(killed))
                        .chunkExchange()
                        .isComplete(1)
                        .join());
        crash(killed);
        TestMember.atRest(members);
        meanwhile.run();
        TestMember restarted = start(killed.settings);
        blockBuilder(restarted);
        members.add(restarted);
        restarted.await(() -> restarted.node.replicasReceived(Kind.TAIL) >= TestMember.PARTITIONS);
        return restarted;
    }

    private void appendUntilSpilled(int partition) {
        sender.await(() -> {
            sender.confirm(
                    partition,
                    IntStream.range(0, 20)
                            .mapToObj(i -> TestCluster.append("t/a", "x".repeat(1_000)))
                            .toArray(Command[]::new));
            appended[partition] += 20;
            return Replicas.of(members, partition, 0, bucket -> bucket.spilled().messages() > 0);
        });
    }

    private static boolean isPending(TestMember member, int partition) {
        return Replicas.at(member, partition, holder -> holder.pending() != null);
    }

    @Test
    void aBackupConfirmsBatchesByLoggingThemBeforeItIsBuilt() { // [durable before ack]
        startWithFleet();
        Batch beforeTheCopy = sender.batch(0, TestCluster.append("t/a", appended[0]++));
        sender.confirm(0, beforeTheCopy);
        TestMember backup = pendingBackup(0);

        sender.confirm(0, beforeTheCopy);
        for (int i = 0; i < 20; i++) {
            append(0);
        }

        assertThat(isPending(backup, 0)).isTrue();
        mayBuild.complete(null);
        long digest = TestCluster.digest(replica(0, 0), 0);
        crash(backup);
        assertThat(readDisk(backup).get(0).bucket().digest()).isEqualTo(digest);
    }

    @Test
    void aPendingBackupThatIsPromotedHasEveryConfirmedBatch() {
        startWithFleet();
        int partition = partitionNotOwnedBySender();
        TestMember backup = pendingBackup(partition);
        appendToAll();
        assertThat(isPending(backup, partition)).isTrue();
        mayBuild.complete(null);

        underLoad(() -> {
            crash(replica(partition, 0));
            TestMember.atRest(members);
        });

        assertThat(members).anyMatch(member -> member.node.replicasReceived(Kind.SNAPSHOT) > 0);
        assertCompleteOnDisk();
    }

    @Test
    void aPendingBackupIsBuiltWhenItsBatchesExceedTheirLimit() {
        startWithFleet();
        TestMember backup = pendingBackup(0);
        long limit = PartitionHost.of(Replicas.hazelcast(backup)).replicas().unappliedBytesMax();
        Command[] unrouted = IntStream.range(0, 20)
                .mapToObj(i -> TestCluster.append("other", "x".repeat(50_000)))
                .toArray(Command[]::new);

        for (long sent = 0; sent < limit + 2_000_000; sent += 1_000_000) {
            sender.confirm(0, unrouted);
        }

        assertThat(isPending(backup, 0)).isFalse();
        mayBuild.complete(null);
        assertComplete();
    }

    @Test
    void aJoinAndADrainCopyFirstAndSwitchWithTheTail() {
        startWithFleet();

        underLoad(() -> {
            TestMember added = join(settings.get(3));
            assertThat(added.node.replicasReceived(Kind.PREFETCH)).isPositive();
            assertThat(added.node.replicasReceived(Kind.TAIL)).isPositive();
            TestMember drained = TestMember.byAge(members).get(1);
            drained.node.drain().begin();
            drained.await(() -> drained.node.drain().isWithoutData());
            crash(drained);
        });

        assertCompleteOnDisk();
    }

    @Test
    void aRestartedMemberCatchesUpFromItsOwnDisk() {
        startWithFleet();
        TestMember killed = TestMember.byAge(members).get(2);
        crash(killed);
        TestMember.atRest(members);

        underLoad(() -> {
            TestMember restarted = join(killed.settings);
            assertThat(restarted.node.replicasReceived(Kind.OWN_DISK)).isPositive();
            assertThat(restarted.node.replicasReceived(Kind.PREFETCH)).isZero();
        });

        assertCompleteOnDisk();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void withThreeReplicasAFailoverAndARejoinCopyNothing(int age) {
        settings = TestMember.settings(3, 3, 2);
        startWithFleet();
        TestMember killed = TestMember.byAge(members).get(age);
        appendToAll();
        long ofSurvivors = copies()
                - Stream.of(Kind.SMALL, Kind.SNAPSHOT, Kind.PREFETCH)
                        .mapToLong(killed.node::replicasReceived)
                        .sum();
        crash(killed);
        underLoad(() -> TestMember.atRest(members));
        for (int i = 0; i < 400; i++) {
            appendToAll();
        }
        assertThat(sender.node.tailBytes()).isPositive();

        underLoad(() -> {
            TestMember restarted = join(killed.settings);
            restarted.await(() -> restarted.owned.length >= TestMember.PARTITIONS / 3);
            assertThat(restarted.node.replicasReceived(Kind.OWN_DISK)).isEqualTo(TestMember.PARTITIONS);
        });

        assertThat(copies()).isEqualTo(ofSurvivors);
        assertCompleteOnDisk();
    }

    @Test
    void itIsSafeToStopAnotherMemberBeforeTheReturnedOneHasDecodedItsReplicas() {
        TestMember restarted = rejoinUndecoded(this::appendToAll);

        sender.await(() -> sender.node.stopSafety().blocker().isEmpty());

        assertThat(IntStream.range(0, TestMember.PARTITIONS)).anyMatch(partition -> isPending(restarted, partition));
        crash(TestMember.byAge(members).get(1));
        mayBuild.complete(null);
        assertCompleteOnDisk();
    }

    @Test
    void aReturnedReplicaThatHasMissedASpillIsDecodedBeforeItCountsAsComplete() throws InterruptedException {
        TestMember restarted = rejoinUndecoded(() -> appendUntilSpilled(0));
        ChunkExchange exchange = PartitionHost.of(Replicas.hazelcast(restarted)).chunkExchange();

        assertThat(restarted.node.spill().refresh())
                .as("known without decoding")
                .isFalse();
        mayBuild.complete(null);
        sender.await(() -> sender.node.stopSafety().blocker().isEmpty());
        assertThat(exchange.isComplete(0).join()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatFailsDuringAnOwnerSwapLosesNothing(boolean isDestination) { // [durable before ack]
        TestMember restarted = rejoinUndecoded(this::appendToAll);
        mayBuild.complete(null);
        TestMember victim =
                isDestination ? restarted : TestMember.byAge(members).get(1);
        GridMember grid = GridMember.of(Replicas.hazelcast(sender));

        underLoad(() -> {
            restarted.await(() -> restarted.owned.length > 0);
            // The next swap takes milliseconds, which the usual polling would miss.
            while (restarted.owned.length < TestMember.PARTITIONS / 3
                    && IntStream.range(0, TestMember.PARTITIONS).noneMatch(grid::isMigrating)) {
                LockSupport.parkNanos(100_000);
            }
            crash(victim);
            TestMember.atRest(members);
        });

        assertCompleteOnDisk();
    }

    @Test
    void aBatchNeedsTwoOfThreeReplicas() { // [durable before ack]
        settings = TestMember.settings(3, 3, 2);
        startThree();
        List<TestMember> byAge = TestMember.byAge(members);
        TestCluster.session(sender, 0, "reader", "t");
        crash(byAge.get(1));
        append(0);

        crash(byAge.get(2));
        sender.await(() -> sender.owned.length == TestMember.PARTITIONS);

        GatewayResponse rejected = new GatewayResponse.Refused(BatchRejection.REPLICAS_MISSING);
        assertThat(sender.answer(0, sender.batch(0, TestCluster.append("t/a", 1)), rejected))
                .isEqualTo(rejected);
    }

    @Test
    void aRestartedMemberDoesNotDecodeReplicasThatNoTailContinues() {
        startWithFleet();
        TestMember killed = TestMember.byAge(members).get(2);
        crash(killed);
        TestMember.atRest(members);
        appendToAll();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            for (TestMember member : members) {
                PartitionHost.of(Replicas.hazelcast(member))
                        .replicas()
                        .tails()
                        .of(partition)
                        .clear();
            }
        }

        TestMember restarted = join(killed.settings);

        assertThat(restarted.node.replicasReceived(Kind.PREFETCH)).isPositive();
        assertThat(lastRecovered)
                .filteredOn(RecoveredReplica::isPresent)
                .isNotEmpty()
                .allMatch(RecoveredReplica::isEncoded);
        assertCompleteOnDisk();
    }

    @Test
    void aTailThatFindsNoCopyFailsItsMigration() {
        members.add(new TestMember(TestMember.settings(1, 1, 0).get(0)));
        ReplicaTransfers transfers =
                PartitionHost.of(Replicas.hazelcast(members.get(0))).replicas();
        byte[] tail = ReplicaCodec.tail(
                        0, new ReplicaTail.Batches(0, new SplicedBytes(16)), new Bucket(BucketLimits.DEFAULT), false)
                .toByteArray();

        assertThatThrownBy(() -> transfers.decode(tail)).hasMessageContaining("copy does not match");
    }

    @Test
    void aDestinationThatFailsDuringItsCopyLosesNothing() {
        startWithFleet();

        underLoad(() -> {
            TestMember added = start(settings.get(3));
            members.add(added);
            added.await(() -> added.node.replicasReceived(Kind.PREFETCH) > 0);
            crash(added);
            TestMember.atRest(members);
        });

        assertCompleteOnDisk();
    }

    @Test
    void anOwnerThatFailsDuringACopyLosesNothing() {
        startWithFleet();

        underLoad(() -> {
            TestMember owner = TestMember.byAge(members).get(1);
            TestMember added = start(settings.get(3));
            members.add(added);
            added.await(() -> added.node.replicasReceived(Kind.PREFETCH) > 0);
            crash(owner);
            TestMember.atRest(members);
        });

        assertCompleteOnDisk();
    }

    @ParameterizedTest(name = "snapshots cover the missing batches: {0}")
    @ValueSource(booleans = {false, true})
    void aColdStartSendsOnlyTheBatchesThatADiskLacks(boolean checkpoints) throws InterruptedException {
        settings = TestMember.settings(3, 3, 2);
        startWithFleet();
        appendToAll();
        crash(TestMember.byAge(members).get(2));
        TestMember.atRest(members);
        appendToAll();
        appendToAll();
        for (TestMember member : checkpoints ? members : List.<TestMember>of()) {
            DiskJournal journal = (DiskJournal) member.storage.journal();
            IntStream.range(0, TestMember.PARTITIONS).forEach(each -> journal.addReplayCost(each, 1_000_000_000));
            assertThat(journal.checkpoint(20_000)).isTrue();
        }
        TestMember.crashTogether(members);
        members.clear();

        startThree();

        assertThat(members).allMatch(member -> member.node.replicasReceived(Kind.SNAPSHOT) == 0);
        assertCompleteOnDisk();
    }

    @Test
    void allMembersRestartFromTheirDisks() {
        startWithFleet();
        TestMember.atRest(members);
        List<Set<Integer>> before = holders();
        assertCompleteOnDisk();

        startThree();

        TestMember.atRest(members);
        List<Set<Integer>> after = holders();
        long moved = IntStream.range(0, TestMember.PARTITIONS)
                .filter(partition -> !before.get(partition).equals(after.get(partition)))
                .count();
        assertThat(moved).isLessThan(TestMember.PARTITIONS);
        assertThat(members.stream()
                        .mapToLong(member -> member.node.replicasReceived(Kind.SNAPSHOT))
                        .sum())
                .as("only a partition with a new replica is copied, to its owner and its backup")
                .isLessThanOrEqualTo(2 * moved);
        assertCompleteOnDisk();
    }
}
