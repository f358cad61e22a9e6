package io.covey.bucket.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.Bucket;
import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.OutboxEntry;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.FormatVersion;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.TimeScale;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition resumes from an earlier state, while another keeps its deduplication records [exactly once]. */
@NullMarked
class LostBatchesTest {
    private static final String PUBLISHER = "publisher";

    private TestBucket target = new TestBucket();
    private TestBucket source = new TestBucket();
    private int lastPacketId;

    enum Loss {
        WILL_AFTER_EMPTY,
        WILL_AFTER_OLDER,
        QOS_2_AFTER_EMPTY,
        QOS_2_AFTER_OLDER
    }

    LostBatchesTest() {
        target.subscribe("subscriber", target.connect("subscriber").epoch(), "t", QoS.EXACTLY_ONCE);
    }

    @ParameterizedTest
    @EnumSource
    void newMessagesAreNoDuplicates(Loss loss) {
        for (int format : new int[] {FormatVersion.OLDEST, FormatVersion.NEWEST}) {
            source.format = format;
            resume(loseBatches(loss).copyAfterLoss(source.nowMillis));

            assertThat(publish(loss)).as("format %d", format).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRestartNeedsNoCopy(Loss loss) {
        resume(loseBatches(loss));

        assertThat(publish(loss)).isTrue();
    }

    @Test
    void aReplacedSessionPublishesAgainAndAdvancesItsWatermark() {
        source.connect(PUBLISHER);
        Bucket older = TestBucket.copy(source.owner, source.limits);
        DeduplicationId lost = receive(source.open(PUBLISHER, true, 600));
        assertThat(append(lost)).isTrue();
        source.advanceSeconds(1);
        resume(older);

        Result.SessionOpened opened = source.connect(PUBLISHER);
        DeduplicationId returned = receive(opened);

        assertThat(returned.incarnation()).isLessThan(lost.incarnation());
        assertThat(append(returned)).isTrue();
        assertThat(append(returned)).isFalse();
        Result.Qos2Released released = source.run(new Command.ReleaseQos2(PUBLISHER, opened.epoch(), 1));
        target.run(new Command.AdvanceWatermark(returned.source(), returned.incarnation(), released.floor()));
        target.nowMillis += DeduplicationTable.IDLE_MILLIS;
        target.tick();
        assertThat(append(returned)).as("the record has expired").isTrue();
    }

    @Test
    void aLatePublishOfAReplacedSessionStaysADuplicate() {
        DeduplicationId late = receive(source.connect(PUBLISHER));
        DeduplicationId current = receive(source.open(PUBLISHER, true, 600));

        assertThat(append(current)).isTrue();
        assertThat(append(late)).isFalse();
        assertThat(append(current)).isFalse();
    }

    @Test
    void onlyTheNumbersOfClientsAreOrderedAcrossSessions() {
        long timed = TimeScale.PUBLISH.numberAt(1);
        DeduplicationId client = DeduplicationId.ofClient(PUBLISHER, 1, timed, timed);

        assertThat(client.withNumber(timed >> 1).isOrderedAcrossSessions()).isFalse();
        assertThat(DeduplicationId.ofEvent(0, 1, timed).isOrderedAcrossSessions())
                .isFalse();
        for (Derivation deferral : Derivation.DEFERRALS) {
            String ofSink = Derivation.SINK.of(deferral.of(client.source()));
            assertThat(client.derive(deferral).isOrderedAcrossSessions()).isTrue();
            assertThat(new DeduplicationId(ofSink, 1, timed, timed).isOrderedAcrossSessions())
                    .isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void newMessagesArriveOnceAfterEachPartitionLosesARandomSuffix(int seed) {
        Random random = new Random(seed);
        for (int restart = 0; restart < 4; restart++) {
            List<Bucket> sources = new ArrayList<>(List.of(TestBucket.copy(source.owner, source.limits)));
            List<Bucket> targets = new ArrayList<>(List.of(TestBucket.copy(target.owner, target.limits)));
            for (int i = 0; i < 8; i++) {
                publishRandomly(random, () -> {
                    sources.add(TestBucket.copy(source.owner, source.limits));
                    targets.add(TestBucket.copy(target.owner, target.limits));
                });
            }
            source.nowMillis += 1 + random.nextInt(1_000);
            resume(sources.get(random.nextInt(sources.size())));
            target = restarted(target, targets.get(random.nextInt(targets.size())));
        }
    }

    /** A group ignores a join with a lower epoch than its member has. */
    @ParameterizedTest
    @MethodSource("seeds")
    void epochsGrowAcrossRestartsThatLoseARandomSuffix(int seed) {
        Random random = new Random(seed);
        long highest = source.connect(PUBLISHER).epoch();
        for (int restart = 0; restart < 4; restart++) {
            List<Bucket> states = new ArrayList<>(List.of(TestBucket.copy(source.owner, source.limits)));
            for (int i = 0; i < 8; i++) {
                long epoch = source.connect("c" + random.nextInt(3)).epoch();
                assertThat(epoch).isGreaterThan(highest);
                highest = epoch;
                states.add(TestBucket.copy(source.owner, source.limits));
                source.nowMillis += random.nextInt(3);
            }
            source.advanceSeconds(1);
            resume(states.get(random.nextInt(states.size())));
        }
    }

    @Test
    void aForcedRecoverySkipsEpochsThatAreAheadOfTheTime() {
        source.connect(PUBLISHER);
        Bucket older = source.owner.copyAfterLoss(31 * source.nowMillis);
        resume(TestBucket.copy(older, source.limits));
        long lost = source.connect(PUBLISHER).epoch();

        resume(older.copyAfterLoss(source.nowMillis));

        assertThat(source.connect(PUBLISHER).epoch()).isGreaterThan(lost);
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    /** Publishes and retries a will or a QoS 2 message, which may stay unfinished. */
    private void publishRandomly(Random random, Runnable afterBatch) {
        DeduplicationId origin;
        Command finish;
        if (random.nextInt(3) == 0) {
            origin = addWill();
            finish = new Command.FinishOutbox(new long[] {origin.number()});
        } else {
            Result.SessionOpened opened = source.open(PUBLISHER, random.nextInt(3) == 0, 600);
            afterBatch.run();
            origin = receive(opened, ++lastPacketId);
            assertThat(receive(opened, lastPacketId)).isEqualTo(origin);
            finish = new Command.ReleaseQos2(PUBLISHER, opened.epoch(), lastPacketId);
        }
        afterBatch.run();
        assertThat(append(origin)).as("%s", origin).isTrue();
        assertThat(append(origin)).as("retry of %s", origin).isFalse();
        afterBatch.run();
        if (random.nextInt(4) > 0) {
            source.run(finish);
            afterBatch.run();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unfinishedPublishesKeepTheirIds(boolean forced) {
        DeduplicationId will = addWill();
        DeduplicationId received = receive(source.connect(PUBLISHER));
        source.advanceSeconds(1);

        resume(forced ? source.owner.copyAfterLoss(source.nowMillis) : source.owner);

        assertThat(DeduplicationId.ofOutbox(0, source.tick().get(0))).isEqualTo(will);
        assertThat(receive(source.connect(PUBLISHER))).isEqualTo(received);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyAForcedRecoveryDoubtsTheQos2StateOfSessions(boolean forced) {
        Command.ReceiveQos2.Content first = new Command.ReceiveQos2.Content(7, false);
        source.run(new Command.ReceiveQos2(PUBLISHER, source.connect(PUBLISHER).epoch(), 1, false, false, first));

        resume(forced ? source.owner.copyAfterLoss(source.nowMillis) : source.owner);

        Result.SessionOpened opened = source.connect(PUBLISHER);
        Result.Qos2Received again =
                source.run(new Command.ReceiveQos2(PUBLISHER, opened.epoch(), 1, false, false, first));
        assertThat(opened.staleIdsFrom() > 0).isEqualTo(forced);
        assertThat(again.repeated()).isEqualTo(!forced);
    }

    @Test
    void theCopyHasTheVersionButNoLogContinuesIt() {
        source.close(PUBLISHER, source.connect(PUBLISHER).epoch());
        long digest = source.backup.digest();

        Bucket copy = source.backup.copyAfterLoss(source.nowMillis);

        assertThat(source.backup.digest()).isEqualTo(digest);
        assertThat(copy.version()).isEqualTo(source.backup.version());
        assertThat(copy.replicaVersion()).isNotEqualTo(source.backup.replicaVersion());
    }

    /** Publishes a few messages, and returns the state that is left of the source. */
    private Bucket loseBatches(Loss loss) {
        assertThat(publish(loss)).isTrue();
        Bucket older = TestBucket.copy(source.owner, source.limits);
        for (int i = 0; i < 3; i++) {
            assertThat(publish(loss)).isTrue();
        }
        source.advanceSeconds(1);
        return loss == Loss.WILL_AFTER_OLDER || loss == Loss.QOS_2_AFTER_OLDER
                ? older
                : new Bucket(BucketLimits.DEFAULT);
    }

    private void resume(Bucket state) {
        source = restarted(source, state);
    }

    private static TestBucket restarted(TestBucket before, Bucket state) {
        TestBucket resumed = new TestBucket();
        resumed.owner = state;
        resumed.backup = TestBucket.copy(state, resumed.limits);
        resumed.sender = new ShardAddress(before.sender.node() + 1, 0);
        resumed.self = before.self + 1;
        resumed.nowMillis = before.nowMillis;
        resumed.format = before.format;
        return resumed;
    }

    /** Completes a publish of the source, and returns whether the target has queued it. */
    private boolean publish(Loss loss) {
        DeduplicationId origin;
        if (loss == Loss.WILL_AFTER_EMPTY || loss == Loss.WILL_AFTER_OLDER) {
            origin = addWill();
            source.run(new Command.FinishOutbox(new long[] {origin.number()}));
        } else {
            Result.SessionOpened opened = source.connect(PUBLISHER);
            origin = receive(opened);
            source.run(new Command.ReleaseQos2(PUBLISHER, opened.epoch(), 1));
            source.close(PUBLISHER, opened.epoch());
        }
        return append(origin);
    }

    private boolean append(DeduplicationId origin) {
        Result.Appended appended =
                target.run(new Command.Append(target.message("t", "m", QoS.EXACTLY_ONCE), PUBLISHER, origin));
        return appended.matched() == 1;
    }

    private DeduplicationId addWill() {
        source.close(
                "device",
                source.open("device", true, 0, 10, source.will("t", 0)).epoch(),
                true,
                -1);
        OutboxEntry entry = source.outbox.get(source.outbox.size() - 1);
        return DeduplicationId.ofOutbox(0, entry);
    }

    private DeduplicationId receive(Result.SessionOpened opened) {
        return receive(opened, 1);
    }

    private DeduplicationId receive(Result.SessionOpened opened, int packetId) {
        Result.Qos2Received received = source.run(new Command.ReceiveQos2(PUBLISHER, opened.epoch(), packetId));
        return DeduplicationId.ofClient(PUBLISHER, opened.incarnation(), received.number(), received.floor());
    }
}
