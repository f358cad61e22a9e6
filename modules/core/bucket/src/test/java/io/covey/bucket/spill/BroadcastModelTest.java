package io.covey.bucket.spill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.covey.bucket.BucketStatistics;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.numbering.MessageFingerprint;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A bucket with broadcast logs must serve each session like a {@link PlainQueue}, through spills, late loads, new
 * owners, restarts and an upgrade. {@code -Dcovey.spill.seeds=N} runs more seeds.
 */
@Tag("slow")
class BroadcastModelTest {
    private static final int SEEDS = Integer.getInteger("covey.spill.seeds", 4);
    private static final int STEPS = 600;
    private static final List<String> TOPICS =
            List.of("all", "all", "north/a", "north/b", "south/a", "own/c1", "own/c2", "own/c3");
    private static final List<String> FILTERS = List.of("all", "all", "north/#", "north/#", "+/a", "south/+", "#");

    enum Mode {
        UNLIMITED,
        EXPIRING,
        DROP_NEWEST,
        DROP_OLDEST,
        REFUSE
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void everySessionGetsWhatAPlainListWould(Mode mode) {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertThatCode(new Fleet(seed, mode)::play).as("seed %d", seed).doesNotThrowAnyException();
        }
    }

    private static final class Fleet {
        private final Random random;
        private final Mode mode;
        private final TestBucket bucket;
        private final RandomSpills spills;
        private final List<PlainQueue> devices = new ArrayList<>();
        private final int upgradeStep;
        private final int disturbEvery;
        private int published;
        private int logged;

        Fleet(int seed, Mode mode) {
            this.mode = mode;
            random = new Random(new SplittableRandom(seed).nextLong());
            BucketLimits limits = new BucketLimits(1 << 20, 1 << 30, 1L << 40, 1).withAudienceMin(1 + seed % 3);
            if (mode.compareTo(Mode.DROP_NEWEST) >= 0) {
                limits = limits.withQueues(20, seed % 2 == 0 ? 2_900 : 1 << 30, QueueOverflow.valueOf(mode.name()));
            }
            bucket = new TestBucket(limits).varyingDormancy(seed);
            spills = new RandomSpills(random, bucket);
            upgradeStep = seed % 4 == 3 ? 100 : 0;
            disturbEvery = seed % 2 == 0 ? 1 : 8;
        }

        void play() {
            bucket.format = ReplayedFormat.BROADCAST_LOGS - 1;
            IntStream.range(0, 8).forEach(i -> devices.add(register("c" + i)));
            for (int i = 0; i < STEPS; i++) {
                bucket.format = i < upgradeStep ? bucket.format : FormatVersion.NEWEST;
                if (i % disturbEvery == 0) {
                    spills.disturb();
                }
                step(pick(devices));
                bucket.spill = null;
                if (mode == Mode.DROP_OLDEST) {
                    bucket.loadAll(); // a queue exceeds its limit until its oldest messages are read
                }
                devices.forEach(this::compare);
                compareTotals();
            }
            devices.forEach(this::drain);
            assertThat(logged).isPositive();
            assertThat(bucket.owner.statistics().queues()).isEqualTo(new BucketStatistics.QueueTotals(0, 0));
            devices.forEach(device -> bucket.close(
                    device.clientId, bucket.open(device.clientId, true, 0).epoch()));
            assertThat(bucket.owner.statistics().bytes()).isZero();
            assertThat(bucket.owner.spilled().referenced().list()).isEmpty();
        }

        private <T> T pick(List<T> from) {
            return from.get(random.nextInt(from.size()));
        }

        private PlainQueue register(String clientId) {
            PlainQueue device = new PlainQueue(clientId);
            device.epoch = bucket.open(clientId, true, TestBucket.NEVER_EXPIRES).epoch();
            List.of("own/" + clientId, "all", pick(FILTERS)).forEach(filter -> subscribe(device, filter));
            bucket.close(clientId, device.epoch);
            return device;
        }

        private void step(PlainQueue device) {
            int kind = random.nextInt(100);
            if (kind < 50) {
                publish(device.clientId);
            } else if (kind < 56) {
                devices.forEach(this::compare);
                bucket.advanceSeconds(random.nextInt(9));
                devices.forEach(each -> each.expire(bucket.nowMillis));
                bucket.tick();
            } else if (kind < 59) {
                changeSubscription(device, pick(FILTERS));
            } else if (kind < 60) {
                devices.set(devices.indexOf(device), register(device.clientId));
            } else if (device.connected) {
                consume(device, random.nextInt(30));
                if (kind < 85) {
                    close(device);
                }
            } else if (kind < 75) {
                open(device);
            } else if (kind < 78 && mode != Mode.EXPIRING && device.sent == 0) {
                readAndPurge(device);
            } else if (kind < 86 && mode != Mode.EXPIRING && bucket.format >= FormatVersion.OLDEST) {
                move(device);
            }
        }

        private void subscribe(PlainQueue device, String filter) {
            Subscription subscription = random.nextInt(3) > 0
                    ? TestBucket.subscription(filter, QoS.EXACTLY_ONCE)
                    : new Subscription(
                            filter,
                            QoS.of(random.nextInt(3)),
                            random.nextBoolean(),
                            random.nextBoolean(),
                            0,
                            random.nextInt(3),
                            random.nextInt(3) == 0,
                            random.nextInt(4) == 0);
            device.subscriptions.put(filter, subscription);
            bucket.subscribe(device.clientId, device.epoch, subscription);
        }

        private void changeSubscription(PlainQueue device, String filter) {
            if (random.nextBoolean()) {
                subscribe(device, filter);
            } else {
                device.subscriptions.remove(filter);
                bucket.batch(new Command.Unsubscribe(device.clientId, device.epoch, List.of(filter)));
            }
        }

        private void publish(String publisher) {
            long expiry = mode == Mode.EXPIRING && random.nextInt(4) > 0
                    ? bucket.nowMillis + pick(List.of(0, 3_000, 17_000, 30_000))
                    : Message.NEVER;
            QoS qos = QoS.of(mode == Mode.REFUSE ? 1 + random.nextInt(2) : random.nextInt(3));
            Message message = bucket.message(pick(TOPICS), "m" + published++, qos, random.nextBoolean(), expiry);
            devices.forEach(this::compare);
            boolean rejected = mode == Mode.REFUSE
                    && devices.stream().anyMatch(each -> !each.fits(each.copiesOf(message, publisher), bucket.limits));
            Result.Appended result = bucket.run(new Command.Append(message, publisher, null));
            assertThat(result.refused()).isEqualTo(rejected ? QuotaReason.QUEUE : null);
            assertThat(result.matched())
                    .isEqualTo(devices.stream()
                            .mapToInt(each -> each.copiesOf(message, publisher).size())
                            .sum());
            logged += result.logged();
            for (PlainQueue device : rejected ? List.<PlainQueue>of() : devices) {
                device.copiesOf(message, publisher).forEach(item -> device.add(item, bucket.limits));
                device.expire(bucket.nowMillis);
            }
        }

        private void open(PlainQueue device) {
            device.epoch = bucket.open(device.clientId, false, TestBucket.NEVER_EXPIRES, 1 + random.nextInt(3), null)
                    .epoch();
            device.connected = true;
        }

        private void close(PlainQueue device) {
            Result.Dispatched inFlight = fetch(device);
            int sent = mode == Mode.DROP_OLDEST ? 0 : random.nextInt(device.dispatched + 1);
            bucket.close(device.clientId, device.epoch, false, inFlight.nextSequence() - 1 - device.dispatched + sent);
            device.sent = Math.max(device.sent, sent);
            device.dispatched = 0;
            device.connected = false;
            device.expire(bucket.nowMillis);
        }

        private Result.Dispatched fetch(PlainQueue device) {
            Result.Dispatched result = bucket.runQuietly(new Command.Fetch(device.clientId, device.epoch, 0));
            device.dispatched = result.entries().size();
            assertThat(result.entries().stream().map(PlainQueue.Item::of).toList())
                    .as(device.clientId)
                    .isEqualTo(device.items.stream().limit(device.dispatched).toList());
            return result;
        }

        /** Acknowledges up to this many messages, and checks that the loads never leave the consumer waiting. */
        private void consume(PlainQueue device, int count) {
            bucket.spill = null;
            for (int i = 0; i < count && !device.items.isEmpty(); i++) {
                if (fetch(device).entries().isEmpty()) {
                    bucket.loadAll();
                }
                List<QueueEntry> entries = fetch(device).entries();
                assertThat(entries).as("progress of %s", device.clientId).isNotEmpty();
                bucket.runQuietly(new Command.Acknowledge(
                        device.clientId,
                        device.epoch,
                        new long[] {entries.get(0).sequence()},
                        new long[0]));
                device.items.remove(0);
                device.sent = Math.max(0, device.sent - 1);
            }
        }

        private void readAndPurge(PlainQueue device) {
            bucket.spill = null;
            if (random.nextInt(3) == 0) {
                pageAndPurgeOldest(device);
                return;
            }
            List<Long> moved = List.of();
            if (random.nextInt(4) > 0) {
                bucket.batch(new MaintenanceCommand.PinQueue(device.clientId));
                bucket.loadAll();
                Result.QueueContents contents =
                        bucket.run(new MaintenanceCommand.ReadQueue(device.clientId, true, 1_000));
                assertThat(contents.first().stream().map(PlainQueue.Item::of).toList())
                        .isEqualTo(device.items);
                moved = contents.first().stream()
                        .limit(2)
                        .map(entry -> MessageFingerprint.of(entry.message()))
                        .toList();
            }
            int count = moved.isEmpty() ? device.items.size() : moved.size();
            assertThat(bucket.answer(new MaintenanceCommand.PurgeQueue(device.clientId, moved)))
                    .isEqualTo(new Result.MessagesDropped(count));
            device.items.subList(0, count).clear();
        }

        /** Without a load, the pages are a prefix of the queue. A bounded purge removes exactly the oldest messages. */
        private void pageAndPurgeOldest(PlainQueue device) {
            List<PlainQueue.Item> listed = new ArrayList<>();
            long after = bucket.answer(new MaintenanceCommand.ReadQueueAfter(device.clientId, Long.MAX_VALUE, 1))
                            instanceof Result.QueueContents end
                    ? end.nextSequence() - 1
                    : 0;
            while (bucket.answer(new MaintenanceCommand.ReadQueueAfter(device.clientId, after, 2))
                            instanceof Result.QueueContents page
                    && !page.first().isEmpty()) {
                assertThat(page.messages()).isEqualTo(device.items.size() - listed.size());
                page.first().forEach(entry -> listed.add(PlainQueue.Item.of(entry)));
                after = page.first().get(page.first().size() - 1).sequence();
            }
            assertThat(listed).isEqualTo(device.items.subList(0, listed.size()));

            int count = Math.min(device.items.size(), random.nextInt(6));
            for (int left = count; left > 0; ) {
                if (bucket.answer(new MaintenanceCommand.PurgeOldest(device.clientId, left, Long.MAX_VALUE))
                        instanceof Result.MessagesDropped dropped) {
                    assertThat(dropped.messages()).isBetween(1, left);
                    left -= dropped.messages();
                } else {
                    bucket.batch(new MaintenanceCommand.PinQueue(device.clientId));
                    bucket.loadAll();
                }
            }
            device.items.subList(0, count).clear();
        }

        /** Runs one step of a move. Sent messages are always rejected, because the model has no placeholders. */
        private void move(PlainQueue device) {
            bucket.spill = null;
            Command start = new MaintenanceCommand.StartMove(device.clientId, "other", 3, false);
            Result result = bucket.answer(start);
            if (result instanceof Result.QueueOnDisk) {
                bucket.batch(new MaintenanceCommand.PinQueue(device.clientId));
                bucket.loadAll();
                result = bucket.answer(start);
            }
            OutboxEntry entry = ((Result.MoveStarted) result).entry();
            assertThat(entry == null).isEqualTo(device.items.isEmpty());
            if (entry != null) {
                spills.disturb();
                boolean appended = device.sent == 0 && random.nextBoolean();
                bucket.batch(new MaintenanceCommand.FinishMove(entry.number(), appended));
                device.items
                        .subList(0, appended ? entry.effect().messages().size() : 0)
                        .clear();
            }
        }

        /** An expired message may still be counted as queued, but never as both or neither. */
        private void compare(PlainQueue device) {
            if (device.connected) {
                fetch(device);
            }
            Result.QueueStatistics queue = statistics(device);
            assertThat(queue.messages() + queue.droppedByExpiry()).isEqualTo(device.items.size() + device.expired);
            assertThat(queue.droppedByExpiry()).isLessThanOrEqualTo(device.expired);
            assertThat(queue.droppedByLimit()).isEqualTo(device.overflowed);
            if (queue.messages() == device.items.size()) {
                assertThat(queue.bytes()).isEqualTo(PlainQueue.bytes(device.items));
            }
        }

        private Result.QueueStatistics statistics(PlainQueue device) {
            return bucket.<Result.SessionDescribed>runQuietly(new Command.DescribeSession(device.clientId))
                    .session()
                    .queue();
        }

        private void compareTotals() {
            List<Result.QueueStatistics> all =
                    devices.stream().map(this::statistics).toList();
            assertThat(bucket.owner.statistics().queues())
                    .isEqualTo(new BucketStatistics.QueueTotals(
                            all.stream()
                                    .mapToLong(Result.QueueStatistics::messages)
                                    .sum(),
                            all.stream()
                                    .mapToLong(Result.QueueStatistics::bytes)
                                    .sum()));
        }

        private void drain(PlainQueue device) {
            if (!device.connected) {
                open(device);
            }
            consume(device, Integer.MAX_VALUE);
            bucket.loadAll();
            compare(device);
        }
    }
}
