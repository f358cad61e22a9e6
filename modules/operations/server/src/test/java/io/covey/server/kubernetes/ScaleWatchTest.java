package io.covey.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.cluster.scaling.NodeRemoval.Roster;
import io.covey.config.ConfigurationLoader;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ScaleWatchTest {
    private static final StatefulSet SET = new StatefulSet("mq");

    private static List<String> pods(int... ordinals) {
        return Arrays.stream(ordinals).mapToObj(SET::podName).toList();
    }

    private static Optional<String> departed(int replicas, int size, List<String> running, List<String> known) {
        return ScaleWatch.departed(SET, replicas, new Roster(size, running, known));
    }

    @Test
    void onlyANodeThatIsDownAndScaledAwayIsRemoved() {
        assertThat(departed(3, 5, pods(0, 2, 3), pods(0, 1, 2, 3, 4))).contains("mq-4");
        assertThat(departed(3, 4, pods(0, 2, 3), pods(0, 1, 2, 3))).isEmpty();
        assertThat(departed(3, 4, pods(0, 1, 2), List.of("mq-0", "mq-1", "mq-2", "other-7")))
                .isEmpty();
    }

    @Test
    void nothingIsRemovedWhileTheCountIsZeroOrUnknown() {
        assertThat(departed(0, 3, pods(0, 1), pods(0, 1, 2))).isEmpty();
        assertThat(departed(ReplicaCount.UNKNOWN, 3, pods(0, 1), pods(0, 1, 2))).isEmpty();
    }

    @Test
    void afterAFullRestartTheSizeRevealsTheNode() {
        assertThat(departed(3, 4, pods(0, 1, 2), pods(0, 1, 2))).contains("mq-3");
        assertThat(departed(3, 3, pods(0, 1), pods(0, 1)))
                .as("mq-2 is expected")
                .isEmpty();
        assertThat(departed(3, 4, pods(0, 1, 2, 4), pods(0, 1, 2, 4)))
                .as("mq-3 was drained")
                .isEmpty();
    }

    @Test
    void theNodeMustBeNamedLikeAPod() {
        Map<String, String> keys = Map.of("cluster.enabled", "true", "cluster.stateful-set", "mq", "node.name", "mq-a");

        assertThatThrownBy(() -> StatefulSet.of(ConfigurationLoader.load(keys, "the test")))
                .hasMessageStartingWith(
                        "cluster.stateful-set: 'mq' (from the test) is not allowed with node.name 'mq-a'");
    }
}
