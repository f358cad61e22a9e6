package io.covey.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.deadletter.BacklogBudget;
import io.covey.deadletter.ClientDeadLetters;
import io.covey.deadletter.DeadLetterMonitor;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import io.covey.protocol.topic.Namespace;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    private static Result.SinkQueueList.Queue backlog(String filter, long bytes) {
        return new Result.SinkQueueList.Queue(GroupDeclaration.backlogQueue(filter), "", 1, false, 2, 1, bytes, 0);
    }

    @Test
    void aFullTenantLosesOnlyItsLaterBacklogs() {
        String large = Namespace.of("acme").topic("$share/g/t");
        String small = Namespace.of("beta").topic("$share/g/t");
        List<List<Result.SinkQueueList.Queue>> listings = List.of(List.of(backlog(large, 900), backlog(small, 10)));

        BacklogBudget budget = BacklogBudget.EMPTY.after(listings, 100, 1_000).after(listings, 100, 3_000);

        assertThat(budget.keeps(large, 999)).isTrue();
        assertThat(budget.keeps(large, 1_001)).isFalse();
        assertThat(budget.keeps(small, 1_001)).isTrue();
        assertThat(budget.keeps("$share/g/t", 1_001)).isTrue();
        assertThat(budget.after(List.of(), 100, 5_000).keeps(large, 6_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {255, 256})
    void theLimitOfBacklogQueuesIsReported(int queues) {
        List<Result.SinkQueueList.Queue> listing = IntStream.range(0, queues)
                .mapToObj(i -> backlog("$share/g/" + i, 1))
                .toList();

        assertThat(BacklogBudget.EMPTY.after(List.of(listing), 1_000, 0).isAtQueueLimit())
                .isEqualTo(queues == 256);
    }
}
