package io.covey.cluster.replication;

import static io.covey.cluster.TestCluster.append;
import static io.covey.cluster.TestCluster.digest;
import static io.covey.cluster.TestCluster.open;
import static io.covey.cluster.TestCluster.session;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketVersion;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.Replicas;
import io.covey.cluster.TestCluster;
import io.covey.cluster.TestMember;
import io.covey.grid.GridMember;
import io.covey.testkit.GatewayResponse;
import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What goes to several partitions of a member in one message: each batch stands for itself. */
@Timeout(180)
@Tag("slow")
class MemberBatchesTest {
    @Test
    void theBatchesOfATurnAreConfirmedEachByItsBackup() {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            TestMember sender = cluster.members.get(0);
            for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
                session(sender, partition, "client-" + partition, "turn");
            }
            // A machine that stands still for a second answers none in time; then it is the next turn's.
            sender.await(() -> turn(sender).stream().allMatch(GatewayResponse.Confirmed.class::isInstance));

            cluster.awaitEqualReplicas();
        }
    }

    /** Sends a batch to each partition in one turn; what had no answer is confirmed afterwards, by itself. */
    private static List<GatewayResponse> turn(TestMember sender) {
        List<Batch> batches = IntStream.range(0, TestMember.PARTITIONS)
                .mapToObj(partition -> sender.batch(partition, append("turn/b", partition)))
                .toList();
        List<GatewayResponse> answers = IntStream.range(0, TestMember.PARTITIONS)
                .mapToObj(partition ->
                        GatewayResponse.submit(sender.gateway, sender.loop, partition, batches.get(partition)))
                .toList()
                .stream()
                .map(answer -> answer.orTimeout(TestMember.WAIT_SECONDS, TimeUnit.SECONDS)
                        .join())
                .toList();
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            if (answers.get(partition) instanceof GatewayResponse.Unknown unknown) {
                assertThat(unknown.cause()).isEqualTo("unanswered");
                sender.confirm(partition, batches.get(partition));
            }
        }
        return answers;
    }

    @Test
    void anOwnerThatIsAlwaysSlowerThanTheTimeoutStillConfirmsBatches() { // [degraded progress]
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            TestMember sender = cluster.members.get(0);
            session(sender, 0, "client", "slow");
            GridMember owner = GridMember.of(cluster.owner(0).node.buckets().member());
            AtomicBoolean slow = new AtomicBoolean(true);
            // Every request queues behind at least one whole pause.
            pauseRepeatedly(owner, 0, slow);
            pauseRepeatedly(owner, 0, slow);
            try {
                sender.confirm(0, sender.batch(0, append("slow/b", 1)));
                sender.confirm(0, sender.batch(0, append("slow/b", 2)));
            } finally {
                slow.set(false);
            }

            cluster.awaitEqualReplicas();
        }
    }

    @Test
    @Timed
    void aSlowBackupDoesNotDelayTheOtherPartitionsOfItsOwner() { // [degraded progress]
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            List<Integer> sameThread = IntStream.range(0, TestMember.PARTITIONS)
                    .boxed()
                    .collect(Collectors.groupingBy(
                            cluster.members.getFirst().node.buckets()::owner))
                    .values()
                    .stream()
                    .max(Comparator.comparing(List::size))
                    .orElseThrow();
            int written = sameThread.get(0);
            int read = sameThread.get(1); // a read needs no backup
            TestMember sender = cluster.bystander(written);
            session(sender, written, "client", "slow");
            GridMember backup =
                    GridMember.of(cluster.backup(written).node.buckets().member());
            AtomicBoolean slow = new AtomicBoolean(true);
            pauseRepeatedly(backup, written, slow);
            pauseRepeatedly(backup, written, slow);
            try {
                sender.confirm(written, append("slow/b", 1));
                Batch write = sender.batch(written, append("slow/b", 2));
                var pending = GatewayResponse.submit(sender.gateway, sender.loop, written, write);

                long begun = System.nanoTime();
                sender.confirm(
                        read, new Batch(sender.shard(), Batch.READ, 0, List.of(new Command.DescribeSession("other"))));
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);

                TimeBounds.check("a read beside a slow partition", millis, 700);
                pending.join();
                sender.confirm(written, write);
            } finally {
                slow.set(false);
            }

            cluster.awaitEqualReplicas();
        }
    }

    private static void pauseRepeatedly(GridMember member, int partition, AtomicBoolean slow) {
        member.onPartitionThread(partition, () -> {
            if (slow.get()) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1_200));
                pauseRepeatedly(member, partition, slow);
            }
        });
    }

    @Test
    void whatTheReceiverDoesNotOwnIsUnconfirmedAndTheRestIsApplied() {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            TestMember receiver = cluster.owner(0);
            int foreign = IntStream.range(1, TestMember.PARTITIONS)
                    .filter(partition -> cluster.owner(partition) != receiver)
                    .findFirst()
                    .orElseThrow();
            TestMember sender = cluster.members.get(0);
            BucketVersion before = cluster.version(foreign);

            BatchResponse[] answers = send(sender, 0, List.of(0, foreign));

            assertThat(answers[0]).isInstanceOf(BatchResponse.Applied.class);
            assertThat(answers[1]).isEqualTo(new BatchResponse.Unconfirmed());
            assertThat(cluster.version(foreign)).isEqualTo(before);
        }
    }

    @Test
    void aReplicaThatDivergedTakesTheConfirmationOfItsOwnBatchOnly() {
        try (TestCluster cluster = TestCluster.of(3, 1)) {
            List<Integer> sameOwner = IntStream.range(0, TestMember.PARTITIONS)
                    .filter(partition -> cluster.owner(partition) == cluster.owner(0))
                    .boxed()
                    .toList();
            int meddled = sameOwner.get(1);
            TestMember sender = cluster.members.get(0);
            for (int partition : sameOwner) {
                session(sender, partition, "client-" + partition, "meddled");
            }
            Replicas.at(cluster.backup(meddled), meddled, holder -> {
                holder.replace(new Bucket(sender.settings.buckets().limits()));
                return true;
            });

            BatchResponse[] answers = send(sender, 0, sameOwner);

            assertThat(answers[0]).isInstanceOf(BatchResponse.Applied.class);
            assertThat(answers[1]).isEqualTo(new BatchResponse.Unconfirmed());
            assertThat(digest(cluster.owner(0), 0)).isEqualTo(digest(cluster.backup(0), 0));
        }
    }

    /** It is sent by the thread that read the backup's answer, and more than the connection takes at once. */
    @Test
    @Timed
    void aLargeAnswerArrivesWithoutWaitingForAHeartbeat() throws Exception {
        ClusterSettings.Timing rare = new ClusterSettings.Timing(4, 20, 1_000, 2, 1, 10, 5_000);
        try (TestCluster cluster = TestCluster.of(3, 1, rare)) {
            TestMember sender = cluster.bystander(0);
            session(sender, 0, "client", "large");
            for (int i = 0; i < 16; i++) {
                sender.confirm(0, append("large/a", "x".repeat(1 << 18)));
            }

            sender.confirm(0, open(sender, "client"));
            long shortestMillis = Long.MAX_VALUE;
            for (int i = 0; i < 5; i++) {
                TimeUnit.MILLISECONDS.sleep(300); // so long that nobody counts as sending at the same time
                long begun = System.nanoTime();
                sender.confirm(0, open(sender, "client"));
                shortestMillis = Math.min(shortestMillis, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
            }
            TimeBounds.check("large response; 700 ms if it waits for a heartbeat", shortestMillis, 500);
        }
    }

    /** A thread that reads sends an answer while other threads send to the same member: one of them writes for the others. */
    @Test
    @Timed
    void answersThatAreSentAtTheSameTimeDoNotWaitForAHeartbeat() {
        ClusterSettings.Timing rare = new ClusterSettings.Timing(4, 20, 1_000, 2, 1, 10, 5_000);
        try (TestCluster cluster = TestCluster.of(3, 1, rare)) {
            int turns = 200;

            long[] millis = cluster.members.parallelStream()
                    .flatMapToLong(sender -> IntStream.range(0, turns).mapToLong(turn -> millisOfTurn(sender)))
                    .sorted()
                    .toArray();

            TimeBounds.check("p98 of concurrent responses", millis[millis.length - 3 * turns / 50], 500);
        }
    }

    private static long millisOfTurn(TestMember sender) {
        long begun = System.nanoTime();
        turn(sender);
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }

    /** Sends a batch for each partition to the owner of one of them. */
    private static BatchResponse[] send(TestMember sender, int ownedByReceiver, List<Integer> partitions) {
        HazelcastBuckets buckets = sender.node.buckets();
        List<OwnerBatchOperation.Part> parts = new ArrayList<>();
        for (int partition : partitions) {
            Batch batch = sender.batch(partition, new Command.Tick());
            parts.add(new OwnerBatchOperation.Part(partition, new EncodedBatch(batch)));
        }
        PartitionLocator.ThreadLocation receiver = buckets.owner(ownedByReceiver);
        return buckets.readAll(buckets.send(receiver, parts, null)
                .orTimeout(TestMember.WAIT_SECONDS, TimeUnit.SECONDS)
                .join());
    }
}
