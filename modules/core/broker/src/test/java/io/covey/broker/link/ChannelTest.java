package io.covey.broker.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChannelTest {
    private static final ShardAddress SELF = new ShardAddress(1, 0);
    private static final ShardAddress TARGET = new ShardAddress(2, 1);

    private final List<ShardMessage.Publishes> wire = new ArrayList<>();
    private final Channel channel =
            new Channel(SELF, TARGET, (target, message) -> wire.add((ShardMessage.Publishes) message));
    private final ChannelInbox inbox = new ChannelInbox();
    private final List<String> delivered = new ArrayList<>();

    private static Message message(String topic, QoS qos, int bytes) {
        return new Message(topic, new byte[bytes], qos, false, Properties.EMPTY, 0, Message.NEVER);
    }

    private static ShardMessage.Publishes.PublishItem item(Message message) {
        return new ShardMessage.Publishes.PublishItem("p", message, null, null);
    }

    private boolean offer(String topic, QoS qos) {
        return channel.offer(item(message(topic, qos, 10)), 0);
    }

    private void take(ShardMessage.Publishes publishes) {
        inbox.accept(publishes, item -> {
            delivered.add(item.message().topic());
            return 0;
        });
    }

    @Test
    void whatIsOfferedInATurnTravelsTogether() {
        offer("a", QoS.AT_LEAST_ONCE);
        offer("b", QoS.AT_MOST_ONCE);
        assertThat(wire).isEmpty();
        channel.flush(0);
        channel.flush(0);

        assertThat(wire).hasSize(1);
        take(wire.get(0));
        assertThat(delivered).containsExactly("a", "b");
    }

    @Test
    void batchesAreResentUntilAcknowledged() {
        offer("a", QoS.AT_LEAST_ONCE);
        channel.flush(0);
        channel.resend(Channel.RESEND_MILLIS - 1);
        assertThat(wire).hasSize(1);
        channel.resend(Channel.RESEND_MILLIS);
        assertThat(wire).hasSize(2);
        assertThat(channel.isIdle()).isFalse();

        channel.acknowledged(1, Channel.RESEND_MILLIS);
        channel.resend(9 * Channel.RESEND_MILLIS);

        assertThat(wire).hasSize(2);
        assertThat(channel.isIdle()).isTrue();
    }

    @Test
    void theOldestBatchesAreResentFirstAndThenAll() {
        for (int i = 0; i < 3 * Channel.RESEND_BATCHES_MAX; i++) {
            offer("t" + i, QoS.AT_LEAST_ONCE);
            channel.flush(0);
        }
        wire.clear();

        channel.resend(Channel.RESEND_MILLIS);
        assertThat(wire).hasSize(Channel.RESEND_BATCHES_MAX);
        wire.forEach(this::take);
        channel.acknowledged(inbox.received(), Channel.RESEND_MILLIS);
        channel.resend(Channel.TIMEOUT_MILLIS);
        wire.forEach(this::take);

        assertThat(wire).hasSize(3 * Channel.RESEND_BATCHES_MAX);
        assertThat(delivered).hasSameSizeAs(wire);
    }

    @Test
    void qos0IsDroppedWhenHalfFullAndOthersAreTakenUntilFull() {
        int taken = 0;
        while (offer("a", QoS.AT_MOST_ONCE)) {
            taken++;
        }
        assertThat(taken).isEqualTo(Channel.MESSAGES_MAX / 2);
        while (!channel.isFull()) {
            assertThat(offer("b", QoS.AT_LEAST_ONCE)).isTrue();
            taken++;
        }
        assertThat(taken).isEqualTo(Channel.MESSAGES_MAX);

        channel.flush(0);
        channel.acknowledged(wire.get(wire.size() - 1).sequence(), 0);
        assertThat(channel.isFull()).isFalse();
        assertThat(offer("a", QoS.AT_MOST_ONCE)).isTrue();
    }

    @Test
    void publishersOfQos0WaitForAReceiverThatAnswers() {
        while (!channel.isBusy()) {
            assertThat(offer("a", QoS.AT_MOST_ONCE)).isTrue();
        }
        channel.flush(0);
        channel.acknowledged(1, 900);
        channel.resend(1_800);
        assertThat(channel.isBusy()).isFalse();
        offer("a", QoS.AT_MOST_ONCE);
        while (!channel.isBusy()) {
            assertThat(offer("a", QoS.AT_MOST_ONCE)).isTrue();
        }

        channel.resend(900 + Channel.TIMEOUT_MILLIS);
        assertThat(channel.isBusy()).as("it answers nothing").isFalse();
        channel.acknowledged(2, 5_000);
        while (!channel.isBusy()) {
            assertThat(offer("a", QoS.AT_MOST_ONCE)).isTrue();
        }
    }

    @Test
    void bytesAreBoundedToo() {
        int taken = 0;
        while (!channel.isFull()) {
            channel.offer(item(message("a", QoS.AT_LEAST_ONCE, 100_000)), 0);
            taken++;
        }
        channel.flush(0);

        assertThat(taken).isBetween(80, 84);
        assertThat(wire).allSatisfy(batch -> assertThat(batch.items()).hasSizeLessThanOrEqualTo(2));
        channel.acknowledged(wire.get(wire.size() - 1).sequence(), 0);
        assertThat(channel.isIdle()).isTrue();
    }

    @Test
    void aChannelToANodeThatIsGoneHoldsNothing() {
        offer("a", QoS.AT_LEAST_ONCE);
        channel.flush(0);
        channel.close();
        offer("b", QoS.AT_LEAST_ONCE);
        channel.flush(0);
        channel.resend(1_000);

        assertThat(wire).hasSize(1);
        assertThat(channel.isIdle()).isTrue();
    }

    @Test // [message ordering]
    void everyPublishArrivesOnceAndInOrderOverALossyLink() {
        for (long seed = 1; seed <= 50; seed++) {
            Random random = new Random(seed);
            List<ShardMessage.Publishes> link = new ArrayList<>();
            List<Long> acknowledgements = new ArrayList<>();
            Channel sender = new Channel(SELF, TARGET, (target, message) -> {
                for (int copies = random.nextInt(3); copies > 0; copies--) {
                    link.add((ShardMessage.Publishes) message);
                }
            });
            ChannelInbox receiver = new ChannelInbox();
            List<String> expected = new ArrayList<>();
            List<String> arrived = new ArrayList<>();
            ToIntFunction<ShardMessage.Publishes.PublishItem> sink = item -> {
                arrived.add(item.message().topic());
                return random.nextInt(ChannelInbox.SLICE_RECEIVERS);
            };
            for (long now = 0; now < 20_000 || !sender.isIdle(); now += 20) {
                for (int i = now < 20_000 ? random.nextInt(4) : 0; i > 0; i--) {
                    expected.add("t" + expected.size());
                    sender.offer(item(message(expected.get(expected.size() - 1), QoS.AT_LEAST_ONCE, 10)), now);
                }
                sender.flush(now);
                sender.resend(now);
                receiver.nextSlice(sink);
                while (!link.isEmpty() && random.nextInt(4) > 0) {
                    ShardMessage.Publishes next = link.remove(random.nextInt(Math.min(3, link.size())));
                    receiver.accept(next, sink);
                    acknowledgements.add(receiver.received());
                }
                while (!acknowledgements.isEmpty() && random.nextInt(3) > 0) {
                    long number = acknowledgements.remove(0);
                    if (random.nextInt(3) > 0) {
                        sender.acknowledged(number, now);
                    }
                }
                if (now > 20_000 && acknowledgements.isEmpty()) {
                    acknowledgements.add(receiver.received());
                }
                assertThat(now).as("seed %d: it never ends", seed).isLessThan(2_000_000);
            }
            assertThat(arrived).as("seed %d", seed).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"10, 50", "1000000, 50", "1000000, 600", "1000000, 2000"})
    void aSlowReceiverGetsFewDuplicates(int bytes, int millisPerBatch) {
        int batches = 400;
        int sent = 0;
        Message message = message("a", QoS.AT_LEAST_ONCE, bytes);
        for (long now = 0; sent < batches; now += 50) {
            channel.acknowledged(now / millisPerBatch, now);
            for (; sent < now / millisPerBatch + 8; sent++) {
                channel.offer(item(message), now);
                channel.flush(now);
            }
            channel.resend(now);
        }

        assertThat(wire.size()).isBetween(batches, batches * 105 / 100);
    }

    /**
     * A takeover waits for the channel for only one lease duration [message ordering]. A batch that is lost twice stalls
     * the channel for {@link Channel#RESEND_MILLIS}, so it keeps up with fewer than five of those per second.
     */
    @ParameterizedTest
    @CsvSource({"0.01, 1", "0.05, 1", "0.1, 5"})
    void aBusyChannelKeepsUpWithALossyLink(double loss, int millisPerBatch) {
        Random random = new Random(1);
        for (int now = 0; now < 20_000; now += millisPerBatch) {
            offer("a", QoS.AT_LEAST_ONCE);
            channel.flush(now);
            channel.resend(now);
            List<ShardMessage.Publishes> sent = List.copyOf(wire);
            wire.clear();
            sent.stream().filter(batch -> random.nextDouble() >= loss).forEach(this::take);
            if (random.nextDouble() >= loss) {
                channel.acknowledged(inbox.received(), now);
            }

            assertThat(now - delivered.size() * millisPerBatch).as("lag").isLessThan(3_000);
        }
    }

    @Test
    void aBusyChannelCatchesUpAfterAnOutage() {
        for (long now = 0; now < 4_000; now++) {
            offer("a", QoS.AT_LEAST_ONCE);
            channel.flush(now);
            channel.resend(now);
            if (now > 1_500) {
                wire.forEach(this::take);
            }
            wire.clear();
            channel.acknowledged(inbox.received(), now);
        }

        assertThat(delivered.size()).isEqualTo(4_000);
    }
}
