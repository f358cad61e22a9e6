package io.covey.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RejoinRuleTest {
    private final RejoinRule fiveNodes = RejoinRule.of(5, 3, 1);

    @Test
    void appliesOnlyIfAQuorumCanLackAllReplicas() {
        assertThat(List.of(fiveNodes, RejoinRule.of(7, 4, 2))).allMatch(RejoinRule::applies);
        assertThat(List.of(
                        RejoinRule.of(3, 2, 1), RejoinRule.of(4, 3, 1), RejoinRule.of(5, 3, 2), RejoinRule.of(5, 3, 0)))
                .allMatch(rule -> rule.mayVote(List.of(), 1, List.of()));
    }

    @Test // [durable before ack]
    void aSideThatWasLeftBehindWaitsForAllButTheBackups() {
        assertThat(fiveNodes.mayVote(List.of("a", "b"), 3, List.of("c", "d", "e")))
                .isFalse();
        assertThat(fiveNodes.mayVote(List.of("a", "b"), 3, List.of("b", "c", "d", "e")))
                .isFalse();
        assertThat(fiveNodes.mayVote(List.of(), 3, List.of("c", "d", "e"))).isFalse();
        assertThat(fiveNodes.mayVote(List.of("a", "b"), 4, List.of("c", "d", "e")))
                .isTrue();
    }

    @Test
    void aNodeVotesInItsLastQuorumOrInARunningOne() {
        assertThat(fiveNodes.mayVote(List.of("a", "b"), 3, List.of("a", "b", "c")))
                .isTrue();
        assertThat(RejoinRule.of(7, 4, 1).mayVote(List.of("a", "b", "c", "d"), 5, List.of()))
                .isTrue();
    }
}
