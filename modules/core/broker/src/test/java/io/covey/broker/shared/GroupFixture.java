package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.NodeSettings;
import io.covey.broker.spi.SharedPolicies;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.GroupUpdate;
import io.covey.bucket.model.SharedStrategy;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** A cluster whose groups "client", "topic" and "sticky" have those strategies. Clients take the shards in turn. */
@NullMarked
public final class GroupFixture {
    public static final int PERSISTENT = 3_600;

    /** The topics that no client may read. */
    final Set<String> denied = new HashSet<>();

    public TestCluster cluster;
    private int clients;

    GroupFixture(int spreadAfter) {
        this(new TestCluster(), spreadAfter);
    }

    public GroupFixture(TestCluster empty, int spreadAfter) {
        Map<String, SharedStrategy> strategies = Map.of(
                "client",
                SharedStrategy.HASH_CLIENT_ID,
                "topic",
                SharedStrategy.HASH_TOPIC,
                "sticky",
                SharedStrategy.STICKY);
        cluster = empty.with(NodeSettings.SINGLE.with(
                        new SharedPolicies(SharedStrategy.ROUND_ROBIN, strategies, 30_000, spreadAfter)))
                .with((connect, peer, answer) -> answer.accept(AuthenticationStep.success(new ReadRight())));
        cluster.start(1, 2);
    }

    private final class ReadRight implements Permissions {
        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return true;
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return !denied.contains(topic);
        }
    }

    public static String filter(String group) {
        return "$share/" + group + "/t/#";
    }

    TestCluster.TestNode node() {
        return cluster.nodes.values().iterator().next();
    }

    public TestClient connect(String id) {
        return connect(id, 10, PERSISTENT);
    }

    public TestClient connect(String id, int receiveMaximum, int expirySeconds) {
        TestClient client = node().client(clients++ % 2);
        client.receiveMaximum = receiveMaximum;
        return client.connect(id, false, expirySeconds);
    }

    public TestClient member(String id, String group) {
        TestClient client = connect(id);
        client.subscribe(filter(group), QoS.EXACTLY_ONCE);
        return client;
    }

    public List<TestClient> devices(int count) {
        return IntStream.range(0, count).mapToObj(i -> connect("device" + i)).toList();
    }

    /** Passes time, with the periodic work of the buckets' owners. */
    public void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            cluster.deliverOutboxes();
            for (int tenth = 1; tenth < 10; tenth++) {
                cluster.loadSpilled();
                cluster.time.pass(100);
            }
        }
    }

    Stream<Bucket> buckets() {
        return IntStream.range(0, cluster.buckets.count()).mapToObj(cluster.buckets::owner);
    }

    BucketStatistics totals() {
        return buckets().map(Bucket::statistics).reduce(BucketStatistics.NONE, BucketStatistics::plus);
    }

    /** Returns how many groups have configured parts since the cluster started. */
    long spreadGroups() {
        return cluster.buckets.commands(GroupCommand.Update.class).stream()
                .map(GroupCommand.Update::update)
                .filter(GroupUpdate.Configure.class::isInstance)
                .map(update -> update.part().name())
                .distinct()
                .count();
    }

    public void assertDrained() {
        assertThat(totals().queues()).isEqualTo(BucketStatistics.NONE.queues());
        assertThat(buckets().mapToLong(Bucket::inFlightBytes)).containsOnly(0L);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }
}
