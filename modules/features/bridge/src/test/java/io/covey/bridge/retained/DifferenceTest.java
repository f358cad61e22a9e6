package io.covey.bridge.retained;

import static io.covey.bridge.retained.RetainedDifference.Winner.LOCAL;
import static io.covey.bridge.retained.RetainedDifference.Winner.NEITHER;
import static io.covey.bridge.retained.RetainedDifference.Winner.REMOTE;
import static io.covey.bridge.settings.TopicRule.Direction.BOTH;
import static io.covey.bridge.settings.TopicRule.Direction.IN;
import static io.covey.bridge.settings.TopicRule.Direction.OUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bridge.runtime.Digests;
import org.junit.jupiter.api.Test;

class DifferenceTest {
    private static final long NONE = Digests.NONE;

    @Test
    void theSideThatHasChangedTheMessageWins() {
        assertThat(new RetainedDifference(BOTH, 2, 1, 1).winner(true)).isEqualTo(LOCAL);
        assertThat(new RetainedDifference(BOTH, 1, 2, 1).winner(false)).isEqualTo(REMOTE);
        assertThat(new RetainedDifference(BOTH, 1, NONE, 1).winner(false))
                .as("deleted there")
                .isEqualTo(REMOTE);
        assertThat(new RetainedDifference(BOTH, NONE, 1, 1).winner(true))
                .as("deleted here")
                .isEqualTo(LOCAL);
        assertThat(new RetainedDifference(BOTH, NONE, 1, NONE).winner(false))
                .as("new there")
                .isEqualTo(REMOTE);
        assertThat(new RetainedDifference(BOTH, 1, NONE, NONE).winner(true))
                .as("new here")
                .isEqualTo(LOCAL);
    }

    @Test
    void theOperatorDecidesWhereBothSidesHave() {
        assertThat(new RetainedDifference(BOTH, 2, 3, 1).winner(true)).isEqualTo(REMOTE);
        assertThat(new RetainedDifference(BOTH, 2, 3, 1).winner(false)).isEqualTo(LOCAL);
    }

    @Test
    void aSideFromWhichNothingIsCopiedKeepsItsChangesToItself() {
        assertThat(new RetainedDifference(OUT, 1, 2, 1).winner(true)).isEqualTo(NEITHER);
        assertThat(new RetainedDifference(OUT, 2, 3, 1).winner(true)).isEqualTo(LOCAL);
        assertThat(new RetainedDifference(IN, 2, 1, 1).winner(false)).isEqualTo(NEITHER);
        assertThat(new RetainedDifference(IN, 2, 3, 1).winner(false)).isEqualTo(REMOTE);
    }
}
