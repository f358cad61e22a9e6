package io.covey.server.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.cluster.Drain;
import io.covey.server.kubernetes.PodShutdown.ClusterState;
import java.util.List;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class PodShutdownTest {
    private static final List<String> THREE = List.of("mq-0", "mq-1", "mq-2");
    private static final ClusterState HEALTHY = new ClusterState(true, THREE, "");
    private static final ClusterState DEGRADED = new ClusterState(true, THREE, "a node is down");
    private static final ClusterState ISOLATED = new ClusterState(false, THREE, "a node is down");
    private static final long HOUR = 3_600_000;

    private final FakeDrain drain = new FakeDrain();

    private static final class FakeDrain implements Drain {
        String state = "serving";
        int attempts;

        @Override
        public Progress drainProgress() {
            return new Progress(state, "", 0, 0, 0, 0);
        }

        @Override
        public Progress drain(int deadlineSeconds) {
            attempts++;
            state = "draining";
            return drainProgress();
        }
    }

    private PodShutdown shutdown(String node, IntSupplier count) {
        return new PodShutdown(new StatefulSet("mq"), node, count, drain, 90);
    }

    private PodShutdown shutdown(String node) {
        return shutdown(node, () -> 3);
    }

    @Test
    void aRestartingPodDoesNotDrain() throws InterruptedException {
        assertThat(shutdown("mq-2").run(() -> HEALTHY)).isTrue();
        assertThat(drain.attempts).isZero();
    }

    @Test
    void aRestartingPodWaitsForAnotherNodeUntilTheTimeout() {
        PodShutdown pod = shutdown("mq-2");

        assertThat(pod.mayStop(3, DEGRADED, 89_000)).isFalse();
        assertThat(pod.mayStop(3, DEGRADED, 90_000)).isTrue();
        assertThat(shutdown("mq-2").mayStop(3, ISOLATED, 0)).isTrue();
    }

    @Test
    void aRestartingPodWaitsForTheWholeScaleDown() {
        PodShutdown pod = shutdown("mq-1");

        assertThat(pod.mayStop(2, HEALTHY, HOUR)).isFalse();
        assertThat(pod.mayStop(2, new ClusterState(true, THREE.subList(0, 2), "migrating"), HOUR + 1_000))
                .isFalse();
        assertThat(pod.mayStop(2, new ClusterState(true, THREE.subList(0, 2), ""), HOUR + 2_000))
                .isTrue();
    }

    @Test
    void aPodThatIsScaledAwayRetriesUntilItIsDrained() {
        PodShutdown pod = shutdown("mq-2");

        assertThat(pod.mayStop(2, HEALTHY, 0)).isFalse();
        assertThat(pod.mayStop(2, HEALTHY, 1_000)).isFalse();
        drain.state = "failed";
        assertThat(pod.mayStop(2, HEALTHY, HOUR)).isFalse();
        assertThat(drain.attempts).isEqualTo(2);

        drain.state = "drained";
        assertThat(pod.mayStop(2, ISOLATED, HOUR)).isTrue();
    }

    @Test
    void aRevertedScaleDownReleasesAPodThatCannotDrain() {
        PodShutdown pod = shutdown("mq-2");
        assertThat(pod.mayStop(2, HEALTHY, 0)).isFalse();
        assertThat(pod.mayStop(3, HEALTHY, 500))
                .as("the running attempt finishes")
                .isFalse();

        drain.state = "failed";

        assertThat(pod.mayStop(3, HEALTHY, 1_000)).isTrue();
    }

    @Test
    void aPodThatIsScaledAwayWaitsOnlyForALeaseThatItHad() {
        assertThat(shutdown("mq-2").mayStop(2, ISOLATED, 0)).isTrue();

        PodShutdown pod = shutdown("mq-2");
        assertThat(pod.mayStop(2, HEALTHY, HOUR)).isFalse();
        drain.state = "failed";
        assertThat(pod.mayStop(2, ISOLATED, HOUR + 89_000)).isFalse();
        assertThat(pod.mayStop(2, ISOLATED, HOUR + 90_000)).isTrue();
    }

    @Test
    void nothingWaitsWhenAllPodsStop() {
        drain.state = "draining";

        assertThat(shutdown("mq-2").mayStop(0, DEGRADED, 0)).isTrue();
    }

    @Test
    void anUnknownCountLeavesTheDecisionToTheCaller() throws InterruptedException {
        assertThat(shutdown("mq-2", () -> ReplicaCount.UNKNOWN).run(() -> HEALTHY))
                .isFalse();
        assertThat(drain.attempts).isZero();
    }

    @Test
    void aRestartingPodNeverTakesTheQuorumWithIt() {
        PodShutdown pod = shutdown("mq-2");
        assertThat(pod.mayStop(3, new ClusterState(true, List.of("mq-0", "mq-2"), "a node is down"), HOUR))
                .isFalse();
        assertThat(pod.mayStop(3, new ClusterState(true, THREE, "migrating"), HOUR + 1_000))
                .isFalse();
        assertThat(pod.mayStop(3, HEALTHY, HOUR + 2_000)).isTrue();

        ClusterState fourOfFive = new ClusterState(true, List.of("mq-0", "mq-1", "mq-2", "mq-3"), "a node is down");
        assertThat(shutdown("mq-2").mayStop(5, fourOfFive, 90_000)).isTrue();
    }
}
