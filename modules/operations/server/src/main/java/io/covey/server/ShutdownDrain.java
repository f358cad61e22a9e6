package io.covey.server;

import io.covey.management.cluster.Drain;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains the node after a termination signal ({@code cluster.drain-on-stop}). If too few nodes would remain because
 * others are down, the node keeps serving until they return or the timeout expires. A rolling update therefore does not
 * lose quorum.
 */
final class ShutdownDrain {
    private static final long POLL_MILLIS = 100;
    private static final long AGAIN_MILLIS = 1_000;
    /** No drain is attempted with less time than this, because it could not complete. */
    private static final long SECONDS_MIN = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);

    private final Drain drain;

    ShutdownDrain(Drain drain) {
        this.drain = drain;
    }

    /** Returns when the drain has completed, is impossible, or has timed out. */
    void run(int seconds) throws InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long left = seconds;
        boolean waits = false;
        while (left >= SECONDS_MIN) {
            Drain.Progress progress = drain.drain((int) left);
            // A drain with many clients postpones its own deadline.
            while (progress.state().equals("draining")
                    && (System.nanoTime() - limit < 0 || progress.secondsLeft() > 0)) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                progress = drain.drainProgress();
            }
            if (progress.missing() == 0) {
                return;
            }
            if (!waits) {
                LOG.info(
                        "delaying the drain until other nodes return; missingNodes={} timeoutSeconds={}",
                        progress.missing(),
                        left);
                waits = true;
            }
            TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
            left = TimeUnit.NANOSECONDS.toSeconds(limit - System.nanoTime());
        }
    }
}
