package io.covey.local;

import io.covey.bucket.share.Shortage;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Passes this node's shortages to its current incarnation. Thread-safe. */
final class ShortageAnnouncer {
    private QueueSpill.@Nullable Submitter incarnation;
    private List<Shortage> shares = List.of();
    private volatile boolean paused;

    synchronized void attach(QueueSpill.Submitter current) {
        incarnation = current;
        announce();
    }

    synchronized void share(List<Shortage> now) {
        shares = now;
        announce();
    }

    /** Sets whether publishers must wait for an eviction, and returns whether that is a change. */
    boolean pausePublishers(boolean now) {
        if (paused == now) {
            return false;
        }
        synchronized (this) {
            paused = now;
            announce();
        }
        return true;
    }

    private void announce() {
        if (incarnation != null) {
            incarnation.announce(
                    paused
                            ? Stream.concat(shares.stream(), Stream.of(Shortage.EVICTING))
                                    .toList()
                            : shares);
        }
    }
}
