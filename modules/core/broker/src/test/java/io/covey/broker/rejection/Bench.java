package io.covey.broker.rejection;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.memory.NodeAccount;
import io.covey.broker.memory.StoredMemory;
import io.covey.broker.publish.MessageValidator;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.publish.Violation;
import io.covey.broker.rejection.Row.Tenancy;
import io.covey.broker.sink.SinkRouter;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SinkTracer;
import io.covey.broker.spi.Tracer;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantQuotas;
import io.covey.broker.tenant.TenantResource;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.connection.settings.DelayedSettings;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugTopics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The two nodes of one {@link Row}, with its obstacle. Publishers use the first node, and subscribers the second. */
@NullMarked
final class Bench {
    static final String PUBLISHER = "publisher";
    static final String SUBSCRIBER = "subscriber";
    static final String BIRTH = "spBv1.0/plant/NBIRTH/edge";
    /** The message id of the receipts that fill the partitions. */
    static final String BACKLOG_ID = "backlog";

    private static final String TENANT = "acme";

    final Row row;
    final TestCluster cluster;
    final TestCluster.TestNode first;
    final TestCluster.TestNode second;
    private Obstacle active = Obstacle.NONE;

    Bench(Row row) {
        this.row = row;
        DelayedSettings delayed =
                row.obstacle() == Obstacle.DELAYED_COUNT ? new DelayedSettings(true, 0) : DelayedSettings.DEFAULT;
        SessionSettings.Extensions extensions = new SessionSettings.Extensions(
                false, row.sender() == Sender.CERTIFICATE, delayed, List.of("state"), List.of());
        cluster = new TestCluster()
                .with(NodeSettings.SINGLE.with(SessionSettings.DEFAULT.with(extensions)))
                .with((connect, peer, answer) -> answer.accept(authenticate(connect.clientId())));
        first = cluster.start(1, 1);
        second = cluster.start(2, 1);
        cluster.nodes.values().forEach(this::install);
        if (row.tenancy() != Tenancy.NONE) {
            limitTenant(Map.of());
        }
    }

    /** Returns the topic of the row's messages, as its publisher and subscriber know it. */
    String topic() {
        return known(localTopic());
    }

    /** Returns the topic of the row's messages, as a client of all tenants knows it. */
    String scopedTopic() {
        return scoped(localTopic());
    }

    private String localTopic() {
        return switch (row.sender()) {
            case EVENT -> EventKind.SUBSCRIBED.topic();
            case CERTIFICATE -> SparkplugTopics.CERTIFICATES + BIRTH;
            default -> "state";
        };
    }

    /** Returns a topic in the subscriber's namespace, where its receipts appear. */
    String ofSubscriber(String local) {
        return row.tenancy() == Tenancy.MEMBER ? scoped(local) : local;
    }

    String known(String local) {
        return row.tenancy() == Tenancy.SHARED ? scoped(local) : local;
    }

    String scoped(String local) {
        return row.tenancy() == Tenancy.NONE ? local : Namespace.of(TENANT).topic(local);
    }

    /** Connects a transient client of all tenants. */
    TestClient observer(String clientId) {
        return second.client().connect(clientId, true, 0);
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.time.pass(900);
            cluster.deliverOutboxes();
        }
    }

    /** Replaces the obstacle that is in effect. */
    void obstruct(Obstacle obstacle) {
        active = obstacle;
        int small = Row.LARGE_BYTES - 1;
        BucketLimits.Builder limits = BucketLimits.builder().queueOverflow(QueueOverflow.REFUSE);
        switch (obstacle) {
            case QUEUE -> limits.queueBytesMax(small);
            case BUCKET -> limits.bucketBytesMax(small);
            case RECEIPTS -> limits.bucketBytesMax(1 << 20);
            case RETAINED_COUNT -> limits.retainedMessagesMax(0);
            case RETAINED_BYTES, RETAINED_EVICT -> limits.retainedBytesMax(small);
            default -> {}
        }
        cluster.buckets.limits = limits.build();
        cluster.buckets.pressure = obstacle == Obstacle.NODE ? MemoryPressure.SESSIONS : MemoryPressure.ALL;
        eachNode(node -> node.node.storageFull(obstacle == Obstacle.STORAGE));
        if (obstacle == Obstacle.RECEIPTS) {
            fillWithReceipts();
        }
        if (row.tenancy() != Tenancy.NONE) {
            limitTenant(
                    switch (obstacle) {
                        case TENANT_QUEUED -> Map.of(TenantResource.QUEUED_BYTES, 1L);
                        case TENANT_RETAINED -> Map.of(TenantResource.RETAINED_BYTES, 1L);
                        default -> Map.of();
                    });
        }
    }

    /** Gives each partition one receipt for its outbox, and another that takes more than a quarter of its limit. */
    private void fillWithReceipts() {
        long nowMillis = cluster.time.loop().clusterMillis();
        TrackedMessage message = new TrackedMessage(BACKLOG_ID, "t".repeat(150_000), QoS.AT_LEAST_ONCE, nowMillis);
        Command report =
                new EventCommand.ReportOutcome("", new DeliveryOutcome(message, "", DeliveryOutcome.REJECTED), null);
        for (int round = 0; round < 2; round++) {
            cluster.time.turn(() -> IntStream.range(0, TestCluster.PARTITIONS)
                    .forEach(partition -> first.commands.submit(partition, report, true, result -> {})));
            cluster.deliverOutboxes();
        }
    }

    private void limitTenant(Map<TenantResource, Long> limits) {
        Set<String> deleted = active == Obstacle.TENANT_DELETED ? Set.of(TENANT) : Set.of();
        TenantQuotas quotas = new TenantQuotas(new TenantQuota(limits, false), Map.of(), Set.of(), deleted);
        eachNode(node -> node.node.limitTenants(quotas));
    }

    private void eachNode(Consumer<TestCluster.TestNode> action) {
        cluster.nodes.values().forEach(action);
    }

    private void install(TestCluster.TestNode node) {
        node.node.accountTo(new NodeAccount(1L << 40, 1L << 41, new StoredMemory() {
            @Override
            public boolean evicts() {
                return active == Obstacle.RETAINED_EVICT;
            }
        }));
        node.node.authorizeDueMessages((clientId, subject, will) -> active != Obstacle.DENIED);
        node.node.dropBridgeLoops(message -> active == Obstacle.LOOP && message.payload().length >= Row.LARGE_BYTES);
        node.node.validateWith(Validation::new);
        node.node.sinkPorts().get(0).setRouter(new FullSink());
    }

    private AuthenticationStep authenticate(String clientId) {
        boolean member = row.tenancy() == Tenancy.MEMBER && (clientId.equals(PUBLISHER) || clientId.equals(SUBSCRIBER));
        Acl acl = new Acl();
        return AuthenticationStep.success(new IsolatedPermissions(acl, member ? Namespace.of(TENANT) : Namespace.ALL))
                .identifiedBy(acl, null);
    }

    private final class Acl implements Permissions, Credential {
        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            // The other sources have no ACL, or one that applies before the obstacle.
            return active != Obstacle.DENIED || !row.sender().name().contains("QOS");
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return true;
        }

        @Override
        public @Nullable String revocation() {
            return null;
        }

        @Override
        public String subject() {
            return "user";
        }
    }

    private final class Validation implements MessageValidator {
        @Override
        public boolean matches(String topic) {
            return (active == Obstacle.INVALID || active == Obstacle.UNDECIDED) && topic.equals(scopedTopic());
        }

        @Override
        public @Nullable Violation validate(SinkInput input, @Nullable Tracer tracer) {
            if (input.message().payload().length < Row.LARGE_BYTES) {
                return null;
            }
            return active == Obstacle.INVALID
                    ? new Violation(ReasonCode.PAYLOAD_FORMAT_INVALID, "invalid", false)
                    : Violation.retryable("undecided");
        }
    }

    private final class FullSink implements SinkRouter {
        @Override
        public boolean matches(String topic) {
            return (active == Obstacle.SINK && topic.equals(scopedTopic()))
                    || (active == Obstacle.RECEIPTS && topic.equals(EventKind.DELIVERY_DROPPED.topic()));
        }

        @Override
        public QuotaReason evaluate(
                SinkInput input, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer) {
            rows.add(new Command.AppendToSinks.Row("$sink/full/0", input.message()));
            return QuotaReason.QUEUE;
        }
    }
}
