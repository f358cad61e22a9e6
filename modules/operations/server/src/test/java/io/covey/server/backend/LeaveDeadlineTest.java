package io.covey.server.backend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The deadline of a stop or a drain, and the plan for the disconnects that follows from it. */
class LeaveDeadlineTest {
    private static final long HOUR = 3_600_000;
    private static final int RATE = 500;

    private long now = -5 * HOUR; // the origin of System.nanoTime is arbitrary
    private final LeaveDeadline deadline = new LeaveDeadline(() -> now);

    private void stop(long graceMillis) {
        deadline.signal(graceMillis);
        deadline.beginStop();
    }

    private DisconnectPlan plan(int clients) {
        return DisconnectPlan.of(clients, RATE, false, deadline);
    }

    @ParameterizedTest
    @CsvSource({
        "30, 128000, 5500",
        "45, 128000, 12250",
        "300, 10000, 20000",
        "300, 128000, 127000",
        "3600, 128000, 256000",
        "3600, 427000, 854000"
    })
    void theSpreadFollowsTheClientsAsFarAsTheGracePeriodAllows(int graceSeconds, int clients, int spreadMillis) {
        stop(graceSeconds * 1_000L);

        assertThat(plan(clients).spreadMillis()).isEqualTo(spreadMillis);
        assertThat(plan(clients).isEven()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60, 2_500})
    void aFewClientsAreNotDelayedByALongGracePeriod(int clients) {
        stop(HOUR);

        assertThat(plan(clients).isEven()).isFalse();
        assertThat(plan(clients).spreadMillis()).isEqualTo(5_000);
        assertThat(plan(clients).timeoutMillis()).isEqualTo(11_000);
    }

    @Test
    void clientsAreNotSpreadIfNoNodeRemainsForThem() {
        stop(HOUR);

        DisconnectPlan plan = DisconnectPlan.of(400_000, RATE, true, deadline);

        assertThat(plan.spreadMillis()).isEqualTo(2_000);
        assertThat(plan.timeoutMillis()).as("for recording them").isGreaterThan(HOUR / 2);
    }

    @ParameterizedTest
    @ValueSource(longs = {30_000, 45_000, 300_000, HOUR})
    void endlessProgressLeavesTimeForThePartitionsAndEndsWithinTheGracePeriod(long grace) {
        long signalled = now;
        stop(grace);
        DisconnectPlan plan = plan(5_000_000);

        now += plan.timeoutMillis();
        deadline.renew(plan.extraMillis());
        assertThat(deadline.millisLeft() + deadline.spareMillis()).isGreaterThanOrEqualTo(grace / 5);

        while (!deadline.isOverdue()) {
            now += 100;
            deadline.renew(plan.extraMillis());
        }
        assertThat(now - signalled).isBetween(grace * 8 / 10, grace - 4_000);
    }

    @Test
    void aStuckNodeDoesNotUseUpALongGracePeriod() {
        stop(HOUR);
        deadline.renew(plan(60).extraMillis());

        now += 25_999;
        deadline.beginStop();
        assertThat(deadline.isOverdue()).isFalse();
        now += 1;
        assertThat(deadline.isOverdue()).isTrue();
    }

    @Test
    void moreClientsMakeMoreTimeAfterEachProgress() {
        stop(HOUR);
        DisconnectPlan plan = plan(427_000);

        now += plan.spreadMillis();
        deadline.renew(plan.extraMillis());

        assertThat(deadline.millisLeft()).isEqualTo(16_500 + 42_700);
    }

    @Test
    void waitingForOtherPodsCountsAgainstTheGracePeriod() {
        deadline.signal(300_000);
        now += 280_000;
        deadline.beginStop();

        assertThat(deadline.spareMillis()).isZero();
        assertThat(deadline.millisLeft()).isEqualTo(22_000);
    }

    @Test
    void aSecondSignalEndsALongGracePeriod() {
        stop(HOUR);
        deadline.renew(60_000);

        deadline.signal(HOUR);
        deadline.renew(60_000);

        assertThat(deadline.millisLeft()).isEqualTo(22_000);
        assertThat(deadline.spareMillis()).isZero();
    }

    @Test
    void onlyADrainAfterASignalExceedsItsDeadline() {
        deadline.beginDrain(90_000);
        deadline.renew(HOUR);
        assertThat(deadline.millisLeft()).isEqualTo(90_000);
        assertThat(plan(128_000).spreadMillis()).isEqualTo(22_500);

        deadline.signal(HOUR);
        deadline.beginDrain(90_000);
        assertThat(plan(128_000).spreadMillis()).isEqualTo(256_000);
    }

    @Test
    void aStopDoesNotInheritTheRenewalsOfALongDrain() {
        deadline.beginDrain(24 * HOUR);
        stop(HOUR);

        deadline.renew(0);

        assertThat(deadline.millisLeft()).isEqualTo(22_000);
    }

    @Test
    void aStopHasItsFullTimeAfterADrainHasTimedOut() {
        deadline.beginDrain(60_000);
        now += HOUR;

        stop(30_000);

        assertThat(deadline.millisLeft()).isEqualTo(22_000);
    }
}
