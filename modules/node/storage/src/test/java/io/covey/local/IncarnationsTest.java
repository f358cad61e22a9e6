package io.covey.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.MembershipView;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class IncarnationsTest {
    private final MembershipTracker incarnations = new MembershipTracker();

    /** The buckets would publish the wills of clients that it still serves. */
    @Test
    void whoLeftAndMayStillServeIsNamedAsDepartedAfterwards() {
        incarnations.update(List.of(1L, 2L, 3L));

        incarnations.mayServe(Set.of(1L, 2L, 3L));
        MembershipView without = incarnations.update(List.of(1L, 2L));
        assertThat(without.number()).as("one change since the first view").isEqualTo(2);
        assertThat(without.nodes()).containsExactly(1L, 2L);
        assertThat(without.departed()).isEmpty();
        assertThat(incarnations.hasDeparted(3)).isTrue();

        incarnations.mayServe(Set.of(1L, 2L));
        MembershipView after = incarnations.update(List.of(1L, 2L));
        assertThat(after.departed()).containsExactly(3L);
        assertThat(after.number()).isGreaterThan(without.number());
    }
}
