package io.covey.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.management.cluster.Drain;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class LastDrainTest {
    /** What becomes of one drain after the other; the last goes on for good. */
    private static final class Played implements Drain {
        final Deque<Progress> ends = new ArrayDeque<>();
        final List<Integer> begun = new ArrayList<>();
        private boolean asked;

        @Override
        public Progress drain(int deadlineSeconds) {
            begun.add(deadlineSeconds);
            asked = false;
            return progress("draining", 0);
        }

        @Override
        public Progress drainProgress() {
            if (!asked) {
                asked = true;
                return progress("draining", 0);
            }
            return ends.isEmpty() ? progress("draining", 0) : ends.remove();
        }
    }

    private static Drain.Progress progress(String state, int missing) {
        return new Drain.Progress(state, "", 0, 0, 0, missing);
    }

    private final Played node = new Played();

    @Test
    void aNodeServesOnWhileOthersAreDown() throws InterruptedException {
        node.ends.addAll(List.of(progress("failed", 1), progress("drained", 0)));

        new ShutdownDrain(node).run(60);

        assertThat(node.ends).isEmpty();
        assertThat(node.begun).hasSize(2).first().isEqualTo(60);
        assertThat(node.begun.get(1)).isBetween(50, 59);
    }

    /** When all nodes stop at once, the last ones have nobody to wait for. */
    @Test
    void aNodeThatCannotBeDrainedStopsAtOnce() throws InterruptedException {
        node.ends.add(progress("failed", 0));

        new ShutdownDrain(node).run(60);

        assertThat(node.begun).hasSize(1);
    }

    @Test
    void theTimeHasAnEnd() throws InterruptedException {
        long begun = System.nanoTime();

        new ShutdownDrain(node).run(5);

        assertThat(node.begun).hasSize(1);
        assertThat(System.nanoTime() - begun).isBetween(4_900_000_000L, 20_000_000_000L);
    }
}
