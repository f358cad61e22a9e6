package io.covey.broker.sink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.publish.SinkInput;
import io.covey.broker.tenant.Remainder;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The replay of a source's message goes only to the queues that have rejected it. */
@NullMarked
class MissingReceiversTest implements SinkPort.RepublishCallback {
    private final TestCluster cluster =
            new TestCluster(BucketLimits.DEFAULT.withQueues(1, 1 << 20, QueueOverflow.REFUSE));
    private final TestCluster.TestNode node = cluster.start(1, 1);
    private final List<Remainder> missing = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();

    @Override
    public void missing(int index, Remainder queues) {
        missing.add(queues);
    }

    @Override
    public void published() {
        outcomes.add("published");
    }

    @Override
    public void rejected(int published, QuotaReason reason) {
        outcomes.add("rejected");
    }

    @Override
    public void invalid(int published, String reason) {
        outcomes.add(reason);
    }

    @Override
    public void unavailable(int published, String reason) {
        outcomes.add(reason);
    }

    private void publish(String payload, @Nullable Remainder only) {
        Message message =
                new Message("t", payload.getBytes(UTF_8), QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
        DeduplicationId id = new DeduplicationId("k:" + outcomes.size(), 0, 1, 1);
        SinkInput input = new SinkInput(message, "source", Identity.NONE, "", List.of());
        node.node.sinkPorts().get(0).publishRecords("source", List.of(new SinkPort.Numbered(id, input, only)), this);
        cluster.time.pass(100);
    }

    @Test
    void aReceiverThatHasTheMessageDoesNotGetItAgain() {
        TestClient online = node.client().connect("online", true, 0);
        online.subscribe("t", QoS.AT_LEAST_ONCE);
        TestClient full = node.client().connect("full", false, 3_600);
        full.subscribe("t", QoS.AT_LEAST_ONCE);
        full.disconnect();
        publish("first", null);
        publish("second", null);
        publish("second", missing.get(0));

        TestClient back = node.client().connect("full", false, 3_600);
        cluster.time.pass(100);
        publish("second", missing.get(1));

        assertThat(outcomes).containsExactly("published", "rejected", "rejected", "published");
        assertThat(missing.get(1).buckets())
                .containsExactly(
                        new Remainder.InBucket(Partitions.ofClient("full", TestCluster.PARTITIONS), List.of()));
        assertThat(online.payloads()).containsExactly("first", "second");
        assertThat(back.payloads()).containsExactly("first", "second");
    }

    /** The caller completes what precedes a rejected message, and retries that one only for the missing receivers. */
    @Test
    void aRejectionIsReportedOnlyOnceAQuorumHasConfirmedADeparture() { // [no silent gap]
        TestClient full = node.client().connect("full", false, 3_600);
        full.subscribe("t", QoS.AT_LEAST_ONCE);
        full.disconnect();
        publish("first", null);

        node.setAgreed(false);
        publish("second", null);
        assertThat(outcomes).containsExactly("published");

        node.setAgreed(true);
        cluster.time.pass(100);
        assertThat(outcomes).containsExactly("published", "rejected");
    }

    @Test
    void aReplayForThePartOfAnEarlierGroupGoesToTheCurrentGroup() {
        TestClient member = node.client().connect("member", false, 3_600);
        member.subscribe("$share/g/t", QoS.AT_LEAST_ONCE);
        cluster.time.pass(100);
        Remainder.InPart gone = new Remainder.InPart(QueueName.ofGroup("$share/g/t", 1), 1);

        publish("job", new Remainder(TestCluster.PARTITIONS, List.of(), List.of(gone)));

        assertThat(outcomes).containsExactly("published");
        assertThat(member.payloads()).containsExactly("job");
    }
}
