package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.TimeBounds;
import io.covey.testkit.Timed;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an operator does where nodes of two releases cannot work together (docs/guides/operate/upgrading.md): all nodes stop, and start again upon their disks. */
@Timeout(120)
@Timed
@Tag("faults")
@BesideOthers
class AllNodesStoppedTest {
    private static final int EACH = 200;

    /** Each node would have 22 s, and need them if it tried to hand its data to others that stop, too. */
    private static final Duration STOP_MAX = Duration.ofSeconds(15);

    @Test
    void nodesThatStopTogetherDoNotWaitForEachOther() throws Exception {
        try (ClusterProcesses cluster = ClusterProcesses.start(3);
                NumberedTraffic traffic = new NumberedTraffic()) {
            for (int i = 0; i < 2; i++) {
                traffic.subscribe("reader-" + i, cluster.portsFrom(i));
            }
            for (int i = 0; i < 2; i++) {
                traffic.publish("writer-" + i, 1 + i, cluster.portsFrom(i + 1));
            }
            traffic.awaitProgress(EACH);
            long begun = System.nanoTime();
            cluster.terminateAll();
            Duration stop = Duration.ofNanos(System.nanoTime() - begun);
            for (int node = 0; node < cluster.size(); node++) {
                assertThat(cluster.node(node).log()).doesNotContain("completely lost", "LOST", "\tat ", "    at ");
            }
            cluster.restartAll(new int[] {1, 2, 0}, 0);

            traffic.awaitProgress(EACH);
            traffic.finishAndVerify(2 * EACH);
            assertThat(traffic.subscribers())
                    .allSatisfy(
                            subscriber -> assertThat(subscriber.sessionsLost()).isZero());
            TimeBounds.check("stop of all nodes", stop.toMillis(), STOP_MAX.toMillis());
        }
    }
}
