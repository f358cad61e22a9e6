package io.covey.cluster;

import io.covey.bucket.Bucket;
import io.covey.bucket.batch.BatchResult;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketVersion;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Members of one cluster, what their replicas hold, and the commands that the tests send. */
public final class TestCluster implements AutoCloseable {
    public final List<TestMember> members;

    private TestCluster(List<TestMember> members) {
        this.members = new ArrayList<>(members);
    }

    /** Starts members and waits until the cluster is formed and at rest. */
    public static TestCluster of(int count, int backups) {
        return new TestCluster(TestMember.startAll(TestMember.settings(count, count, backups)));
    }

    /** The same, with other timing. */
    public static TestCluster of(int count, int backups, ClusterSettings.Timing timing) {
        return new TestCluster(TestMember.startAll(TestMember.settings(count, count, backups, timing)));
    }

    public TestMember owner(int partition) {
        return replica(partition, 0);
    }

    public TestMember backup(int partition) {
        return replica(partition, 1);
    }

    /** A member without a copy of the partition's bucket. */
    public TestMember bystander(int partition) {
        TestMember owner = owner(partition);
        TestMember backup = backup(partition);
        return members.stream()
                .filter(member -> member != owner && member != backup)
                .findFirst()
                .orElseThrow();
    }

    public TestMember oldest() {
        return TestMember.byAge(members).get(0);
    }

    public TestMember youngest() {
        return TestMember.byAge(members).get(members.size() - 1);
    }

    public List<Long> incarnations() {
        return members.stream().map(member -> member.incarnation).toList();
    }

    private TestMember replica(int partition, int index) {
        Supplier<Optional<TestMember>> found = () -> members.stream()
                .filter(member -> Replicas.isReplica(member, partition, index))
                .findFirst();
        members.get(0).await(() -> found.get().isPresent());
        return found.get().orElseThrow();
    }

    /** Waits until nothing moves, see {@link TestMember#atRest}. */
    public void atRest() {
        TestMember.atRest(members);
    }

    /** The version of a partition's bucket at its owner. */
    public BucketVersion version(int partition) {
        return Replicas.of(members, partition, 0, Bucket::version);
    }

    public void crash(TestMember member) {
        members.remove(member);
        member.crash();
    }

    /** Waits until each bucket is the same on its owner and its first backup. */
    public void awaitEqualReplicas() {
        for (int partition = 0; partition < TestMember.PARTITIONS; partition++) {
            int each = partition;
            members.get(0)
                    .await(() -> Replicas.of(members, each, 0, Bucket::digest)
                            .equals(Replicas.of(members, each, 1, Bucket::digest)));
        }
    }

    public static boolean hasBucket(TestMember member, int partition) {
        return Replicas.at(member, partition, holder -> holder != null && holder.bucket() != null);
    }

    public static BucketVersion version(TestMember member, int partition) {
        return Replicas.at(member, partition, holder -> holder.bucket().version());
    }

    public static long digest(TestMember member, int partition) {
        return Replicas.at(member, partition, holder -> holder.bucket().digest());
    }

    public static Command open(TestMember member, String clientId) {
        return new Command.OpenSession(
                clientId, member.shard(), false, 3_600, 100, null, Command.OpenSession.IMMEDIATE);
    }

    public static Command append(String topic, int number) {
        return append(topic, "payload " + number);
    }

    public static Command append(String topic, String payload) {
        Message message = new Message(
                topic,
                payload.getBytes(StandardCharsets.UTF_8),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                System.currentTimeMillis(),
                Message.NEVER);
        return new Command.Append(message, "publisher", null);
    }

    /** Opens a session that is subscribed to everything below a topic. */
    public static void session(TestMember member, int partition, String clientId, String topic) {
        Result.SessionOpened opened = (Result.SessionOpened)
                member.confirm(partition, open(member, clientId)).results().get(0);
        Subscription all = new Subscription(topic + "/#", QoS.AT_LEAST_ONCE, false, false, 0, 0);
        member.confirm(partition, new Command.Subscribe(clientId, opened.epoch(), List.of(all)));
    }

    /** The client and the sequence of what a batch of publishes handed out. */
    public static List<String> deliveries(BatchResult result) {
        return result.results().stream()
                .flatMap(each -> ((Result.Appended) each).recipients().stream())
                .map(delivery -> delivery.clientId() + " " + delivery.sequence())
                .toList();
    }

    @Override
    public void close() {
        members.forEach(TestMember::close);
    }
}
