package io.covey.exclusion;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ExclusionStatusTest {
    @Test
    void anExcludedNodeIsUnhealthyUntilItLeavesTheMemberList() {
        DegradedNode slow = new DegradedNode(new UUID(0, 1), "slow", Degradation.SLOW_RESPONSES, List.of());
        DegradedNode frozen = new DegradedNode(new UUID(0, 2), "frozen", Degradation.UNREACHABLE, List.of());
        Suspect suspect = new Suspect(slow, true, false, null);
        ExclusionStatus status = new ExclusionStatus(null, List.of(new Exclusion(frozen, 0)), List.of(suspect));

        assertThat(status.unhealthyMembers(id -> true)).containsExactly(slow, frozen);
        assertThat(status.unhealthyMembers(slow.id()::equals)).containsExactly(slow);
    }
}
