package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementTest {
    private final NodeState state = new NodeState(1, new MembershipView(1, List.of(1L, 2L), List.of()));
    private final Placement placement = new Placement(2);

    @Test
    void theFirstNodeTakesARunningWorkerOnlyWhenItHasCaughtUp() {
        state.setCatchingUp(true);
        assertThat(placement.shouldStart("worker", 0, false, state)).isFalse();

        state.setCatchingUp(false);
        assertThat(placement.shouldStart("worker", 0, false, state)).isTrue();
    }

    @Test
    void aNodeThatIsCatchingUpStartsAVacantWorkerInTheOrderOfItsRank() {
        state.setCatchingUp(true);

        assertThat(placement.shouldStart("first", 0, true, state)).isTrue();
        assertThat(placement.shouldStart("second", 1, true, state)).isFalse();
        assertThat(placement.shouldStart("second", 1, true, state)).isFalse();
        assertThat(placement.shouldStart("second", 1, true, state)).isTrue();
    }
}
