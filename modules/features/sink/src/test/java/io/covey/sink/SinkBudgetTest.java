package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SinkBudgetTest {
    @Test
    void aSinkWithoutALimitUsesWhatTheOthersLeaveButAtLeastItsShare() {
        assertThat(new SinkBudget(2, 100, 500, 1_000, 100).limit(0, 0)).isEqualTo(400);
        assertThat(new SinkBudget(2, 500, 500, 1_000, 100).limit(0, 0)).isEqualTo(250);
    }

    @Test
    void aConfiguredLimitIsCappedByTheDiskBudget() {
        SinkBudget budget = new SinkBudget(2, 100, 500, 1_000, 100);
        assertThat(budget.limit(600, 0)).isEqualTo(600);
        assertThat(budget.limit(10_000, 0)).isEqualTo(700);
    }

    @Test
    void deadLettersStopAtTheDiskBudgetUnlessThereAreFew() {
        assertThat(new SinkBudget(1, 800, 500, 1_000, 100).admitsDeadLetters(800))
                .isTrue();
        assertThat(new SinkBudget(1, 801, 500, 1_000, 100).admitsDeadLetters(101))
                .isFalse();
        assertThat(new SinkBudget(1, 801, 500, 1_000, 100).admitsDeadLetters(100))
                .isTrue();
    }

    @Test
    void deadLettersCountTowardsTheBacklogOnlyBeyondTheirReserve() {
        SinkBudget budget = new SinkBudget(2, 0, 1_600, 10_000, 200);
        assertThat(budget.reservedBytes(150)).isEqualTo(150);
        assertThat(budget.reservedBytes(600)).isEqualTo(200);
    }
}
