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
import io.covey.bucket.model.recall.RecallScope;
import io.covey.bucket.model.recall.RecallSelector;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.TopicFilters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * From its first command on, a recall must leave each session with what a plain list has left, and count exactly what it
 * removes, wherever the messages wait: through spills, late and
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
    private final Set<String> sentTo = new HashSet<>();
    private int published;
    private long recalled;

    private boolean running;

    /** The oracle. */
    private static final class Device {
        final String id;
        final List<Message> queue = new ArrayList<>();
        long epoch;
        boolean connected;

        /** How many of the first messages any connection has got. */
        int sent;

        /** The recalled messages that the bucket may still store. */
        int recalled;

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
        for (Device device : devices) {
            consume(device, Integer.MAX_VALUE);
            fetch(device);
            bucket.loadAll(); // only recalled messages are left
            assertThat(fetch(device)).isEmpty();
        }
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
        boolean busy = random.nextBoolean();
        RecallScope scope = !busy && random.nextBoolean() ? RecallScope.WITH_SENT : RecallScope.UNSENT;
        MaintenanceCommand.Recall dryRun = new MaintenanceCommand.Recall(-id, selector, sessions, false, true, scope);
        RecallCounts found = run(dryRun, false);
        devices.forEach(this::compare);
        assertThat(found.queued() + found.sent() + found.newer()).isEqualTo(count(dryRun, device -> device.queue));
        assertThat(found.sent()).isLessThanOrEqualTo(count(dryRun, device -> device.queue.subList(0, device.sent)));

        MaintenanceCommand.Recall recall = new MaintenanceCommand.Recall(id, selector, sessions, false, false, scope);
        long selected = count(recall, device -> device.queue);
        List<String> mayHave = devices.stream()
                .filter(device -> device.queue.subList(0, device.sent).stream()
                        .anyMatch(message -> selects(recall, device, message)
                                && (scope == RecallScope.UNSENT || isOlder(message, recall))))
                .map(device -> device.id)
                .toList();
        bucket.run(new MaintenanceCommand.Recall(id, selector, sessions, true, false, scope));
        long before = recalled;
        devices.forEach(device -> removeFromOracle(recall, device));
        running = true;
        RecallCounts counts = run(recall, busy);
        running = false;

        assertThat(counts.queued()).isEqualTo(recalled - before);
        if (!busy) {
            assertThat(counts.queued() + counts.sent() + counts.newer()).isEqualTo(selected);
            assertThat(sentTo).containsAll(mayHave);
        }
        if (devices.stream().noneMatch(device -> device.connected) && !busy) {
            assertThat(counts).isEqualTo(found);
            assertThat(sentTo).containsExactlyInAnyOrderElementsOf(mayHave);
        }
    }

    private static boolean isOlder(Message message, MaintenanceCommand.Recall recall) {
        return message.publishedAtMillis() <= recall.messages().untilMillis();
    }

    private void removeFromOracle(MaintenanceCommand.Recall recall, Device device) {
        for (int i = device.queue.size() - 1; i >= 0; i--) {
            Message message = device.queue.get(i);
            boolean sent = i < device.sent;
            if (selects(recall, device, message)
                    && isOlder(message, recall)
                    && (!sent || recall.scope() == RecallScope.WITH_SENT)) {
                device.queue.remove(i);
                device.recalled++;
                device.sent -= sent ? 1 : 0;
                recalled += sent ? 0 : 1;
                if (message.isTracked()) {
                    cancelled.add((sent ? "unconfirmed " : "dropped ") + device.id + " " + TestBucket.text(message));
                }
            }
        }
    }

    private RecallCounts run(MaintenanceCommand.Recall command, boolean busy) {
        RecallCounts counts = RecallCounts.NONE;
        sentTo.clear();
        for (int slice = 0; slice < 1_000; slice++) { // a log is read once for each set of earlier recalls
            Result.Recalled result = bucket.run(command);
            counts = counts.plus(result.counts());
            sentTo.addAll(result.sentTo());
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

    /** Returns the messages in flight, which must be the oldest. It completes the placeholders of withdrawn ones. */
    private List<QueueEntry> fetch(Device device) {
        List<QueueEntry> entries = bucket.<Result.Dispatched>runQuietly(new Command.Fetch(device.id, device.epoch, 0))
                .entries();
        long[] placeholders = entries.stream()
                .filter(entry -> entry.message().topic().isEmpty())
                .mapToLong(QueueEntry::sequence)
                .toArray();
        if (placeholders.length > 0) {
            bucket.runQuietly(new Command.Acknowledge(device.id, device.epoch, placeholders, new long[0]));
            return fetch(device);
        }
        assertThat(TestBucket.texts(entries))
                .as(device.id)
                .isEqualTo(device.queue.stream()
                        .limit(entries.size())
                        .map(TestBucket::text)
                        .toList());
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
            if (fetch(device).isEmpty() && !running) {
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
        assertThat(queue.messages())
                .as(device.id)
                .isBetween(device.queue.size(), device.queue.size() + device.recalled);
        device.recalled = queue.messages() - device.queue.size();
        if (device.recalled == 0) {
            assertThat(queue.bytes())
                    .isEqualTo(device.queue.stream()
                            .mapToLong(message -> QueueEntry.queueBytes(message, 0))
                            .sum());
        }
    }

    private void collectReceipts() {
        while (!bucket.outbox.isEmpty()) {
            OutboxEntry page = bucket.outbox.removeFirst();
            for (ClientEvent event : ((OutboxEffect.PublishEvents) page.effect()).events()) {
                DeliveryOutcome outcome = (DeliveryOutcome) event.detail();
                if (!outcome.label().equals("acknowledged")) {
                    assertThat(outcome.reason()).isEqualTo("cancelled");
                    receipts.add(outcome.label() + " " + event.clientId() + " "
                            + outcome.message().id());
                }
            }
            bucket.runQuietly(new Command.FinishOutbox(new long[] {page.number()}));
        }
    }
}
