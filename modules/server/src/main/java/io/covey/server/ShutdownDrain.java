package io.covey.server;

import io.covey.management.Drain;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drains the node after a signal to stop ({@code cluster.drain-on-stop}). Where too few nodes would stay while others are down, the node serves on until these
 * are back or its time is over. So a rolling update does not take the majority away.
 */
final class ShutdownDrain {
    private static final long POLL_MILLIS = 100;
    private static final long AGAIN_MILLIS = 1_000;
    /** A drain that begins with less time would not end in time. */
    private static final long SECONDS_MIN = 5;

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDrain.class);

    private final Drain drain;

    ShutdownDrain(Drain drain) {
        this.drain = drain;
    }

    /** Returns when nothing depends on the node any more, when it cannot be drained, or when the time is over. */
    void run(int seconds) throws InterruptedException {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long left = seconds;
        boolean waits = false;
        while (left >= SECONDS_MIN) {
            Drain.Progress progress = drain.drain((int) left);
            while (progress.state().equals("draining") && System.nanoTime() - limit < 0) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
                progress = drain.drainProgress();
            }
            if (progress.missing() == 0) {
                return;
            }
            if (!waits) {
                LOG.info(
                        "the node serves on until others are back; missing={} secondsMax={}", progress.missing(), left);
                waits = true;
            }
            TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
            left = TimeUnit.NANOSECONDS.toSeconds(limit - System.nanoTime());
        }
    }
}
