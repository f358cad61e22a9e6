package io.covey.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class DenialBudgetTest {
    private static final long SPACE = 1L << 30;
    private static final long NO_QUOTA = Long.MAX_VALUE;

    private final List<Result.SinkQueueList.Queue> queues = new ArrayList<>();

    private DenialBudget budget() {
        return DenialBudget.of(queues.stream().map(List::of).toList(), SPACE);
    }

    private void store(String tenant, long bytes) {
        String id = DeniedQueue.of(Namespace.of(tenant).id("client"), "user-" + queues.size());
        queues.add(new Result.SinkQueueList.Queue(id, "", 1, false, 1, 1, bytes, 0));
    }

    /** Lets users fill their shares one after the other, and returns their total. */
    private long flood(String tenant, long quota, int users) {
        long total = 0;
        for (int i = 0; i < users; i++) {
            long share = budget().share(tenant, quota, SPACE);
            store(tenant, share);
            total += share;
        }
        return total;
    }

    @Test
    void allUsersTogetherStayWithinTheSpace() {
        assertThat(flood("", NO_QUOTA, 300)).isLessThan(SPACE);
        assertThat(budget().share("", NO_QUOTA, SPACE)).isPositive();
        assertThat(budget().isFull(Map.of(), SPACE)).isTrue();
    }

    @Test // [tenant isolation]
    void aTenantLeavesMostOfTheSpaceToTheOthers() {
        flood("acme", NO_QUOTA, 300);
        assertThat(budget().share("other", NO_QUOTA, SPACE)).isGreaterThanOrEqualTo(SPACE / 64 * 3 / 4);
    }

    @Test
    void aTenantsLettersLeaveMostOfItsQuota() {
        assertThat(flood("acme", 1 << 20, 300)).isBetween(1L, 1L << 18);
    }

    @Test
    void dueMessagesBeyondAShareDoNotTakeThoseOfOthers() {
        store("", 2 * SPACE);
        assertThat(budget().share("", NO_QUOTA, SPACE)).isGreaterThan(SPACE / 66);
    }

    @Test
    void aFewLettersAreNoShortage() {
        store("", 1_000);
        assertThat(budget().isFull(Map.of(), SPACE)).isFalse();
    }
}
