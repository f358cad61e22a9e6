package io.covey.bucket.queue;

import static io.covey.bucket.TestBucket.sequences;
import static io.covey.bucket.TestBucket.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.DeliveryBudget;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The unacknowledged messages of consumers that have gone offline or have stalled. */
class ParkedMessagesTest {
    private static final long BUDGET = 1 << 20;

    private final TestBucket bucket = new TestBucket();

    private long subscribe(String client, QoS qos) {
        long epoch = bucket.connect(client).epoch();
        bucket.subscribe(client, epoch, client, qos);
        return epoch;
    }

    private void vanishAfter(QoS qos, long expiresAtMillis, String... payloads) {
        long epoch = subscribe("c", qos);
        for (String payload : payloads) {
            bucket.publish(bucket.message("c", payload, qos, false, expiresAtMillis));
        }
        bucket.close("c", epoch);
    }

    private List<QueueEntry> reconnect() {
        long epoch = bucket.connect("c").epoch();
        bucket.loadAll();
        return bucket.fetch("c", epoch, 1).entries();
    }

    @Test
    void theyLeaveMemoryAndReturnWithTheirPacketIdentifiers() { // [MQTT-4.4.0-1]
        vanishAfter(QoS.EXACTLY_ONCE, Message.NEVER, "a", "b", "c");
        bucket.publish("c", "offline");
        bucket.spillAll(100);
        assertThat(bucket.owner.inFlightBytes()).isZero();
        assertThat(bucket.owner.spilled().messages()).isEqualTo(4);
        bucket.restart();

        Result.SessionOpened opened = bucket.connect("c");
        assertThat(opened.entries()).isEmpty();
        assertThat(opened.parkedBelow()).isEqualTo(4);
        List<QueueEntry> entries = reconnect();

        assertThat(texts(entries)).containsExactly("a", "b", "c", "offline");
        assertThat(sequences(entries)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(entries).extracting(QueueEntry::dup).containsExactly(true, true, true, false);
    }

    @Test
    void theyDoNotExpireOnDisk() { // [MQTT-4.3.3-7]
        vanishAfter(QoS.EXACTLY_ONCE, bucket.nowMillis + 1_000, "sent");
        bucket.publish(bucket.message("c", "unsent", QoS.EXACTLY_ONCE, false, bucket.nowMillis + 1_000));
        bucket.spillAll(100);

        bucket.advanceSeconds(60);
        bucket.tick();
        bucket.loadAll();

        assertThat(texts(reconnect())).containsExactly("sent");
        assertThat(bucket.describe("c").queue().droppedByExpiry()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void noOtherMessageGetsThePacketIdentifierOfAnEvictedOne(QoS qos) {
        vanishAfter(qos, Message.NEVER, "evicted", "kept");
        bucket.run(new MaintenanceCommand.EvictMessages(1));

        List<QueueEntry> entries = reconnect();

        assertThat(texts(entries)).containsExactly("", "kept");
        assertThat(sequences(entries)).containsExactly(1L, 2L);
        assertThat(entries.get(0).state() == QueueEntry.State.RECEIVED)
                .as("PUBREL frees the identifier at the client")
                .isEqualTo(qos == QoS.EXACTLY_ONCE);
        assertThat(bucket.describe("c").queue().messages()).isEqualTo(1);
    }

    @Test
    void stalledConsumersLeaveHalfOfTheBudgetAndGetLittleOfIt() {
        subscribe("hung", QoS.AT_LEAST_ONCE);
        IntStream.range(0, 20).forEach(i -> bucket.publishQuietly("hung", "x".repeat(100_000)));
        assertThat(bucket.owner.stalledDeliveryBytes()).isZero();
        bucket.advanceSeconds(5);
        bucket.tick();
        assertThat(bucket.owner.stalledDeliveryBytes()).isGreaterThan(BUDGET);
        bucket.delivery = new DeliveryBudget(BUDGET, 0, bucket.owner.stalledDeliveryBytes());
        subscribe("healthy", QoS.AT_LEAST_ONCE);

        IntStream.range(0, 100).forEach(i -> bucket.publishQuietly("healthy", "x".repeat(200)));
        assertThat(bucket.describe("healthy").queue().inFlight()).isEqualTo(100);

        bucket.advanceSeconds(5);
        assertThat(bucket.publish("healthy", "after a stall").recipients()).isEmpty();
    }
}
