package io.covey.bucket.deduplication;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EmptyResults;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.EventCommand.LockResponses.Action;
import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.ByteReader;
import java.util.HexFormat;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** The limits and the snapshots of {@link MessageIds} and {@link ResponseLocks}. */
@NullMarked
class RestClaimsTest {
    private final TestBucket bucket = new TestBucket();

    private static Command claim(int key, boolean complete) {
        return new EventCommand.ClaimMessageId(new UUID(0, key), 1, complete);
    }

    private static Command lock(int key, long holder, long seconds) {
        return new EventCommand.LockResponses(
                new UUID(0, key), holder, seconds == 0 ? Action.END : Action.ACQUIRE, 1_000 * seconds);
    }

    private void fill(int count, IntFunction<Command> command) {
        bucket.batch(IntStream.range(0, count).mapToObj(command).toArray(Command[]::new));
    }

    private void checkAllExpire() {
        bucket.advanceSeconds(1_000);
        IntStream.range(0, 9).forEach(i -> bucket.tick());
        assertThat(bucket.owner.statistics().bytes()).isZero();
    }

    @Test
    void aFullTableRejectsNewIdsUntilOldOnesExpire() {
        bucket.active = BucketLimits.builder().bucketBytesMax(1 << 20).build();
        fill(400, key -> claim(key, false));
        fill(400, key -> claim(key, true));
        bucket.advanceSeconds(MessageIds.WINDOW_MILLIS / 1_000 - 1);

        assertThat(bucket.answer(claim(-1, false))).isInstanceOf(Result.QuotaExceeded.class);
        assertThat(bucket.answer(claim(0, false))).isEqualTo(EmptyResults.DONE);
        bucket.advanceSeconds(1);
        bucket.tick();
        assertThat(bucket.answer(claim(-1, false))).isInstanceOf(Result.MessageIdClaimed.class);
        checkAllExpire();
    }

    @Test
    void aLargeTableGrowsOnlyWhileTheNodeHasFreeMemory() {
        fill(MessageIds.IDS_MAX, key -> claim(key, false));
        assertThat(bucket.answer(claim(-1, false))).isInstanceOf(Result.MessageIdClaimed.class);
        bucket.room = MemoryPressure.SESSIONS;
        assertThat(bucket.answer(claim(-2, false))).isInstanceOf(Result.QuotaExceeded.class);
    }

    @Test
    void atFormat14AFullTableEvictsOnlyIdsWithoutAnAttemptInFlight() {
        bucket.format = ReplayedFormat.KEPT_IDS - 1;
        fill(MessageIds.IDS_MAX, key -> claim(key, false));
        assertThat(bucket.answer(claim(-1, false))).isInstanceOf(Result.QuotaExceeded.class);
        Result.MessageIdClaimed oldest = bucket.run(claim(0, false));
        assertThat(oldest.repeated()).isTrue();
        bucket.answer(claim(0, true));
        assertThat(bucket.answer(claim(0, false))).isEqualTo(EmptyResults.DONE);

        Result.MessageIdClaimed next = bucket.run(claim(-1, false));
        assertThat(next.floor()).isEqualTo(oldest.number() + 1);
        assertThat(bucket.owner.statistics().losses().forgottenOrigins()).isEqualTo(1);
        bucket.advanceSeconds(MessageIds.ATTEMPT_MILLIS_MAX / 1_000);
        assertThat(bucket.<Result.MessageIdClaimed>run(claim(-2, false)).floor())
                .isEqualTo(next.floor() + 1);
        bucket.restart();
        checkAllExpire();
    }

    @Test
    void aRetryKeepsThePublisherOfItsFirstAttempt() {
        Result.MessageIdClaimed first = bucket.run(new EventCommand.ClaimMessageId(new UUID(0, 0), 1, false, "first"));
        bucket.answer(claim(0, false));
        bucket.restart();

        Result.MessageIdClaimed retry = bucket.run(new EventCommand.ClaimMessageId(new UUID(0, 0), 1, false, "retry"));

        assertThat(retry.publisher()).isEqualTo("first");
        assertThat(retry.number()).isEqualTo(first.number());
        checkAllExpire();
    }

    /** No fixture has an unfinished claim, because the recorder waits for its responses. */
    @Test
    void readsTheUnfinishedClaimOfAFormat14Snapshot() {
        String key = "0000000000000000" + "0000000000000007";
        String numberWithFlag = "858080808080808040";
        String content = "0000000000000001";
        String snapshot = "05" + "01" + key + numberWithFlag + content + "09" + "0163" + "00";
        MemoryAccount account = new MemoryAccount(BucketLimits.DEFAULT);
        MessageIds ids = new MessageIds(account, new DeduplicationTable(account));

        ids.read(new ByteReader(HexFormat.of().parseHex(snapshot)));

        assertThat(ids.claim(new EventCommand.ClaimMessageId(new UUID(0, 7), 1, false, "retry"), 10))
                .isEqualTo(new Result.MessageIdClaimed(5, 5, true, "c"));
    }

    @Test
    void anIdThatNeverCompletesStopsHoldingTheFloor() {
        long first = bucket.<Result.MessageIdClaimed>run(claim(0, false)).number();
        for (long seconds = 60; seconds < MessageIds.UNFINISHED_MILLIS_MAX / 1_000; seconds += 60) {
            bucket.advanceSeconds(60);
            assertThat(bucket.<Result.MessageIdClaimed>run(claim(0, false)).number())
                    .isEqualTo(first);
        }
        bucket.advanceSeconds(60);
        assertThat(bucket.answer(claim(0, false))).isInstanceOf(Result.QuotaExceeded.class);
        bucket.advanceSeconds(60);
        assertThat(bucket.<Result.MessageIdClaimed>run(claim(0, false)).floor()).isGreaterThan(first);
    }

    @Test
    void aRetryNeitherShortensNorWithdrawsTheLockOfAnEarlierAttempt() {
        Command withdraw = new EventCommand.LockResponses(new UUID(0, 0), 1, Action.WITHDRAW, 0);
        bucket.answer(lock(0, 1, 60));
        bucket.answer(withdraw);
        assertThat(bucket.answer(lock(0, 2, 1))).isEqualTo(EmptyResults.DONE);
        bucket.advanceSeconds(1);

        bucket.answer(lock(0, 1, 60));
        bucket.answer(lock(0, 1, 1));
        bucket.restart();
        bucket.answer(withdraw);
        bucket.advanceSeconds(59);
        assertThat(bucket.answer(lock(0, 2, 1))).isEqualTo(EmptyResults.FENCED);
        bucket.answer(lock(0, 1, 0));
        assertThat(bucket.answer(lock(0, 2, 1))).isEqualTo(EmptyResults.DONE);
    }

    @Test
    void anEndedTurnBlocksEveryHolderForItsTime() {
        bucket.answer(lock(0, 1, 60));
        assertThat(bucket.answer(new EventCommand.LockResponses(new UUID(0, 0), 1, Action.END, 10_000)))
                .isEqualTo(EmptyResults.DONE);
        bucket.answer(lock(0, 1, 0));
        bucket.restart();
        bucket.advanceSeconds(9);
        assertThat(bucket.answer(lock(0, 1, 1))).isEqualTo(EmptyResults.FENCED);
        assertThat(bucket.answer(lock(0, 2, 1))).isEqualTo(EmptyResults.FENCED);
        bucket.advanceSeconds(1);
        assertThat(bucket.answer(lock(0, 2, 1))).isEqualTo(EmptyResults.DONE);
    }

    @Test
    void aLockHasOneHolderUntilItIsReleasedOrExpires() {
        assertThat(bucket.answer(lock(0, 1, 10))).isEqualTo(EmptyResults.DONE);
        bucket.restart();
        assertThat(bucket.answer(lock(0, 2, 10))).isEqualTo(EmptyResults.FENCED);
        assertThat(bucket.answer(lock(0, 1, 0))).isEqualTo(EmptyResults.DONE);
        assertThat(bucket.answer(lock(0, 2, 10))).isEqualTo(EmptyResults.DONE);
        bucket.advanceSeconds(10);
        assertThat(bucket.answer(lock(0, 3, 10))).isEqualTo(EmptyResults.DONE);
        bucket.answer(lock(0, 3, 0));
        assertThat(bucket.answer(lock(0, 2, 0)))
                .as("another holder has come and gone")
                .isEqualTo(EmptyResults.FENCED);

        fill(ResponseLocks.LOCKS_MAX, key -> lock(key, 1, 10));
        assertThat(bucket.answer(lock(-1, 1, 10))).isEqualTo(EmptyResults.FENCED);
        bucket.answer(lock(0, 1, 0));
        assertThat(bucket.answer(lock(-1, 1, 10))).isEqualTo(EmptyResults.DONE);
        checkAllExpire();
    }
}
