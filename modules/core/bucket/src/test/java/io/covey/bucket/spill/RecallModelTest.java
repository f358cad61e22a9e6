package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEffect;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.Recalled.State;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.event.ClientEvent;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.recall.RecallCounts;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A recall must leave each session with what a plain list has left, wherever the messages wait: through spills, late and
 * repeated loads, new owners and restarts, and while clients publish and consume. {@link TestBucket} compares the
 * replicas and a snapshot after each batch. {@code -Dcovey.spill.seeds=N} runs more seeds.
 */
@Tag("sampled")
@Tag("slow")
class RecallModelTest {
    private static final int STEPS = 300;
    private static final int DEVICES = 6;
    private static final List<String> TOPICS =
            List.of("all/a", "all/a", "all/b", "all/b", "own/c0/a", "own/c0/b", "own/c1/a", "own/c1/b");
    private static final List<String> FILTERS = List.of("all/a", "all/b", "own/+/a", "own/c0/b", "#");

    private Random random;
    private TestBucket bucket;
    private RandomSpills spills;
    private final List<Device> devices = new ArrayList<>();
    private final List<String> cancelled = new ArrayList<>();
    private final List<String> receipts = new ArrayList<>();
    private int published;
    private long recalled;

    /** The recall that is removing messages, or null. */
    private MaintenanceCommand.Recall running;

    /** The oracle. */
    private static final class Device {
        final String id;
        final List<Message> queue = new ArrayList<>();
        long epoch;
        boolean connected;

        /** How many of the first messages any connection has got. */
        int sent;

        Device(String id) {
            this.id = id;
        }
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("covey.spill.seeds", Boolean.getBoolean("covey.sample") ? 4 : 24));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everySessionKeepsWhatAPlainListWould(int seed) { // [message ordering, one outcome]
        random = new Random(new SplittableRandom(seed).nextLong());
        bucket = new TestBucket(BucketLimits.DEFAULT.withAudienceMin(seed % 4 == 3 ? DEVICES + 1 : 2))
                .varyingDormancy(seed);
        // Like the real store, the disk deletes a chunk when its last position is released.
        bucket.disk.damaged = chunk -> !chunk.run().isShared()
                && !bucket.owner.spilled().referenced().covers(chunk.startingAt(chunk.to() - 1));
        spills = new RandomSpills(random, bucket);
        IntStream.range(0, DEVICES).forEach(i -> register("c" + i));
        for (int step = 1; step <= STEPS; step++) {
            if (seed % 2 == 0 || step % 8 == 0) {
                spills.disturb();
            }
            act();
            if (step % 30 == 0) {
                recall(step);
            }
            devices.forEach(this::compare);
        }
        bucket.spill = null;
        devices.forEach(device -> consume(device, Integer.MAX_VALUE));
        devices.forEach(device ->
                bucket.close(device.id, bucket.open(device.id, true, 0).epoch()));
        do {
            collectReceipts();
        } while (bucket.loadAll() > 0);

        assertThat(recalled).isPositive();
        assertThat(receipts).containsExactlyInAnyOrderElementsOf(cancelled);
        assertThat(bucket.owner.statistics().bytes()).isZero();
        assertThat(bucket.owner.spilled().referenced().list()).isEmpty();
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }

    private void register(String id) {
        long epoch = bucket.connect(id).epoch();
        bucket.subscribe(id, epoch, "all/+", QoS.EXACTLY_ONCE);
        bucket.subscribe(id, epoch, "own/" + id + "/+", QoS.EXACTLY_ONCE);
        bucket.close(id, epoch);
        devices.add(new Device(id));
    }

    private void act() {
        Device device = pick(devices);
        int kind = random.nextInt(100);
        if (kind < 80) {
            publish();
        } else if (kind < 88) {
            consume(device, random.nextInt(4));
        } else if (device.connected) {
            fetch(device);
            bucket.spill = null;
            bucket.close(device.id, device.epoch);
            device.connected = false;
        }
        collectReceipts();
    }

    /** Messages with different lifetimes are in different logs. None expires during a run. */
    private void publish() {
        String text = "m" + published++;
        String topic = pick(TOPICS);
        long expiry = random.nextInt(4) == 0 ? TestBucket.START_MILLIS + 3_600_000 : Message.NEVER;
        bucket.nowMillis++;
        Message message = bucket.message(topic, text, QoS.of(1 + random.nextInt(2)), false, expiry)
                .withTopic(
                        topic,
                        Properties.builder()
                                .addUserProperty(Message.ID_PROPERTY, text)
                                .build())
                .withTracking(random.nextInt(3) == 0);
        bucket.publish(message);
        devices.stream()
                .filter(device -> topic.startsWith("all/") || topic.startsWith("own/" + device.id))
                .forEach(device -> device.queue.add(message));
    }

    private void recall(long id) {
        boolean byId = random.nextInt(3) == 0;
        RecallSelector selector = new RecallSelector(
                byId ? "m" + (published - 1 - random.nextInt(10)) : "",
                byId ? "" : pick(FILTERS),
                "",
                bucket.nowMillis - (random.nextBoolean() ? 0 : random.nextInt(10)));
        SessionSelection sessions = switch (random.nextInt(4)) {
            case 0 -> new SessionSelection(pick(devices).id, false, SessionSelection.ALSO_CONNECTED);
            case 1 -> new SessionSelection("*1", true, SessionSelection.ALSO_CONNECTED);
            default -> SessionSelection.ALL;
        };
        MaintenanceCommand.Recall dryRun = new MaintenanceCommand.Recall(-id, selector, sessions, false, true);
        RecallCounts found = run(dryRun, false);
        devices.forEach(this::compare);
        assertThat(found.queued() + found.sent() + found.newer()).isEqualTo(count(dryRun, device -> device.queue));
        assertThat(found.sent()).isLessThanOrEqualTo(count(dryRun, device -> device.queue.subList(0, device.sent)));

        boolean busy = random.nextBoolean();
        long before = recalled;
        running = new MaintenanceCommand.Recall(id, selector, sessions, false, false);
        RecallCounts counts = run(running, busy);
        for (Device device : devices) {
            if (device.connected) {
                fetch(device);
            }
            device.queue.subList(device.sent, device.queue.size()).removeIf(message -> takes(device, message));
        }
        assertThat(counts.queued()).isEqualTo(recalled - before);
        if (!busy) {
            assertThat(counts.sent() + counts.newer()).isEqualTo(count(running, device -> device.queue));
        }
        if (devices.stream().noneMatch(device -> device.connected) && !busy) {
            assertThat(counts).isEqualTo(found);
            assertThat(counts.sent()).isEqualTo(count(running, device -> device.queue.subList(0, device.sent)));
        }
        running = null;
    }

    private RecallCounts run(MaintenanceCommand.Recall command, boolean busy) {
        RecallCounts counts = RecallCounts.NONE;
        for (int slice = 0; slice < 300; slice++) {
            Result.Recalled result = bucket.run(command);
            counts = counts.plus(result.counts());
            if (result.state() == State.DONE) {
                return counts;
            }
            assertThat(result.state()).isEqualTo(State.READING);
            spills.disturb();
            if (slice % 8 == 7) { // late loads pile up, and would hide the few that are not stale
                bucket.batch(new MaintenanceCommand.LoadSpilled(
                        bucket.disk.execute(bucket.owner.spilled().plan(TestBucket.BUDGET))));
            }
            if (busy) {
                act();
            }
        }
        throw new AssertionError(
                "the recall never ends: " + bucket.owner.spilled().plan(TestBucket.BUDGET));
    }

    private long count(MaintenanceCommand.Recall recall, Function<Device, List<Message>> messages) {
        return devices.stream()
                .mapToLong(device -> messages.apply(device).stream()
                        .filter(message -> selects(recall, device, message))
                        .count())
                .sum();
    }

    private static boolean selects(MaintenanceCommand.Recall recall, Device device, Message message) {
        RecallSelector selector = recall.messages();
        return recall.sessions().matchesClientId(device.id)
                && (selector.id().isEmpty()
                        ? TopicFilters.matches(selector.filter(), message.topic())
                        : selector.id().equals(TestBucket.text(message)));
    }

    /** Returns whether the running recall removes an unsent message, and records that it has. */
    private boolean takes(Device device, Message message) {
        if (running == null
                || !selects(running, device, message)
                || message.publishedAtMillis() > running.messages().untilMillis()) {
            return false;
        }
        recalled++;
        if (message.isTracked()) {
            cancelled.add(device.id + " " + TestBucket.text(message));
        }
        return true;
    }

    /** Returns the messages in flight, which must be the oldest except for those that a running recall has removed. */
    private List<QueueEntry> fetch(Device device) {
        List<QueueEntry> entries = bucket.<Result.Dispatched>runQuietly(new Command.Fetch(device.id, device.epoch, 0))
                .entries();
        for (int i = 0; i < entries.size(); i++) {
            String text = TestBucket.text(entries.get(i).message());
            while (!TestBucket.text(device.queue.get(i)).equals(text)) {
                Message missing = device.queue.remove(i);
                assertThat(i >= device.sent && takes(device, missing))
                        .as("%s gets %s instead of %s", device.id, text, TestBucket.text(missing))
                        .isTrue();
            }
        }
        device.sent = Math.max(device.sent, entries.size());
        return entries;
    }

    private void consume(Device device, int count) {
        bucket.spill = null;
        if (!device.connected) {
            device.epoch = bucket.open(device.id, false, TestBucket.NEVER_EXPIRES, 1 + random.nextInt(3), null)
                    .epoch();
            device.connected = true;
        }
        for (int i = 0; i < count && !device.queue.isEmpty(); i++) {
            if (fetch(device).isEmpty() && running == null) {
                bucket.loadAll();
                assertThat(fetch(device)).as("progress of %s", device.id).isNotEmpty();
            }
            for (QueueEntry entry : fetch(device).stream().limit(1).toList()) {
                bucket.runQuietly(
                        new Command.Acknowledge(device.id, device.epoch, new long[] {entry.sequence()}, new long[0]));
                device.queue.removeFirst();
                device.sent--;
            }
        }
    }

    private void compare(Device device) {
        if (device.connected) {
            fetch(device);
        }
        Result.QueueStatistics queue = bucket.<Result.SessionDescribed>runQuietly(
                        new Command.DescribeSession(device.id))
                .session()
                .queue();
        assertThat(queue.messages()).as(device.id).isEqualTo(device.queue.size());
        assertThat(queue.bytes())
                .isEqualTo(device.queue.stream()
                        .mapToLong(message -> QueueEntry.queueBytes(message, 0))
                        .sum());
    }

    private void collectReceipts() {
        while (!bucket.outbox.isEmpty()) {
            OutboxEntry page = bucket.outbox.removeFirst();
            for (ClientEvent event : ((OutboxEffect.PublishEvents) page.effect()).events()) {
                DeliveryOutcome outcome = (DeliveryOutcome) event.detail();
                if (!outcome.label().equals("acknowledged")) {
                    assertThat(outcome.label() + " " + outcome.reason()).isEqualTo("dropped cancelled");
                    receipts.add(event.clientId() + " " + outcome.message().id());
                }
            }
            bucket.runQuietly(new Command.FinishOutbox(new long[] {page.number()}));
        }
    }
}
