package io.covey.broker.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.bucket.command.Command;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** QoS 2 loses no new message when a client's state differs from its session's, and stays exact while they match. */
@NullMarked
class UncertainQos2Test {
    private TestCluster cluster = new TestCluster();

    /** What the subscriber has passed to its application. */
    private final List<String> delivered = new ArrayList<>();

    /** The subscriber's Packet Identifiers that await PUBREL [MQTT 5.0, figure 4.3]. */
    private final Set<Integer> unreleased = new HashSet<>();

    private TestClient subscriber;
    private TestClient publisher;

    UncertainQos2Test() {
        cluster.start(1, 2);
        subscriber = connect("valve");
        subscriber.subscribe("t", QoS.EXACTLY_ONCE);
        publisher = connect("meter");
    }

    private TestClient connect(String id) {
        TestClient client = cluster.nodes.values().iterator().next().client();
        client.acknowledges = false;
        return client.connect(id, false, 3_600);
    }

    /** Handles what has reached the subscriber. Without {@code releases}, no PUBREL of a received message arrives. */
    private void consume(boolean releases) {
        cluster.time.pass(20);
        while (!subscriber.got.isEmpty()) {
            List<Object> arrived = List.copyOf(subscriber.got);
            subscriber.got.clear();
            for (Object packet : arrived) {
                if (packet instanceof TestClient.Got got) {
                    if (unreleased.add(got.packetId())) {
                        delivered.add(got.payload());
                    }
                    subscriber.packet(new PubRec(got.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
                } else if (packet instanceof PubRel release && (releases || !unreleased.contains(release.packetId()))) {
                    unreleased.remove(release.packetId());
                    subscriber.packet(new PubComp(release.packetId(), ReasonCode.SUCCESS, Properties.EMPTY));
                }
            }
            cluster.time.pass(20);
        }
    }

    private void publish(int packetId, String payload, boolean dup) {
        publisher.got.clear();
        publisher.publish("t", payload, QoS.EXACTLY_ONCE, false, packetId, dup);
        cluster.time.pass(20);
        assertThat(publisher.all(PubRec.class)).extracting(PubRec::reason).containsExactly(ReasonCode.SUCCESS);
    }

    private void release(int packetId) {
        publisher.packet(new PubRel(packetId, ReasonCode.SUCCESS, Properties.EMPTY));
        cluster.time.pass(20);
    }

    private void reconnect() {
        subscriber = connect("valve");
        publisher = connect("meter");
    }

    static LongStream seeds() {
        return LongStream.range(0, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyMessageAfterTheRestoreOfAnOlderBackupArrivesOnce(long seed) {
        Random random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        for (int round = 0; round < 3; round++) {
            int open = 1 + random.nextInt(8);
            for (int id = 1; id <= open; id++) {
                publish(id, "new", false);
            }
            consume(random.nextBoolean());
            TestCluster backup =
                    cluster.restoredTo(random.nextBoolean() ? cluster.buckets.count() : 1 + random.nextInt(9));
            for (int id = 1; id <= open; id++) {
                release(id);
            }
            for (int i = random.nextInt(8); i >= 0; i--) {
                publish(9, "lost", false);
                release(9);
            }
            consume(false);

            cluster = backup;
            reconnect();
            consume(true);
            delivered.clear();
            List<String> published = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                boolean dup = random.nextInt(4) == 0; // its first transmission has not arrived
                int id = 1 + random.nextInt(8);
                published.add(dup ? "other" + i : "new");
                publish(id, published.getLast(), dup);
                release(id);
                if (random.nextInt(6) == 0) {
                    reconnect(); // the subscriber has not read what it was sent
                }
                if (random.nextBoolean()) {
                    consume(true);
                }
            }
            consume(true);
            assertThat(delivered).isEqualTo(published);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "false, false, same, 1", "false, true, same, 1", "false, true, other, 1", "false, false, other, 2",
        "true, false, same, 2", "true, true, same, 1", "true, true, other, 2", "true, false, other, 2"
    })
    void aKnownPacketIdentifierIsNewOnlyOnEnoughEvidence(boolean rebound, boolean dup, String payload, int messages) {
        publish(1, "same", false);
        if (rebound) {
            cluster.nodes
                    .values()
                    .iterator()
                    .next()
                    .node
                    .command("meter", new Command.BindSession("meter", Command.OpenSession.ANONYMOUS), _ -> {});
            cluster.time.pass(20);
        }

        for (int attempt = 0; attempt < 2; attempt++) { // [MQTT-4.3.3-10] the second is always a resend
            publisher = connect("meter");
            publish(1, payload, dup);
        }

        consume(true);
        assertThat(delivered).hasSize(messages);
    }

    @Test
    void aCompletedFlowEndsTheUncertainOnesBeforeIt() {
        publish(1, "abandoned", false);
        cluster = cluster.restoredTo(cluster.buckets.count());
        reconnect();

        publish(2, "new", false);
        release(2);
        release(1);

        assertThat(publisher.all(PubComp.class))
                .extracting(PubComp::reason)
                .containsExactly(ReasonCode.SUCCESS, ReasonCode.PACKET_IDENTIFIER_NOT_FOUND);
    }

    @Test
    void aSessionThatWasNeverRestoredSendsNoExtraPubrel() {
        reconnect();
        publish(1, "m", false);

        assertThat(subscriber.payloads()).containsExactly("m");
        assertThat(subscriber.all(PubRel.class)).isEmpty();
    }
}
