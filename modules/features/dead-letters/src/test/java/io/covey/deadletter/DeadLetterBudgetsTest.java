package io.covey.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupDeclaration;
import io.covey.deadletter.DeadLetterQueueId.Owner;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DeadLetterBudgetsTest {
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
    void aBacklogIsKeptUnlessTheOperatorDropsThem() {
        DeadLetterMonitor withoutSpace = new DeadLetterMonitor(() -> 0);

        assertThat(new ClientDeadLetters(withoutSpace, true).keepsBacklog("$share/g/t"))
                .isTrue();
        assertThat(new ClientDeadLetters(withoutSpace, false).keepsBacklog("$share/g/t"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {255, 256})
    void theLimitOfBacklogQueuesIsReported(int queues) {
        List<Result.SinkQueueList.Queue> listing = IntStream.range(0, queues)
                .mapToObj(i -> backlog("$share/g/" + i, 1))
                .toList();

        assertThat(ClientDeadLetters.isAtQueueLimit(listing, Owner.BACKLOGS)).isEqualTo(queues == 256);
    }
}
