package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.deadletter.ClientDeadLetters;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import java.util.List;
import java.util.Map;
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

    @Test
    void allDeadLettersWithoutALimitShareOneBudget() {
        DeadLetterMonitor monitor = new DeadLetterMonitor(() -> 2_400);
        monitor.configure(Owner.SINKS, Map.of("a", 0L));
        assertThat(monitor.measure(Owner.SINKS, "a", 299)).isFalse();
        monitor.configure(Owner.SOURCES, Map.of("a", 0L));
        monitor.configure(Owner.BRIDGES, Map.of("a", 0L));
        monitor.configure(Owner.GROUPS, Map.of("a", 100L));

        for (Owner owner : List.of(Owner.SINKS, Owner.SOURCES, Owner.BRIDGES, Owner.GROUPS)) {
            assertThat(monitor.measure(owner, "a", 99)).isFalse();
            assertThat(monitor.measure(owner, "a", 100)).isTrue();
        }
        assertThat(monitor.usage()).hasSize(4).startsWith(new DeadLetterMonitor.Usage("bridges.a", 100, 100));
    }

    @Test
    void aFloodOfInvalidMessagesLeavesHalfOfTheQueueToOthers() {
        ClientDeadLetters budget = new ClientDeadLetters(new DeadLetterMonitor(() -> 16 * 6_400), true);

        assertThat(budget.limitForInvalid("flood", 101)).isEqualTo(6_400);
        assertThat(budget.limitForInvalid("flood", 1)).isEqualTo(3_200);
        assertThat(budget.limitForInvalid("other", 1)).isEqualTo(6_400);
    }
}
