package io.covey.broker.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.Bucket;
import io.covey.bucket.BucketStatistics;
import io.covey.bucket.batch.Spill;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.queue.Withholding;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A persistent session keeps the messages that the ACL denies, and they delay no other topic. */
@NullMarked
class WithheldMessagesTest {
    private static final int HOUR = 3_600;

    private final List<String> reported = new ArrayList<>();
    private Set<String> denied = Set.of();

    private DenialPolicy policy = DenialPolicy.DEFAULT;
    private TestCluster cluster = new TestCluster();

    private final class Acl implements Permissions {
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

        @Override
        public long fingerprint() {
            return 1 + Integer.toUnsignedLong(denied.hashCode());
        }

        @Override
        public void reportWithheld(String topic) {
            reported.add(topic);
        }

        @Override
        public DenialPolicy denialPolicy() {
            return policy;
        }
    }

    /** Starts a node with the session "billing", and returns a publisher. */
    private TestClient start() {
        cluster.with((connect, peer, answer) -> answer.accept(AuthenticationStep.success(new Acl())));
        cluster.start(1, 2);
        TestClient billing = billing();
        billing.subscribe("#", QoS.EXACTLY_ONCE);
        billing.disconnect();
        return client(1).connect("shop", true, 0);
    }

    private TestClient client(int shard) {
        return cluster.nodes.values().iterator().next().client(shard);
    }

    private TestClient billing() {
        TestClient client = client(0);
        client.receiveMaximum = 10;
        return client.connect("billing", false, HOUR);
    }

    private void deny(String... topics) {
        denied = Set.of(topics);
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds * 20; i++) {
            cluster.loadSpilled();
            cluster.time.pass(50);
        }
    }

    private void publish(TestClient shop, int from, int to, QoS qos, String... topics) {
        for (int i = from; i < to; i++) {
            for (String topic : topics) {
                shop.publish(topic, topic + i, qos);
            }
            cluster.time.pass(2);
        }
    }

    private static List<String> numbered(String topic, int count) {
        return IntStream.range(0, count).mapToObj(i -> topic + i).toList();
    }

    private static List<String> received(TestClient client, String topic) {
        return client.payloads().stream().filter(each -> each.startsWith(topic)).toList();
    }

    private BucketStatistics totals() {
        return IntStream.range(0, cluster.buckets.count())
                .mapToObj(cluster.buckets::owner)
                .map(Bucket::statistics)
                .reduce(BucketStatistics.NONE, BucketStatistics::plus);
    }

    private void assertDrained() {
        assertThat(totals().queues()).isEqualTo(BucketStatistics.NONE.queues());
        assertThat(cluster.buckets.replicasAreEqual()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBacklogOfManyWindowsWaitsAndEachTopicArrivesInOrderOnceItIsAllowed(boolean onDisk) {
        TestClient shop = start();
        cluster.buckets.spill = onDisk ? new Spill(0, 1_024) : null;
        publish(shop, 0, 150, QoS.EXACTLY_ONCE, "a", "b", "c");
        deny("a", "b");

        TestClient billing = billing();
        publish(shop, 150, 175, QoS.EXACTLY_ONCE, "a", "b", "c");
        passSeconds(30);
        assertThat(billing.payloads()).isEqualTo(numbered("c", 175));
        assertThat(reported).contains("a");

        deny("b");
        publish(shop, 175, 200, QoS.EXACTLY_ONCE, "a", "b", "c");
        passSeconds(30);
        assertThat(received(billing, "a")).isEqualTo(numbered("a", 200));
        assertThat(received(billing, "b")).isEmpty();

        deny();
        passSeconds(30);
        assertThat(received(billing, "b")).isEqualTo(numbered("b", 200));
        assertThat(received(billing, "c")).isEqualTo(numbered("c", 200));
        assertDrained();
    }

    @Test
    void theNextConnectionGetsThemBeforeNewerMessages() {
        TestClient shop = start();
        deny("a");
        TestClient billing = billing();
        publish(shop, 0, 50, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);
        billing.breakConnection();
        publish(shop, 50, 60, QoS.AT_LEAST_ONCE, "a");
        deny();

        TestClient back = billing();
        passSeconds(1);

        assertThat(back.payloads()).isEqualTo(numbered("a", 60));
        assertDrained();
    }

    @Test
    void messagesThatWereInFlightKeepTheirPacketIdentifiersAndLeaveTheWindowToTheOthers() { // [MQTT-4.4.0-1]
        TestClient shop = start();
        TestClient billing = client(0);
        billing.receiveMaximum = 1_000;
        billing.acknowledges = false;
        billing.connect("billing", false, HOUR);
        publish(shop, 0, 500, QoS.EXACTLY_ONCE, "a");
        passSeconds(1);
        List<Integer> ids = billing.all(TestClient.Got.class).stream()
                .map(TestClient.Got::packetId)
                .toList();
        assertThat(ids).hasSize(500);
        billing.breakConnection();
        deny("a");

        TestClient back = billing();
        publish(shop, 500, 510, QoS.EXACTLY_ONCE, "a", "b");
        passSeconds(2);
        assertThat(received(back, "a")).isEmpty();
        assertThat(received(back, "b")).hasSize(10);

        deny();
        passSeconds(3);
        assertThat(received(back, "a")).isEqualTo(numbered("a", 510));
        assertThat(back.all(TestClient.Got.class))
                .filteredOn(TestClient.Got::dup)
                .map(TestClient.Got::packetId)
                .isEqualTo(ids);
        assertDrained();
    }

    private long recheckCommands() {
        return cluster.buckets.commands(Command.Withhold.class).stream()
                .filter(Command.Withhold::recheck)
                .count();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, Withholding.TOPICS_MAX + 1})
    void aDeliberateFilterDoesNotDelayADeviceThatConnectsBriefly(int topics) {
        TestClient shop = start();
        String[] secrets = numbered("secret/", topics).toArray(String[]::new);
        deny(secrets);
        TestClient billing = billing();
        publish(shop, 0, 1_000 / topics, QoS.AT_LEAST_ONCE, secrets);
        passSeconds(2);
        billing.disconnect();
        cluster.buckets.spill = new Spill(0, 1_024); // nothing loads the store again

        for (int visit = 0; visit < 3; visit++) {
            publish(shop, visit, visit + 1, QoS.AT_LEAST_ONCE, "b");
            cluster.loadSpilled();
            TestClient brief = billing();
            cluster.loadSpilled();
            cluster.time.pass(50);
            assertThat(brief.payloads()).containsExactly("b" + visit);
            brief.breakConnection();
        }

        assertThat(recheckCommands()).isZero();
        assertThat(totals().queues().withheld()).isEqualTo(1_000L / topics * topics);
    }

    @Test
    void anAclChangeThatAllowsNoWithheldTopicCausesNoRecheck() {
        TestClient shop = start();
        deny("a", "b");
        TestClient billing = billing();
        publish(shop, 0, 5, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);

        deny("a");
        publish(shop, 0, 5, QoS.AT_LEAST_ONCE, "b");
        passSeconds(2);

        assertThat(billing.payloads()).isEqualTo(numbered("b", 5));
        assertThat(recheckCommands()).isZero();
    }

    @Test
    void aRecheckOfManyTopicsContinuesAcrossBriefConnections() {
        TestClient shop = start();
        String[] topics = IntStream.rangeClosed(0, Withholding.TOPICS_MAX)
                .mapToObj(i -> "t" + i + "/")
                .toArray(String[]::new);
        deny(topics);
        TestClient billing = billing();
        publish(shop, 0, 40, QoS.EXACTLY_ONCE, topics);
        passSeconds(2);
        billing.disconnect();
        deny(Arrays.copyOf(topics, Withholding.TOPICS_MAX));
        String allowed = topics[Withholding.TOPICS_MAX];
        publish(shop, 40, 45, QoS.EXACTLY_ONCE, allowed);

        Set<String> got = new LinkedHashSet<>();
        int visits = 0;
        for (; visits < 100 && got.size() < 45; visits++) {
            TestClient brief = billing();
            brief.breakConnection();
            got.addAll(brief.payloads());
        }

        assertThat(visits).isGreaterThan(1);
        assertThat(got).containsExactlyElementsOf(numbered(allowed, 45));
        assertThat(totals().queues().withheld()).isEqualTo(40 * Withholding.TOPICS_MAX);
    }

    @Test
    void anAdoptionMovesNothingWhileMessagesAreWithheld() {
        TestClient shop = start();
        deny("a");
        TestClient billing = billing();
        publish(shop, 0, 2, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);
        billing.disconnect();
        publish(shop, 2, 4, QoS.AT_LEAST_ONCE, "a");

        List<String> outcomes = new ArrayList<>();
        cluster.nodes.values().iterator().next().node.adoptSession("billing", Namespace.of("acme"), outcomes::add);
        passSeconds(1);

        assertThat(outcomes).singleElement().asString().contains("it has withheld messages", "$withheld/billing");
        deny();
        TestClient back = billing();
        passSeconds(1);
        assertThat(back.payloads()).isEqualTo(numbered("a", 4));
    }

    @Test
    void theyFollowTheirSessionToAnotherPartitionCount() {
        TestClient shop = start();
        deny("a");
        billing();
        publish(shop, 0, 5, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);

        cluster = cluster.restoredTo(TestCluster.PARTITIONS + 4);
        deny();
        TestClient back = billing();
        passSeconds(1);

        assertThat(back.payloads()).isEqualTo(numbered("a", 5));
        assertDrained();
    }

    @Test
    void theyEndWithTheSession() {
        TestClient shop = start();
        deny("a");
        TestClient billing = billing();
        publish(shop, 0, 5, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);
        billing.disconnect();
        deny();

        TestClient clean = client(0).connect("billing", true, HOUR);
        passSeconds(1);

        assertThat(clean.payloads()).isEmpty();
        assertDrained();
    }

    @ParameterizedTest
    @EnumSource(QueueOverflow.class)
    void theLimitsOfAQueueApplyToThemAndBlockNoPublisher(QueueOverflow overflow) {
        BucketLimits all = BucketLimits.DEFAULT;
        cluster = new TestCluster(new BucketLimits(5, all.queueBytesMax(), all.bucketBytesMax(), all.prefetchMin())
                .withQueueOverflow(overflow));
        TestClient shop = start();
        deny("a");
        TestClient billing = billing();
        for (int i = 0; i < 8; i++) {
            publish(shop, i, i + 1, QoS.AT_LEAST_ONCE, "a");
            passSeconds(1);
        }

        shop.publish("b", "b", QoS.AT_LEAST_ONCE);
        passSeconds(1);
        assertThat(billing.payloads()).containsExactly("b");

        deny();
        passSeconds(2);

        assertThat(received(billing, "a"))
                .isEqualTo(
                        overflow == QueueOverflow.DROP_NEWEST
                                ? numbered("a", 5)
                                : numbered("a", 8).subList(3, 8));
        assertThat(shop.all(PubAck.class))
                .hasSize(9)
                .noneMatch(ack -> ack.reason().isError());
    }

    @Test
    void theOperatorMayHaveThemDropped() {
        policy = new DenialPolicy(DenialPolicy.Publish.REJECT, false);
        TestClient shop = start();
        publish(shop, 0, 3, QoS.AT_LEAST_ONCE, "a", "b");
        deny("a");
        TestClient billing = billing();
        passSeconds(1);

        deny();
        passSeconds(2);

        assertThat(billing.payloads()).isEqualTo(numbered("b", 3));
        assertThat(cluster.buckets.commands(Command.Withhold.class)).isEmpty();
        assertDrained();
    }

    @Test
    void aLastingDenialCausesNoCommandsWhileNoMessageArrives() {
        TestClient shop = start();
        deny("a");
        billing();
        publish(shop, 0, 5, QoS.AT_LEAST_ONCE, "a");
        passSeconds(1);
        int commands = cluster.buckets.commands(Command.Withhold.class).size();

        passSeconds(10);

        assertThat(cluster.buckets.commands(Command.Withhold.class))
                .isNotEmpty()
                .hasSize(commands);
    }

    @Test
    void noClientMayOpenTheirSession() {
        start();

        assertThat(client(0).connect("$withheld/billing", false, HOUR).connAck())
                .isNotNull()
                .extracting(ack -> ack.reason())
                .isEqualTo(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID);
    }
}
