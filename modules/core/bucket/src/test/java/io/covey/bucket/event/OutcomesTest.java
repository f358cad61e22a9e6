package io.covey.bucket.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks [one outcome] for sessions, wherever their messages wait and however they leave. */
@Tag("sampled")
class OutcomesTest {
    private static final int DEVICES = 6;

    private TestBucket bucket = new TestBucket(BucketLimits.DEFAULT.withAudienceMin(2));
    private final List<String> queued = new ArrayList<>();
    private final Map<String, String> responses = new HashMap<>();
    private final Map<String, String> outcomes = new HashMap<>();
    private int published;

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("covey.sample") ? 6 : 24);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyQueuedMessageGetsOneTrueOutcome(int seed) {
        Random random = new Random(seed);
        QueueOverflow overflow = seed % 2 == 0 ? QueueOverflow.DROP_OLDEST : QueueOverflow.DROP_NEWEST;
        bucket = new TestBucket(BucketLimits.DEFAULT
                        .withQueues(seed % 3 == 0 ? 12 : 1_000, 1 << 20, overflow)
                        .withAudienceMin(2))
                .varyingDormancy(seed);
        IntStream.range(0, DEVICES).forEach(i -> startClean("d" + i));
        for (int step = 0; step < 250; step++) {
            step(random, "d" + random.nextInt(DEVICES));
        }
        IntStream.range(0, DEVICES)
                .forEach(
                        i -> bucket.close("d" + i, bucket.open("d" + i, true, 0).epoch()));
        drain();

        assertThat(outcomes.keySet()).isEqualTo(new HashSet<>(queued));
        outcomes.values().removeIf(reason -> !reason.isEmpty() && !reason.equals(DeliveryOutcome.REJECTED));
        assertThat(outcomes).isEqualTo(responses);
        assertThat(bucket.owner.spilled().messages()).isZero();
        assertThat(bucket.owner.statistics().bytes()).isZero();
    }

    private void step(Random random, String device) {
        switch (random.nextInt(28)) {
            case 0 -> startClean(device);
            case 1, 2 -> visit(device, random);
            case 3, 4 -> bucket.spillAll(200);
            case 5 -> bucket.loadAll();
            case 6 -> bucket.restart();
            case 7 -> collect();
            case 8 -> bucket.answer(new MaintenanceCommand.PurgeQueue(device, List.of()));
            case 9 -> bucket.answer(new MaintenanceCommand.EvictMessages(1_000));
            case 10 ->
                evictFromDisk(random.nextBoolean() ? new QueueName(device, false) : QueueName.ofBroadcastLog("all"));
            case 11 -> {
                bucket.advanceSeconds(random.nextInt(40));
                bucket.tick();
            }
            default ->
                publish(
                        random.nextInt(3) == 0 ? "all" : device,
                        random.nextInt(3) == 0 ? bucket.nowMillis + 1_000L * random.nextInt(60) : Message.NEVER,
                        random.nextInt(5) > 0);
        }
    }

    private void evictFromDisk(QueueName queue) {
        bucket.batch(new MaintenanceCommand.LoadSpilled(
                bucket.disk.execute(bucket.owner.spilled().planEviction(queue, 800, 0))));
    }

    private void visit(String device, Random random) {
        long epoch = bucket.connect(device).epoch();
        bucket.loadAll();
        for (QueueEntry entry : bucket.fetch(device, epoch, 0).entries()) {
            int choice = random.nextInt(6);
            boolean rejects = choice == 1;
            if (choice == 0) {
                break;
            } else if (rejects) {
                bucket.batch(new EventCommand.ReleaseUnacknowledged(
                        device, epoch, entry.sequence(), DeliveryOutcome.REJECTED));
            } else if (choice == 2 && entry.delivery().qos() == QoS.EXACTLY_ONCE) {
                bucket.received(device, epoch, entry.sequence());
            } else {
                bucket.acknowledge(device, epoch, entry.sequence());
            }
            if (entry.message().isTracked()) {
                responses.putIfAbsent(
                        device + " " + TrackedMessage.of(entry.message()).id(),
                        rejects ? DeliveryOutcome.REJECTED : "");
            }
        }
        bucket.close(device, epoch);
    }

    @Test
    void theOutcomesOfADroppedBroadcastTakeNoMemoryPerSessionAndMessage() {
        IntStream.range(0, 100).forEach(i -> startClean("d" + i));
        IntStream.range(0, 100).forEach(i -> publish("all", bucket.nowMillis + 1_000, true));
        bucket.advanceSeconds(100);
        bucket.tick();
        bucket.tick();
        assertThat(bucket.owner.statistics().bytes()).isLessThan(400_000);
        drain();
        assertThat(outcomes.values()).hasSize(10_000).containsOnly("expired");
    }

    @Test
    void unpublishedOutcomesSlowThenDelayThenRejectTrackedMessages() {
        startClean("d0");
        long epoch = bucket.connect("d0").epoch();
        IntStream.range(0, 600).forEach(i -> publish("d0", 0, true));
        bucket.advanceSeconds(3);
        Result.Appended delayed = publish("d0", Message.NEVER, true);
        assertThat(delayed.receiptLagMillis()).isEqualTo(3_000);
        assertThat(delayed.recipients()).isEmpty();
        bucket.advanceSeconds(30);
        assertThat(publish("d0", Message.NEVER, true).refused()).isEqualTo(QuotaReason.RECEIPTS);
        assertThat(publish("d0", Message.NEVER, false).refused()).isNull();
        drain();
        assertThat(outcomes).hasSize(600);
        assertThat(bucket.fetch("d0", epoch, 0).entries()).hasSize(2);
    }

    private void startClean(String device) {
        long epoch = bucket.open(device, true, TestBucket.NEVER_EXPIRES).epoch();
        bucket.subscribe(
                device,
                epoch,
                TestBucket.subscription(device, QoS.EXACTLY_ONCE),
                TestBucket.subscription("all", QoS.EXACTLY_ONCE));
        bucket.close(device, epoch);
    }

    private Result.Appended publish(String topic, long expiresAtMillis, boolean tracked) {
        String id = "m" + published++;
        Properties properties =
                Properties.builder().addUserProperty(Message.ID_PROPERTY, id).build();
        IntStream.range(0, DEVICES)
                .mapToObj(i -> "d" + i)
                .filter(device -> tracked && (topic.equals("all") || topic.equals(device)))
                .forEach(device -> queued.add(device + " " + id));
        return bucket.publish(bucket.message(topic, id, QoS.of(1 + published % 2), false, expiresAtMillis)
                .withTopic(topic, properties)
                .withTracking(tracked));
    }

    private void drain() {
        do {
            collect();
        } while (bucket.loadAll() > 0);
    }

    private void collect() {
        while (!bucket.outbox.isEmpty()) {
            OutboxEntry page = bucket.outbox.remove(0);
            for (ClientEvent event : ((OutboxEffect.PublishEvents) page.effect()).events()) {
                DeliveryOutcome outcome = (DeliveryOutcome) event.detail();
                assertThat(outcomes.put(
                                event.clientId() + " " + outcome.message().id(), outcome.reason()))
                        .as("an earlier outcome for %s", event)
                        .isNull();
            }
            bucket.batch(new Command.FinishOutbox(new long[] {page.number()}));
        }
    }
}
