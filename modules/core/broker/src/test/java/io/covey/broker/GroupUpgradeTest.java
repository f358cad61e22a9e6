package io.covey.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.ApplyContext;
import io.covey.bucket.Bucket;
import io.covey.bucket.EarlierBuckets;
import io.covey.bucket.batch.Batch;
import io.covey.bucket.batch.BatchOutcome;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node starts on a bucket of Covey 0.1 whose group has messages in its queue, the outbox and a session. */
class GroupUpgradeTest {
    private static final int FORMAT = 8;
    private static final String FILTER = "$share/g/t";
    private static final ShardAddress EARLIER = new ShardAddress(9, 0);
    private static final int STORED = 20;

    private final Bucket bucket = EarlierBuckets.empty(FORMAT);
    private final List<OutboxEntry> outbox = new ArrayList<>();
    private final TestCluster cluster = new TestCluster(BucketLimits.DEFAULT, 1);
    private long sequence;

    static Stream<Arguments> groups() {
        return Stream.of(SharedStrategy.values())
                .flatMap(strategy -> Stream.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE)
                        .flatMap(qos ->
                                Stream.of(0, 2, 4).map(transferred -> Arguments.of(strategy, qos, transferred))));
    }

    private Result run(Command command) {
        long now = cluster.time.loop().clusterMillis();
        ApplyContext context =
                new ApplyContext(9, ApplyContext.STANDALONE_TERM, true, node -> true, now).withFormat(FORMAT);
        BatchOutcome.Applied applied =
                (BatchOutcome.Applied) bucket.apply(new Batch(EARLIER, ++sequence, now, List.of(command)), context);
        outbox.addAll(applied.result().outbox());
        return applied.result().results().get(0);
    }

    private long join(String clientId, boolean persistent, SharedStrategy strategy) {
        Result.SessionOpened session = (Result.SessionOpened) run(new Command.OpenSession(
                clientId, EARLIER, true, persistent ? 3_600 : 0, 10, null, Command.OpenSession.IMMEDIATE));
        if (persistent) {
            run(new Command.Subscribe(
                    clientId,
                    session.epoch(),
                    List.of(new Subscription(FILTER, QoS.EXACTLY_ONCE, false, false, 0, 0))));
        }
        run(new SharedCommand.Join(
                FILTER,
                clientId,
                session.incarnation(),
                session.epoch(),
                EARLIER,
                persistent,
                QoS.EXACTLY_ONCE,
                4,
                0,
                new SharedPolicy(strategy, 30_000),
                SharedCommand.Join.ANY_SIZE));
        return session.epoch();
    }

    private void store(QoS qos) {
        for (int i = 0; i < STORED; i++) {
            byte[] payload = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
            run(new Command.Append(
                    new Message("t", payload, qos, false, Properties.EMPTY, 1, Message.NEVER),
                    "p",
                    null,
                    List.of(FILTER)));
        }
    }

    /** Upgrades the bucket, resumes the member "a", publishes as many messages again, and returns what it receives. */
    private List<Integer> resume(SharedStrategy strategy, QoS qos) {
        assertThat(bucket.upgrade()).isTrue();
        cluster.with(NodeSettings.SINGLE.with(new SharedPolicies(strategy, Map.of(), 30_000, 0)));
        cluster.time.pass(10);
        cluster.buckets.restore(0, bucket.serialize().toByteArray());
        TestCluster.TestNode node = cluster.startRestored(10);
        TestClient member = node.client().connect("a", false, 3_600);
        TestClient publisher = node.client().connect("p", true, 0);
        IntStream.range(STORED, 2 * STORED).forEach(i -> publisher.publish("t", Integer.toString(i), qos));
        for (int second = 0; second < 10; second++) {
            cluster.deliverOutboxes();
            cluster.time.pass(900);
        }
        assertThat(cluster.buckets.commands(GroupCommand.Settle.class))
                .as("reports of loans")
                .isNotEmpty();
        assertThat(cluster.buckets.owner(0).statistics().queues().messages()).isZero();
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
        return member.payloads().stream().map(Integer::valueOf).toList();
    }

    private static List<Integer> all() {
        return IntStream.range(0, 2 * STORED).boxed().toList();
    }

    @ParameterizedTest
    @MethodSource("groups")
    void aPersistentMemberGetsEachMessageOnce(SharedStrategy strategy, QoS qos, int transferred) {
        join("a", true, strategy);
        store(qos);
        for (OutboxEntry entry : List.copyOf(outbox.subList(0, Math.min(transferred, outbox.size())))) {
            OutboxEffect.TransferToSession effect = (OutboxEffect.TransferToSession) entry.effect();
            run(new SharedCommand.TransferToSession(
                    FILTER,
                    "a",
                    effect.incarnation(),
                    effect.message(),
                    DeduplicationId.ofOutbox(0, entry),
                    effect.orderedEpoch()));
            run(new Command.FinishOutbox(new long[] {entry.number()}));
        }

        List<Integer> received = resume(strategy, qos);

        // Covey 0.1 kept no order in a round-robin group.
        assertThat(strategy.isOrdered() ? received : received.stream().sorted().toList())
                .isEqualTo(all());
    }

    @ParameterizedTest
    @EnumSource
    void whatWasOfferedToATransientMemberGoesToAnother(SharedStrategy strategy) {
        long epoch = join("a", true, strategy);
        run(new Command.CloseSession("a", epoch, -1, false, -1));
        run(new SharedCommand.MemberOffline(FILTER, "a", epoch));
        join("transient", false, strategy);
        store(QoS.AT_LEAST_ONCE);
        assertThat(outbox)
                .extracting(OutboxEntry::effect)
                .hasAtLeastOneElementOfType(OutboxEffect.OfferToConnection.class);

        assertThat(resume(strategy, QoS.AT_LEAST_ONCE)).isEqualTo(all());
    }
}
