package io.covey.broker.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.Partitions;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A client id is a user, a dash and a number. Only the user "admin" has a rule for the group. */
class GroupOwnerTest {
    private static final String GROUP = "$share/billing/orders";
    private static final List<String> ADMITTED = List.of("worker", "colleague", "admin");
    private static final List<String> USERS = List.of("worker", "colleague", "admin", "reader", "auditor");

    private final Set<String> deniedUsers = new HashSet<>();
    private TestCluster cluster = new TestCluster().with((connect, peer, answer) -> {
        User user = new User(connect.clientId().substring(0, connect.clientId().indexOf('-')));
        answer.accept(AuthenticationStep.success(user).identifiedBy(user, null));
    });
    private final List<TestClient> outsiders = new ArrayList<>();
    private int connections;
    private boolean withoutOwners;

    private final class User implements Permissions, Credential {
        private final String name;

        User(String name) {
            this.name = name;
        }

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
            return true;
        }

        @Override
        public boolean mayJoinForeign(String group, QoS qos) {
            return withoutOwners || name.equals("admin");
        }

        @Override
        public boolean mayConsume(String group) {
            return !deniedUsers.contains(name);
        }

        @Override
        public String revocation() {
            return null;
        }

        @Override
        public List<String> principals() {
            return switch (name) {
                case "worker", "colleague" -> List.of(name, "$role/billing");
                case "admin", "auditor" -> List.of(name, "$role/staff");
                default -> List.of(name);
            };
        }
    }

    private TestClient connect(String clientId, boolean persistent) {
        if (cluster.nodes.isEmpty()) {
            cluster.start(1, 2);
        }
        return cluster.nodes
                .values()
                .iterator()
                .next()
                .client(connections++ % 2)
                .connect(clientId, !persistent, persistent ? 3_600 : 0);
    }

    /** Sets whether members join as they did before format version 15, which leaves a stored group without an owner. */
    private void joinWithoutOwners(boolean now) {
        withoutOwners = now;
        cluster.buckets.rewrite = command -> now && command instanceof SharedCommand.Join join
                ? new SharedCommand.Join(
                        join.filter(),
                        join.clientId(),
                        join.incarnation(),
                        join.epoch(),
                        join.shard(),
                        join.durable(),
                        join.qos(),
                        join.window(),
                        join.completed(),
                        join.policy(),
                        join.packetBytesMax(),
                        null)
                : command;
    }

    private ReasonCode join(TestClient client, QoS qos) {
        client.subscribe(GROUP, qos);
        pass(100);
        List<SubAck> acks = client.all(SubAck.class);
        return acks.get(acks.size() - 1).reasons().get(0);
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i += 50) {
            cluster.deliverOutboxes();
            cluster.time.pass(50);
        }
    }

    private void publish(String payload, QoS qos) {
        TestClient shop = connect("shop-" + connections, false);
        shop.publish("orders", payload, qos);
        pass(50);
        shop.disconnect();
    }

    private void createOfflineWorker() {
        TestClient worker = connect("worker-0", true);
        assertThat(join(worker, QoS.AT_LEAST_ONCE).isError()).isFalse();
        worker.disconnect();
    }

    static IntStream seeds() {
        return IntStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void onlyTheOwnerItsRolesAndGrantedUsersGetTheJobs(int seed) {
        Random random = new Random(seed);
        createOfflineWorker();
        List<TestClient> members = new ArrayList<>();
        List<String> jobs = new ArrayList<>();
        for (int step = 0; step < 40; step++) {
            String user = USERS.get(random.nextInt(USERS.size()));
            boolean isAdmitted = ADMITTED.contains(user);
            TestClient client = connect(user + "-" + (1 + random.nextInt(2)), random.nextBoolean());
            (isAdmitted ? members : outsiders).add(client);
            QoS qos = isAdmitted ? QoS.AT_LEAST_ONCE : QoS.of(random.nextInt(3));
            if (!isAdmitted && random.nextBoolean()) { // stores the subscription, and leaves before any join
                client.packets(
                        new Subscribe(
                                1, Properties.EMPTY, List.of(new SubscriptionRequest(GROUP, qos, false, false, 0))),
                        new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
            } else {
                assertThat(join(client, qos))
                        .isEqualTo(isAdmitted ? ReasonCode.granted(qos) : ReasonCode.NOT_AUTHORIZED);
            }
            publish("live", QoS.AT_MOST_ONCE);
            jobs.add("job" + step);
            publish("job" + step, QoS.AT_LEAST_ONCE);
            if (!client.closed && random.nextBoolean()) {
                client.disconnect();
            }
        }
        members.add(connect("worker-0", true));
        pass(2_000);

        assertThat(outsiders).allSatisfy(client -> assertThat(client.payloads()).isEmpty());
        assertThat(members.stream().flatMap(client -> client.payloads().stream()))
                .containsAll(jobs);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aSubscriptionThatNeverJoinedDoesNotEnterALaterGroup() {
        connect("reader-1", true)
                .packets(
                        new Subscribe(
                                1,
                                Properties.EMPTY,
                                List.of(new SubscriptionRequest(GROUP, QoS.AT_LEAST_ONCE, false, false, 0))),
                        new Disconnect(ReasonCode.SUCCESS, Properties.EMPTY));
        pass(100);
        createOfflineWorker();
        publish("job", QoS.AT_LEAST_ONCE);

        TestClient reader = connect("reader-1", true);
        pass(2_000);
        publish("live", QoS.AT_MOST_ONCE);
        TestClient worker = connect("worker-0", true);
        pass(500);

        assertThat(reader.payloads()).isEmpty();
        assertThat(worker.payloads()).containsExactly("job");
    }

    @Test
    void theOwnerSurvivesAChangeOfThePartitionCountAndEndsWithTheGroup() {
        createOfflineWorker();
        cluster = cluster.restoredTo(3);
        TestClient reader = connect("reader-1", false);
        assertThat(join(reader, QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.NOT_AUTHORIZED);

        connect("worker-0", true).unsubscribe(GROUP);
        pass(100);

        assertThat(joinAsReader()).isEqualTo(ReasonCode.GRANTED_QOS_1);
    }

    /** Leaves a job as a dead letter of the group, which has no member afterwards. */
    private void abandonJob() {
        TestClient worker = connect("worker-1", false);
        worker.acknowledges = false;
        cluster.nodes.values().iterator().next().node.state().setDeadLetterBudget(new DeadLetterBudget() {
            @Override
            public boolean keepsBacklog(String filter) {
                return true;
            }
        });
        join(worker, QoS.AT_LEAST_ONCE);
        publish("job", QoS.AT_LEAST_ONCE);
        worker.breakConnection();
    }

    /** Joins as a user without a rule, and waits for a check of the dead letters. */
    private ReasonCode joinAsReader() {
        TestClient reader = connect("reader-1", false);
        reader.subscribe(GROUP, QoS.AT_LEAST_ONCE);
        passWithTicks(3);
        return reader.all(SubAck.class).getFirst().reasons().getFirst();
    }

    private void passWithTicks(int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            cluster.tick();
            pass(250);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 200})
    void theOwnerStaysWhileTheGroupHasDeadLetters(int secondsLater) {
        abandonJob();
        passWithTicks(secondsLater);
        assertThat(joinAsReader()).isEqualTo(ReasonCode.NOT_AUTHORIZED);

        cluster = cluster.restoredTo(3);
        assertThat(joinAsReader()).isEqualTo(ReasonCode.NOT_AUTHORIZED);

        TestClient admin = connect("admin-1", false);
        assertThat(join(admin, QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(join(connect("colleague-1", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(join(connect("auditor-1", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @Test
    void aPurgeOfTheDeadLettersReleasesTheGroup() {
        abandonJob();
        passWithTicks(2);
        String letters = GroupDeclaration.backlogQueue(GROUP);
        Command purge = new MaintenanceCommand.PurgeQueue(letters, List.of());
        cluster.nodes.values().iterator().next().node.command(letters, purge, result -> {});
        passWithTicks(4);

        assertThat(joinAsReader()).isEqualTo(ReasonCode.GRANTED_QOS_1);
    }

    @Test
    void anOperatorGivesAnEndedGroupToAnotherUser() {
        abandonJob();
        passWithTicks(2);
        List<Result> results = new ArrayList<>();
        int partition = Partitions.ofShared(GROUP, cluster.buckets.count());
        for (AccessCommand each :
                List.of(new AccessCommand.FindGroupOwner(GROUP), new AccessCommand.BindGroup(GROUP, "reader", false))) {
            cluster.nodes.values().iterator().next().node.command(partition, each, results::add);
        }
        pass(100);

        assertThat(results)
                .containsExactly(new Result.Owners(true, List.of("worker", "$role/billing")), new Result.Done());
        assertThat(joinAsReader()).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(join(connect("worker-1", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
    }

    @Test
    void membersFromBeforeTheUpgradeStayAndTheFirstToConnectBecomesTheOwner() {
        joinWithoutOwners(true);
        createOfflineWorker();
        TestClient stored = connect("reader-1", true);
        assertThat(join(stored, QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
        stored.disconnect();

        joinWithoutOwners(false);
        connect("worker-0", true);
        pass(1_500);

        assertThat(join(connect("reader-2", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        assertThat(join(connect("reader-1", true), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
        assertThat(join(connect("worker-2", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
    }

    @Test
    void theBacklogOfOfflineMembersFromBeforeTheUpgradeGoesToNoOutsiderOrDeniedMember() {
        joinWithoutOwners(true);
        createOfflineWorker();
        TestClient stored = connect("auditor-1", true);
        join(stored, QoS.AT_LEAST_ONCE);
        stored.disconnect();
        publish("job", QoS.AT_LEAST_ONCE);
        joinWithoutOwners(false);
        deniedUsers.add("auditor");

        assertThat(join(connect("reader-1", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.NOT_AUTHORIZED);
        connect("auditor-1", true);
        TestClient reader = connect("reader-2", false);
        reader.subscribe(GROUP, QoS.AT_LEAST_ONCE);
        pass(5_000);
        assertThat(reader.all(SubAck.class))
                .singleElement()
                .extracting(SubAck::reasons)
                .isEqualTo(List.of(ReasonCode.NOT_AUTHORIZED));
        TestClient worker = connect("worker-0", true);
        pass(2_000);

        assertThat(worker.payloads()).containsExactly("job");
        assertThat(join(connect("colleague-1", false), QoS.AT_LEAST_ONCE)).isEqualTo(ReasonCode.GRANTED_QOS_1);
    }

    @Test
    void aDeniedMemberGetsNothingAndTheGroupKeepsItsJobs() {
        TestClient worker = connect("worker-1", true);
        join(worker, QoS.AT_LEAST_ONCE);

        deniedUsers.add("worker");
        publish("live", QoS.AT_MOST_ONCE);
        publish("job", QoS.AT_LEAST_ONCE);
        pass(1_000);
        assertThat(worker.payloads()).isEmpty();

        deniedUsers.clear();
        pass(1_000);
        assertThat(worker.payloads()).containsExactly("job");
    }
}
