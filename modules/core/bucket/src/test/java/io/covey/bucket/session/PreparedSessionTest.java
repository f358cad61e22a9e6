package io.covey.bucket.session;

import static io.covey.bucket.command.Command.OpenSession.ANONYMOUS;
import static io.covey.bucket.command.Command.OpenSession.NO_TICKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.batch.MemoryPressure;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.BucketLimits;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.QoS;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class PreparedSessionTest {
    private static final Result CREATED = new Result.SessionPrepared(true, true);

    private TestBucket bucket = new TestBucket();

    private Result prepare(String clientId, String user, String filter) {
        return bucket.answer(new Command.PrepareSession(
                clientId, 60, user, List.of(TestBucket.subscription(filter, QoS.AT_LEAST_ONCE))));
    }

    private Result open(long ticket, String user) {
        return bucket.answer(new Command.OpenSession(
                "c", bucket.sender, false, 60, 10, null, ticket, QueueLimits.BUCKET_DEFAULTS, user));
    }

    @Test
    void theFirstConnectionResumesTheSessionAfterARestart() {
        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(CREATED);
        bucket.publish("t", "command");
        bucket.restart();
        assertThat(bucket.describe("c").prepared()).isTrue();

        Result.SessionOpened opened = bucket.open("c", false, 60);

        assertThat(opened.sessionPresent()).isTrue();
        assertThat(TestBucket.texts(opened.entries())).containsExactly("command");
        assertThat(bucket.describe("c").prepared()).isFalse();
    }

    @Test
    void anExistingSessionIsUnchanged() {
        bucket.subscribe("c", bucket.open("c", false, 5).epoch(), "t", QoS.EXACTLY_ONCE);
        bucket.open("transient", true, 0);
        Result.SessionDescription before = bucket.describe("c");

        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(new Result.SessionPrepared(false, true));
        assertThat(prepare("c", "bob", "t")).isEqualTo(new Result.SessionPrepared(false, false));
        assertThat(prepare("c", ANONYMOUS, "other")).isEqualTo(new Result.SessionPrepared(false, false));
        assertThat(prepare("transient", "bob", "t")).isEqualTo(new Result.SessionPrepared(false, false));
        assertThat(bucket.describe("c")).isEqualTo(before);
    }

    @Test
    void theExpiryCountsFromTheCreation() {
        prepare("c", ANONYMOUS, "t");
        bucket.publish("t", "stale");
        bucket.advanceSeconds(59);
        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(new Result.SessionPrepared(false, true));
        bucket.advanceSeconds(1);

        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(CREATED);
        assertThat(bucket.open("c", false, 60).entries()).isEmpty();
    }

    @Test
    void onlyItsUserOpensABoundSession() {
        prepare("c", "ann", "t");

        assertThat(open(NO_TICKET, "bob")).isEqualTo(new Result.BoundToOtherUser());
        assertThat(open(NO_TICKET, "ann")).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void aTakeoverInProgressIsNotFenced() {
        long epoch = bucket.open("c", true, 0).epoch();
        bucket.sender = TestBucket.SHARD_B;
        long ticket = ((Result.ConnectedElsewhere) open(NO_TICKET, ANONYMOUS)).ticket();
        bucket.close("c", epoch);
        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(CREATED);
        bucket.restart();

        assertThat(open(ticket, ANONYMOUS)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void quotasRejectItAndLeaveTheReserveToClients() {
        bucket = new TestBucket(BucketLimits.builder().sessionsMax(1).build());
        bucket.room = MemoryPressure.SESSIONS;
        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(new Result.QuotaExceeded(QuotaReason.NODE));
        bucket.room = MemoryPressure.ALL;
        assertThat(prepare("c", ANONYMOUS, "t")).isEqualTo(CREATED);
        assertThat(prepare("d", ANONYMOUS, "t")).isEqualTo(new Result.QuotaExceeded(QuotaReason.SESSIONS));

        bucket = new TestBucket(new BucketLimits(10, 1_000, 2_000, 1));
        assertThat(prepare("c", ANONYMOUS, "t".repeat(1_000))).isEqualTo(new Result.QuotaExceeded(QuotaReason.BUCKET));
    }
}
