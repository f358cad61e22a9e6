package io.covey.bucket.session;

import static io.covey.bucket.command.Command.OpenSession.ANONYMOUS;
import static io.covey.bucket.command.Command.OpenSession.NO_TICKET;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.TestBucket;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.replay.ReplayedFormat;
import io.covey.protocol.QoS;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SessionBindingTest {
    private static final Result DENIED = new Result.BoundToOtherUser();

    private final TestBucket bucket = new TestBucket();

    private Result open(String user, boolean cleanStart, long expirySeconds) {
        return bucket.answer(new Command.OpenSession(
                "c", bucket.sender, cleanStart, expirySeconds, 10, null, NO_TICKET, QueueLimits.BUCKET_DEFAULTS, user));
    }

    private void createOffline(String user) {
        long epoch = ((Result.SessionOpened) open(user, false, 60)).epoch();
        bucket.subscribe("c", epoch, "t", QoS.AT_LEAST_ONCE);
        bucket.close("c", epoch);
    }

    @ParameterizedTest
    @ValueSource(strings = {"bob", "Ann", ANONYMOUS})
    void anotherUserNeitherResumesNorDeletesTheSession(String other) {
        createOffline("ann");
        bucket.publish("t", "queued");
        bucket.restart();

        assertThat(open(other, false, 60)).isEqualTo(DENIED);
        assertThat(open(other, true, 0)).isEqualTo(DENIED);

        assertThat(((Result.SessionOpened) open("ann", false, 60)).entries()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 60})
    void anotherUserStartsNoTakeover(long expirySeconds) {
        open("ann", true, expirySeconds);
        bucket.sender = TestBucket.SHARD_B;

        assertThat(open("bob", true, 0)).isEqualTo(DENIED);
        assertThat(open("ann", true, 0)).isInstanceOf(Result.ConnectedElsewhere.class);
    }

    @Test
    void theBindingExpiresWithTheSession() {
        createOffline("ann");
        bucket.advanceSeconds(59);
        assertThat(open("bob", false, 60)).isEqualTo(DENIED);

        bucket.advanceSeconds(1);

        assertThat(((Result.SessionOpened) open("bob", false, 60)).sessionPresent())
                .isFalse();
    }

    @Test
    void theFirstUserAdoptsAnUnboundSession() {
        createOffline(ANONYMOUS);

        assertThat(((Result.SessionOpened) open("ann", false, 60)).sessionPresent())
                .isTrue();
        assertThat(open("bob", false, 60)).isEqualTo(DENIED);
    }

    @Test
    void withBindingOffAnyClientOpensTheSessionAndReleasesIt() {
        createOffline("ann");

        assertThat(((Result.SessionOpened) open(null, false, 60)).sessionPresent())
                .isTrue();
        assertThat(open("bob", false, 60)).isInstanceOf(Result.SessionOpened.class);
    }

    @Test
    void anotherUserReplacesAnOfflineSessionThatHoldsNothing() {
        bucket.close("c", ((Result.SessionOpened) open("ann", false, 60)).epoch());

        assertThat(((Result.SessionOpened) open("bob", false, 60)).sessionPresent())
                .isFalse();
        assertThat(open("ann", false, 60)).isEqualTo(DENIED);
    }

    @Test
    void aSubscriptionWithoutMessagesIsNotReplaced() {
        createOffline("ann");

        assertThat(open("bob", true, 60)).isEqualTo(DENIED);
    }

    @Test
    void thePreviousFormatReplacesNoSession() {
        bucket.format = ReplayedFormat.OWNERS - 1;
        bucket.close("c", ((Result.SessionOpened) open("ann", false, 60)).epoch());

        assertThat(open("bob", false, 60)).isEqualTo(DENIED);
    }

    @Test
    void aSessionPassesToTheStableNameOfItsOwner() {
        createOffline("ann");
        bucket.publish("t", "queued");

        assertThat(openAs("$attribute/8", "bob")).isEqualTo(DENIED);
        assertThat(((Result.SessionOpened) openAs("$attribute/7", "ann")).entries())
                .hasSize(1);
        assertThat(openAs("$attribute/8", "ann")).isEqualTo(DENIED);
        assertThat(openAs("$attribute/7", "rotated")).isInstanceOf(Result.SessionOpened.class);
    }

    private Result openAs(String owner, String alias) {
        return bucket.answer(new Command.OpenSession(
                "c",
                bucket.sender,
                false,
                60,
                10,
                null,
                NO_TICKET,
                QueueLimits.BUCKET_DEFAULTS,
                owner,
                null,
                List.of(alias)));
    }

    @Test
    void anOperatorGivesTheSessionAndItsQueueToAnotherUser() {
        createOffline("ann");
        bucket.publish("t", "queued");

        assertThat(bucket.<Result>answer(new Command.BindSession("c", "bob"))).isInstanceOf(Result.Done.class);
        assertThat(bucket.<Result>answer(new Command.BindSession("unknown", "bob")))
                .isInstanceOf(Result.Fenced.class);
        bucket.restart();

        assertThat(open("ann", false, 60)).isEqualTo(DENIED);
        assertThat(((Result.SessionOpened) open("bob", false, 60)).entries()).hasSize(1);
    }
}
