package io.covey.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueEntry;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.publish.SinkQueues;
import io.covey.bucket.tenant.RequeuedLetter;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares purges of one tenant's dead letters with a list, in memory, on disk, and after partial replays. */
@NullMarked
class TenantLettersTest {
    private static final String OF_SINK = "$sink/out/dead-letters";
    private static final List<String> TENANTS = List.of("acme", "acme2", "beta", "");

    private TestBucket bucket = new TestBucket();
    private final List<String> model = new ArrayList<>();

    private static TestBucket atFormat(int format) {
        TestBucket bucket = new TestBucket();
        bucket.format = format;
        return bucket;
    }

    private static String describe(Message letter) {
        return letter.topic() + " " + TestBucket.text(letter) + " " + letter.publishedAtMillis();
    }

    private void append(String queue, String tenant, String text) {
        Message letter = bucket.message(Namespace.of(tenant).topic("t"), text, QoS.AT_LEAST_ONCE);
        bucket.runQuietly(
                queue.equals(OF_SINK)
                        ? new Command.AppendToSinks(List.of(new Command.AppendToSinks.Row(queue, letter)), null)
                        : new Command.EnqueueRetained(
                                queue,
                                bucket.describe(queue).epoch(),
                                List.of(new Command.EnqueueRetained.Item(
                                        letter, QoS.AT_LEAST_ONCE, false, new int[0]))));
        model.add(describe(letter));
    }

    private Result.SessionOpened openForReplay(int window) {
        String token = bucket.<Result.SinkQueueList>run(new MaintenanceCommand.ListSinkQueues())
                .queues()
                .get(0)
                .token();
        return bucket.run(new Command.OpenSession(
                OF_SINK,
                TestBucket.SHARD_A,
                false,
                SinkQueues.EXPIRY_SECONDS,
                window,
                null,
                Command.OpenSession.IMMEDIATE,
                QueueLimits.SINK,
                token));
    }

    /** Reads a window of letters, which a replay needs without gaps, and removes only some of them. */
    private void replaySome(Random random) {
        Result.SessionOpened opened = openForReplay(8);
        List<QueueEntry> entries = opened.entries();
        assertThat(entries)
                .map(entry -> describe(RequeuedLetter.unwrap(entry.message())))
                .isEqualTo(model.subList(0, entries.size()));
        assertThat(TestBucket.sequences(entries))
                .isEqualTo(LongStream.range(opened.nextSequence() - entries.size(), opened.nextSequence())
                        .boxed()
                        .toList());
        for (QueueEntry entry : entries.subList(0, random.nextInt(entries.size() + 1))) {
            bucket.acknowledge(OF_SINK, opened.epoch(), entry.sequence());
            model.remove(0);
        }
        bucket.closeQuietly(OF_SINK, opened.epoch());
    }

    private void purge(String queue, String tenant, Random random) {
        int purged = 0;
        long left = 0;
        for (int remaining = model.size(); remaining > 0; ) {
            if (random.nextInt(4) == 0) {
                bucket.spillAll(512);
            }
            Result result = bucket.run(
                    new MaintenanceCommand.PurgeTenantLetters(queue, tenant, 1 + random.nextInt(remaining), false));
            if (result instanceof Result.TenantLettersPurged step) {
                assertThat(step.examined()).isPositive();
                remaining -= step.examined();
                purged += step.purged();
                left = step.left();
            } else {
                assertThat(result).isInstanceOf(Result.QueueOnDisk.class);
                load(queue);
            }
        }
        int before = model.size();
        model.removeIf(letter -> Namespace.tenantOf(letter).equals(tenant));
        assertThat(purged).isEqualTo(before - model.size());
        assertThat(left).isZero();
    }

    private void load(String queue) {
        bucket.run(new MaintenanceCommand.PinQueue(queue));
        bucket.loadAll();
    }

    private List<Message> read(String queue) {
        load(queue);
        Result.QueueContents contents = bucket.run(new MaintenanceCommand.ReadQueue(queue, false, 1_000));
        return contents.first().stream().map(entry -> entry.message()).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theOtherLettersKeepTheirOrderAndTheirTimes(boolean ofSink) {
        String queue = ofSink ? OF_SINK : SessionKind.BRIDGE_DEAD_LETTERS.clientId("hub");
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            bucket = atFormat(14);
            model.clear();
            if (!ofSink) {
                bucket.closeQuietly(
                        queue,
                        bucket.openQuietly(queue, SinkQueues.EXPIRY_SECONDS).epoch());
            }
            for (int round = 0; round < 5; round++) {
                for (int i = random.nextInt(20); i >= 0; i--) {
                    bucket.advanceSeconds(10); // a pin ends
                    append(queue, TENANTS.get(random.nextInt(TENANTS.size())), round + "-" + i);
                }
                if (ofSink && random.nextBoolean()) {
                    replaySome(random);
                }
                purge(queue, TENANTS.get(random.nextInt(3)), random);
                if (round == 4) {
                    bucket.restart(); // upgrades the bucket
                }
                assertThat(read(queue))
                        .as("seed %d", seed)
                        .map(TenantLettersTest::describe)
                        .isEqualTo(model);
            }
        }
    }

    @Test
    void fromFormat15TheOthersKeepTheirOrderWhenPurgesAreInterruptedAndLettersArrive() {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            bucket = atFormat(15);
            model.clear();
            Command purge = new MaintenanceCommand.PurgeTenantLetters(OF_SINK, "acme", 1, true);
            for (int round = 0; round < 10; round++) {
                for (int i = random.nextInt(20); i >= 0; i--) {
                    bucket.advanceSeconds(10); // a pin and a purge end
                    append(OF_SINK, TENANTS.get(random.nextInt(TENANTS.size())), round + "-" + i);
                }
                if (random.nextBoolean()) {
                    bucket.spillAll(512);
                }
                if (random.nextInt(3) == 0) {
                    bucket.closeQuietly(OF_SINK, openForReplay(8).epoch());
                }
                bucket.run(purge);
                if (random.nextBoolean()) {
                    bucket.loadAll();
                }
                bucket.restart();
            }
            bucket.run(purge);
            bucket.loadAll();

            assertThat(bucket.<Result.TenantLettersPurged>run(purge).left()).isZero();
            model.removeIf(letter -> Namespace.tenantOf(letter).equals("acme"));
            replaySome(random);
            assertThat(read(OF_SINK))
                    .as("seed %d", seed)
                    .map(TenantLettersTest::describe)
                    .isEqualTo(model);
        }
    }

    /** Runs one step of a purge that restamps, and applies it to the model. */
    private void purgePartly(String tenant, int max) {
        load(OF_SINK);
        Result.TenantLettersPurged step =
                bucket.run(new MaintenanceCommand.PurgeTenantLetters(OF_SINK, tenant, max, true));
        for (int i = 0; i < step.examined(); i++) {
            String letter = model.remove(0);
            if (!Namespace.tenantOf(letter).equals(tenant)) {
                model.add(letter);
            }
        }
    }

    @Test
    void interruptedPurgesKeepThePublishTimesAscendingAndTheFailureTimesUnchanged() {
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            bucket = atFormat(14);
            model.clear();
            for (int round = 0; round < 10; round++) {
                for (int i = random.nextInt(10); i >= 0; i--) {
                    bucket.advanceSeconds(10); // a pin ends
                    append(OF_SINK, TENANTS.get(random.nextInt(TENANTS.size())), round + "-" + i);
                }
                if (random.nextInt(3) == 0) {
                    replaySome(random);
                }
                if (random.nextBoolean()) {
                    bucket.spillAll(512);
                }
                purgePartly(TENANTS.get(random.nextInt(3)), random.nextInt(model.size() + 1));
                if (round == 9) {
                    bucket.restart(); // upgrades the bucket
                }
                List<Message> stored = read(OF_SINK);
                assertThat(stored)
                        .as("seed %d", seed)
                        .map(letter -> describe(RequeuedLetter.unwrap(letter)))
                        .isEqualTo(model);
                assertThat(stored.stream().map(Message::publishedAtMillis).toList())
                        .as("seed %d", seed)
                        .isSorted();
            }
        }
    }

    @Test
    void aPurgeReportsWhatIsLeftAndWaitsForAReplay() {
        bucket = atFormat(14);
        append(OF_SINK, "acme", "1");
        append(OF_SINK, "acme", "2");
        Command purge = new MaintenanceCommand.PurgeTenantLetters(OF_SINK, "acme", 1, false);
        assertThat(bucket.<Result>run(purge)).isEqualTo(new Result.TenantLettersPurged(1, 1, 1));
        openForReplay(1);
        assertThat(bucket.<Result>run(purge)).isEqualTo(EmptyResults.FENCED);
    }

    @Test
    void aPurgeWaitsForTheReplayOfABridgeWhoseLettersMayReturn() {
        String queue = "$bridge/out/dead-letters";
        bucket.close(queue, bucket.connect(queue).epoch());
        append(queue, "acme", "1");
        append(queue, "beta", "2");
        Result.MoveStarted step = bucket.run(new MaintenanceCommand.StartMove(queue, "$bridge/out", 1, false));
        Command purge = new MaintenanceCommand.PurgeTenantLetters(queue, "acme", 2, false);
        assertThat(bucket.<Result>run(purge)).isEqualTo(EmptyResults.FENCED);

        bucket.run(new MaintenanceCommand.FinishMove(
                Objects.requireNonNull(step.entry()).number(), false));

        assertThat(bucket.<Result>run(purge)).isEqualTo(new Result.TenantLettersPurged(1, 1, 0));
    }
}
