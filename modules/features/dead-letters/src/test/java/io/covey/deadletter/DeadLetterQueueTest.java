package io.covey.deadletter;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.broker.Node;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.broker.spi.NodeSettings;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeclarationCommand;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.Result;
import io.covey.bucket.loan.GroupDeadLetter;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.control.NodeLifecycle;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.local.BucketMemoryTracker;
import io.covey.local.LocalBuckets;
import io.covey.observability.BrokerMetrics;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.testkit.TestLoop;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lists, replays and purges the dead letters of a group on a standalone node without a disk. */
@Timeout(TestLoop.WAIT_SECONDS)
class DeadLetterQueueTest implements NodeLifecycle {
    private static final int PARTITIONS = 7;
    private static final String FILTER = "$share/jobs/jobs/#";
    private static final DeadLetterQueueId ID = Owner.BACKLOGS.named(FILTER);

    private final TestLoop loop = new TestLoop("shard");
    private final BrokerMetrics metrics = new BrokerMetrics();
    private final CompletableFuture<Boolean> serving = new CompletableFuture<>();
    private LocalBuckets buckets;
    private Node node;
    private DeadLetterQueue queue;
    private long stored;

    @BeforeEach
    void start() {
        BucketMemoryTracker memory = new BucketMemoryTracker(PARTITIONS, 1L << 30, (_, _) -> {});
        buckets = new LocalBuckets(
                PARTITIONS, BucketLimits.DEFAULT, memory, loop::clusterMillis, (reason, _) -> restart(reason));
        node = new Node(
                NodeSettings.SINGLE,
                1,
                List.of(loop),
                _ -> buckets.gateway(loop),
                (target, _) -> restart("a message for " + target),
                (_, _, response) -> response.accept(AuthenticationStep.SUCCESS),
                metrics,
                this);
        node.start(buckets.begin(1));
        node.ownedPartitions(buckets.ownedPartitions());
        serving.join();
        queue = new MessageDeadLetters(() -> node, millis -> millis).of(ID);
    }

    @Override
    public void serving() {
        serving.complete(true);
    }

    @Override
    public void restart(String reason) {
        throw new AssertionError("the node failed: " + reason);
    }

    @AfterEach
    void stop() {
        loop.close();
        buckets.close();
        metrics.close();
    }

    private static List<String> jobs(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "job" + i).toList();
    }

    private void store(String topic, List<String> payloads, long expiresAtMillis) {
        CompletableFuture<?>[] results = new CompletableFuture<?>[payloads.size()];
        for (int i = 0; i < results.length; i++) {
            byte[] payload = payloads.get(i).getBytes(UTF_8);
            Message job = new Message(topic, payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 1, expiresAtMillis);
            OutboxEffect.StoreDeadLetter effect = new OutboxEffect.StoreDeadLetter(
                    QueueName.ofGroup(FILTER, QueueName.HOME),
                    new GroupDeadLetter(0, GroupDeadLetter.Cause.DECLINED, "worker", job),
                    Long.MAX_VALUE,
                    false);
            Command store = new DeclarationCommand.StoreDeadLetter(effect, DeduplicationId.ofOutbox(0, ++stored, 1));
            CompletableFuture<Result> result = new CompletableFuture<>();
            node.command(ID.clientId(), store, result::complete);
            results[i] = result;
        }
        assertThat(results).allSatisfy(result -> assertThat(result.join()).isInstanceOf(Result.Done.class));
    }

    private void store(List<String> payloads) {
        store("jobs/1", payloads, Message.NEVER);
    }

    private List<String> listed() {
        return queue.list(DeadLetterQueue.LISTED_MAX).join().oldest().stream()
                .map(letter -> new String(letter.content().body(), UTF_8))
                .toList();
    }

    private void declareGroup() {
        SharedPolicy policy = new SharedPolicy(SharedStrategy.ROUND_ROBIN, 30_000);
        node.declareGroups(
                Map.of(FILTER, new GroupDeclaration("jobs", policy, QueueLimits.BUCKET_DEFAULTS, null, null)));
        CompletableFuture<List<String>> missing = new CompletableFuture<>();
        node.declaredGroups().whenStored(10_000, missing::complete);
        assertThat(missing.join()).isEmpty();
    }

    private long backlogOfGroup() {
        CompletableFuture<DeclaredGroup> group = new CompletableFuture<>();
        node.declaredGroups().list(page -> group.complete(page.first().getFirst()));
        return group.join().backlog();
    }

    @Test
    void aListingShowsTheOldestLettersAndRemovesNone() {
        store(jobs(0, 5));

        DeadLetterQueue.Listing listing = queue.list(2).join();

        assertThat(listing.total()).isEqualTo(5);
        assertThat(listing.oldest()).hasSize(2).allSatisfy(letter -> {
            assertThat(letter.reason()).contains("rejected");
            assertThat(letter.content().clientId()).isEqualTo("worker");
            assertThat(letter.receivers()).isEqualTo(FILTER);
        });
        assertThat(listed()).isEqualTo(jobs(0, 5));
    }

    @Test
    void aReplayMovesOnlyTheRequestedLetters() {
        declareGroup();
        store(jobs(0, 600));

        assertThat(queue.replay(590).join()).isEqualTo(new ReplayResult(590, 0, null));
        assertThat(listed()).isEqualTo(jobs(590, 600));
        assertThat(backlogOfGroup()).isEqualTo(590);
    }

    @Test
    void aReplayWithoutAGroupFailsAndKeepsTheLetters() {
        store(jobs(0, 3));

        ReplayResult result = queue.replay(Long.MAX_VALUE).join();

        assertThat(result.replayed()).isZero();
        assertThat(result.error()).contains("no member and is not declared");
        assertThat(listed()).isEqualTo(jobs(0, 3));
    }

    @Test
    void aReplayDoesNotCountExpiredMessagesAsReplayed() {
        declareGroup();
        store("jobs/1", jobs(0, 2), 2);
        store(jobs(2, 5));

        assertThat(queue.replay(Long.MAX_VALUE).join()).isEqualTo(new ReplayResult(3, 0, 0, 2, 0, null));
        assertThat(queue.count().join()).isZero();
    }

    @Test
    void thePositionChangesWithAPurgeButNotWithNewLetters() {
        store(jobs(0, 3));
        String previewed = queue.position().join();
        store(jobs(3, 5));
        assertThat(queue.position().join()).isEqualTo(previewed);

        assertThat(queue.purgeOldest(3, Long.MAX_VALUE).join()).isEqualTo(3);

        assertThat(queue.position().join()).isNotEqualTo(previewed);
        assertThat(listed()).isEqualTo(jobs(3, 5));
        assertThat(queue.purge().join()).isEqualTo(2);
        assertThat(queue.count().join()).isZero();
    }

    @Test // [tenant isolation]
    void aPurgeOfATenantKeepsTheOtherLettersInOrder() {
        store(jobs(0, 2));
        store(Namespace.of("acme").topic("jobs/1"), jobs(2, 4), Message.NEVER);
        store(jobs(4, 6));

        assertThat(queue.purgeTenant("acme", Long.MAX_VALUE).join().purged()).isEqualTo(2);
        assertThat(listed()).containsExactly("job0", "job1", "job4", "job5");
    }

    @Test
    void aNodeThatIsNotServingReportsNoSuccess() {
        DeadLetterQueue unavailable = new MessageDeadLetters(() -> null, millis -> millis).of(ID);

        assertThatThrownBy(() -> unavailable.purge().join()).hasCauseInstanceOf(DeadLetterException.class);
        assertThat(unavailable.replay(1).join().error()).contains("not serving");
    }
}
