package io.covey.broker.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestBuckets.Fault;
import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.SpaceCommand;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.share.Shortage;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueueGuardTest {
    private static final int SHARE_BYTES = 5_000;
    private static final String LARGE = "x".repeat(2 * SHARE_BYTES);

    private final TestCluster cluster = new TestCluster();
    private final TestCluster.TestNode full = cluster.start(1, 2);
    private final TestCluster.TestNode other = cluster.start(2, 2);

    private void pass(long millis) {
        cluster.time.pass(millis);
    }

    private TestClient subscriber(String clientId, String filter, long expirySeconds) {
        TestClient client = other.client().connect(clientId, true, expirySeconds);
        client.subscribe(filter, QoS.EXACTLY_ONCE);
        pass(50);
        return client;
    }

    private TestClient publisher() {
        return other.client().connect("p", true, 60);
    }

    private void runShort() {
        BitSet all = new BitSet();
        all.set(0, TestCluster.PARTITIONS);
        full.node.shortages(List.of(new Shortage(
                "storage.max-size", all, Collections.nCopies(3, new Shortage.Share(SHARE_BYTES, Map.of())))));
        pass(50);
    }

    private void abandon(String filter, String topic) {
        subscriber("abandoned", filter, 3_600).disconnect();
        publisher().publish(topic, LARGE, QoS.AT_LEAST_ONCE);
        pass(1_000);
        runShort();
    }

    private List<String> explain(String clientId, String topic) {
        List<String> explained = new ArrayList<>();
        other.node.findWaits(clientId, topic, waits -> explained.add(waits.blocked()));
        pass(10);
        return explained.stream().filter(each -> !each.isEmpty()).toList();
    }

    private List<String> resume(String clientId) {
        TestClient client = other.client().connect(clientId, false, 3_600);
        pass(200);
        return client.payloads();
    }

    private static String reasonOf(TestClient publisher) {
        return publisher.all(PubAck.class).get(0).properties().string(Property.REASON_STRING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a/#", "$share/g/a/#"})
    void aPublishForALargeQueueReachesNobodyAndOtherTopicsKeepWorking(String filter) {
        abandon(filter, "a/1");
        TestClient persistent = subscriber("persistent", "+/1", 60);
        TestClient connected = subscriber("transient", "+/1", 0);
        TestClient publisher = publisher();

        publisher.publish("b/1", "first", QoS.AT_LEAST_ONCE);
        publisher.publish("a/1", "rejected", QoS.AT_LEAST_ONCE, true);
        publisher.publish("a/1", "rejected too", QoS.EXACTLY_ONCE);
        publisher.publish("b/1", "last", QoS.AT_LEAST_ONCE);
        pass(200);

        assertThat(publisher.all(PubAck.class))
                .extracting(PubAck::reason)
                .containsExactly(ReasonCode.SUCCESS, ReasonCode.QUOTA_EXCEEDED, ReasonCode.SUCCESS);
        assertThat(publisher.all(PubRec.class)).extracting(PubRec::reason).containsExactly(ReasonCode.QUOTA_EXCEEDED);
        assertThat(persistent.payloads()).containsExactly("first", "last");
        assertThat(connected.payloads()).containsExactly("first", "last");
        assertThat(subscriber("late", "a/1", 0).payloads()).as("retained").isEmpty();
        assertThat(resume("abandoned")).containsExactly(LARGE);
    }

    @Test
    void theRejectionNamesTheQueueAndEndsWhenItHasDrained() {
        abandon("a", "a");
        TestClient publisher = publisher();
        publisher.publish("a", "rejected", QoS.AT_LEAST_ONCE);
        pass(50);
        List<String> explained = new ArrayList<>();
        other.node.findWaits("p", waits -> explained.add(waits.blocked()));
        pass(10);

        String cause = "the queue of the client 'abandoned' is above its fair share of storage.max-size";
        assertThat(reasonOf(publisher)).isEqualTo(cause);
        assertThat(explained).contains("'a', because " + cause);
        assertThat(explain("abandoned", "")).containsExactly("'a', because " + cause);
        assertThat(explain("another subscriber", "a")).containsExactly("'a', because " + cause);
        assertThat(explain("another subscriber", "b")).isEmpty();

        resume("abandoned");
        publisher.publish("a", "accepted", QoS.AT_LEAST_ONCE);
        pass(50);
        assertThat(publisher.all(PubAck.class).get(1).reason()).isEqualTo(ReasonCode.SUCCESS);
    }

    @Test
    void aTenantLearnsOnlyItsOwnNames() {
        Blocker ofAcme = new Blocker(new QueueName(Namespace.of("acme").id("backend"), false), "the volume");

        assertThat(ofAcme.describeTo(Namespace.of("acme").id("p"))).startsWith("the queue of the client 'backend' ");
        assertThat(new Blocker(new QueueName("backend", false), "")
                        .describeTo(Namespace.of("acme").id("p")))
                .isEqualTo("the queue of a subscriber outside the tenant is full");
    }

    @Test
    void theLogsOfABroadcastCountTogether() {
        int fleet = 40 * TestCluster.PARTITIONS;
        IntStream.range(0, fleet).forEach(i -> subscriber("d" + i, "all", 3_600).disconnect());
        publisher().publish("all", "x".repeat(SHARE_BYTES / 2), QoS.AT_LEAST_ONCE);
        pass(200);
        runShort();

        TestClient publisher = publisher();
        publisher.publish("all", "rejected", QoS.AT_LEAST_ONCE);
        pass(50);

        assertThat(reasonOf(publisher)).startsWith("the backlog of the offline subscribers to 'all' ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"$events/client_connected", "$share/g/$events/client_connected"})
    void clientEventsSkipALargeQueue(String filter) {
        subscriber("abandoned", filter, 3_600).disconnect();
        IntStream.range(0, 30).forEach(i -> other.client().connect("early" + i, true, 0));
        pass(1_000);
        TestClient healthy = subscriber("healthy", "$events/client_connected", 60);
        runShort();

        other.client().connect("skipped", true, 0);
        pass(500);

        assertThat(healthy.payloads()).anyMatch(json -> json.contains("skipped"));
        assertThat(other.events.lost).extracting(DropReport::cause).containsExactly(DropReport.Cause.EVENT_REJECTED);
        assertThat(resume("abandoned"))
                .anyMatch(json -> json.contains("early29"))
                .noneMatch(json -> json.contains("skipped"));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 40})
    void clientEventsSkipOnlyTheLargeQueuesOfAPartition(int abandoned) {
        String topic = "$events/client_connected";
        List<String> ids = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "s" + i)
                .filter(id -> Partitions.ofClient(id, TestCluster.PARTITIONS) == 0)
                .limit(abandoned + 2)
                .toList();
        List<String> large = ids.subList(2, ids.size());
        large.forEach(id -> subscriber(id, topic, 3_600).disconnect());
        IntStream.range(0, 30).forEach(i -> other.client().connect("early" + i, true, 0));
        pass(1_000);
        TestClient connected = subscriber(ids.get(0), topic, 60);
        subscriber(ids.get(1), "$events/+", 3_600).disconnect();
        pass(100);
        runShort();

        other.client().connect("late", true, 0);
        pass(500);

        assertThat(connected.payloads()).anyMatch(json -> json.contains("\"late\""));
        assertThat(resume(ids.get(1))).anyMatch(json -> json.contains("\"late\""));
        for (String id : large.subList(0, 2)) {
            assertThat(resume(id)).isNotEmpty().noneMatch(json -> json.contains("\"late\""));
        }
    }

    @Test
    void willsPass() {
        abandon("a", "a");
        byte[] gone = "gone".getBytes(StandardCharsets.UTF_8);
        TestClient mortal = other.client()
                .connect("mortal", true, 0, new Connect.Will("a", gone, QoS.AT_LEAST_ONCE, false, Properties.EMPTY));

        pass(50);
        mortal.breakConnection();
        pass(500);

        assertThat(resume("abandoned")).containsExactly(LARGE, "gone");
    }

    @Test
    void anMqtt3PublisherCannotPassByResendingAtQos2() {
        abandon("a", "a");
        for (int attempt = 0; attempt < 3; attempt++) {
            TestClient publisher = other.client();
            publisher.packet(
                    new Connect(ProtocolVersion.V3_1_1, false, false, 0, Properties.EMPTY, "old", null, null, null));
            pass(50);
            publisher.publish("a", "1", QoS.EXACTLY_ONCE, false, 1, attempt > 0);
            publisher.publish("b", "2", QoS.EXACTLY_ONCE, false, 2, attempt > 0);
            pass(100);
            assertThat(publisher.closed).isTrue();
            assertThat(publisher.all(PubRec.class)).isEmpty();
        }

        assertThat(resume("abandoned")).containsExactly(LARGE);
    }

    @Test
    void aResentQos2MessageThatWasQueuedIsNotRejected() {
        subscriber("abandoned", "a", 3_600).disconnect();
        TestClient before = publisher();
        before.acknowledges = false;
        before.publish("a", LARGE, QoS.EXACTLY_ONCE, false, 1, false);
        pass(50);
        before.breakConnection();
        runShort();

        TestClient after = full.client().connect("p", false, 60);
        after.publish("a", LARGE, QoS.EXACTLY_ONCE, false, 1, true);
        pass(200);

        assertThat(after.all(PubRec.class)).extracting(PubRec::reason).containsExactly(ReasonCode.SUCCESS);
        assertThat(resume("abandoned")).containsExactly(LARGE);
    }

    @Test
    void publishersWaitWhileANodeEvicts() {
        TestClient subscriber = subscriber("s", "a", 60);
        TestClient publisher = publisher();
        full.node.shortages(List.of(Shortage.EVICTING));
        pass(50);

        publisher.publish("a", "1", QoS.AT_LEAST_ONCE);
        publisher.publish("a", "2", QoS.EXACTLY_ONCE);
        pass(500);
        assertThat(subscriber.payloads()).isEmpty();
        full.node.shortages(List.of());
        pass(50);

        assertThat(subscriber.payloads()).containsExactly("1", "2");
    }

    @Test
    void nothingIsMeasuredAfterTheShortageHasEnded() {
        abandon("a", "a");
        pass(20_000);
        TestClient publisher = publisher();
        publisher.publish("a", "rejected", QoS.AT_LEAST_ONCE);
        pass(50);
        full.node.shortages(List.of());
        pass(50);
        cluster.buckets.script = submission -> {
            assertThat(submission.has(SpaceCommand.MeasureReceivers.class)).isFalse();
            return Fault.NONE;
        };

        publisher.publish("a", "accepted", QoS.AT_LEAST_ONCE);
        pass(50);

        assertThat(publisher.all(PubAck.class))
                .extracting(PubAck::reason)
                .containsExactly(ReasonCode.QUOTA_EXCEEDED, ReasonCode.SUCCESS);
    }
}
