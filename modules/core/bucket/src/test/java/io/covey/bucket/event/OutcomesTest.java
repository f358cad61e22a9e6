package io.covey.bucket.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SharedCommand;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.DelayedMessage;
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
import io.covey.protocol.Sender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks [one outcome] for sessions, wherever their messages wait and however they leave. */
@Tag("sampled")
class OutcomesTest {
    private static final int DEVICES = 6;

    private TestBucket bucket = new TestBucket(BucketLimits.DEFAULT.withAudienceMin(2));
    private final List<String> queued = new ArrayList<>();
    private final Map<String, String> responses = new HashMap<>();
    private final Map<String, String> outcomes = new HashMap<>();
    /** What the devices have received, whether or not they have responded. */
    private final Set<String> seen = new HashSet<>();

    private final Set<String> unconfirmed = new HashSet<>();
    private final Set<String> expiring = new HashSet<>();
    private int published;

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("covey.sample") ? 6 : 24);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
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
        awaitExpiry();
        assertThat(outcomes.keySet())
                .as("expired messages of devices that do not return")
                .containsAll(expiring);
        IntStream.range(0, DEVICES)
                .forEach(
                        i -> bucket.close("d" + i, bucket.open("d" + i, true, 0).epoch()));
        drain();

        assertThat(outcomes.keySet()).isEqualTo(new HashSet<>(queued));
        assertThat(unconfirmed).as("only what was sent is unconfirmed").isSubsetOf(seen);
        assertThat(seen)
                .as("nothing that was sent is dropped")
                .allMatch(key -> unconfirmed.contains(key) || responses.containsKey(key));
        responses.keySet().removeAll(unconfirmed);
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

    private void awaitExpiry() {
        for (int round = 0; round < 8; round++) {
            bucket.advanceSeconds(100);
            bucket.tick();

            drain();
        }
    }

    private void evictFromDisk(QueueName queue) {
        bucket.batch(new MaintenanceCommand.LoadSpilled(
                bucket.disk.execute(bucket.owner.spilled().planEviction(queue, 800, 0))));
    }

    private void visit(String device, Random random) {
        long epoch = bucket.connect(device).epoch();
        bucket.loadAll();
        List<QueueEntry> entries = bucket.fetch(device, epoch, 0).entries();
        for (QueueEntry entry : entries) {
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
        bucket.fetch(device, epoch, 0).entries().forEach(entry -> see(device, entry));
        entries.forEach(entry -> see(device, entry));
        bucket.close(device, epoch);
    }

    private void see(String device, QueueEntry entry) {
        if (entry.message().isTracked()) {
            seen.add(device + " " + TrackedMessage.of(entry.message()).id());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"connected", "offline", "on disk"})
    void aSentMessageEndsAsUnconfirmedAfterItsExpiryAndIsStillRedelivered(String where) {
        startClean("d0");
        long epoch = bucket.connect("d0").epoch();
        IntStream.range(0, 20).forEach(i -> publish("d0", bucket.nowMillis + 10_000, true));
        if (!where.equals("connected")) {
            bucket.close("d0", epoch);
        }
        if (where.equals("on disk")) {
            bucket.spillAll(200);
            assertThat(bucket.owner.spilled().messages()).isPositive();
        }
        bucket.restart();
        awaitExpiry();
        assertThat(unconfirmed).containsExactlyInAnyOrderElementsOf(queued);
        assertThat(outcomes.values()).containsOnly("expired");

        bucket.restart();
        long next = bucket.connect("d0").epoch();
        bucket.loadAll();
        List<QueueEntry> resent = bucket.fetch("d0", next, 0).entries();
        assertThat(resent).hasSize(20); // [MQTT-4.4.0-1]
        resent.forEach(entry -> bucket.acknowledge("d0", next, entry.sequence()));
        drain(); // fails on a second outcome
    }

    @Test
    void aCancelledDelayedMessageHasAnOutcome() {
        Message message = bucket.message("d0", "", QoS.AT_LEAST_ONCE).trackedFrom(new Sender("backend", ""));
        bucket.batch(new DelayedCommand.Store(new DelayedMessage("backend", "", "", message), 60, 10, null));
        bucket.batch(new DelayedCommand.Cancel(
                bucket.owner.state().delayed().messages().firstKey()));
        drain();
        assertThat(outcomes.values()).containsExactly(DeliveryOutcome.CANCELLED);
    }

    @Test
    @Tag("slow")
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

    /** Unless the transfer schedules the expiry, only a replica that is read from a snapshot reports the outcome. */
    @Test
    void aGroupsMessageThatAMemberHasEndsAsUnconfirmedAfterItsExpiry() {
        String group = "$share/g/jobs";
        long epoch = bucket.connect("d0").epoch();
        bucket.subscribe("d0", epoch, group, QoS.EXACTLY_ONCE);
        bucket.outbox.clear();
        Properties id =
                Properties.builder().addUserProperty(Message.ID_PROPERTY, "m").build();
        Message job = bucket.message("jobs", "m", QoS.EXACTLY_ONCE, false, bucket.nowMillis + 10_000)
                .trackedFrom(new Sender("backend", "m"))
                .withTopic("jobs", id)
                .withTracking(true);
        bucket.answer(new SharedCommand.TransferToSession(group, "d0", epoch, job, DeduplicationId.ofOutbox(1, 1, 1)));

        awaitExpiry();

        assertThat(unconfirmed).containsExactly("d0 m");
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
                .forEach(device -> {
                    queued.add(device + " " + id);
                    if (expiresAtMillis != Message.NEVER && !topic.equals("all")) {
                        expiring.add(device + " " + id);
                    }
                });
        return bucket.publish(bucket.message(topic, id, QoS.of(1 + published % 2), false, expiresAtMillis)
                .trackedFrom(new Sender("backend", id))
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
                assertThat(outcome.message().sender())
                        .isEqualTo(new Sender("backend", outcome.message().id()));
                assertThat(outcomes.put(
                                event.clientId() + " " + outcome.message().id(), outcome.reason()))
                        .as("an earlier outcome for %s", event)
                        .isNull();
                if (outcome.label().equals("unconfirmed")) {
                    unconfirmed.add(event.clientId() + " " + outcome.message().id());
                }
            }
            bucket.batch(new Command.FinishOutbox(new long[] {page.number()}));
        }
    }
}
