package io.covey.bridge.relay;

import io.covey.bridge.runtime.LinkSpeed;
import io.covey.bridge.runtime.RemoteLink;
import org.jspecify.annotations.Nullable;

/**
 * Detects a remote broker that responds to PINGREQ but does not acknowledge a packet. A slow link is not mistaken for
 * that: the timeout counts only once a PINGRESP has proved that the remote broker has read the packet.
 */
final class AckWatchdog {
    private final RemoteLink link;
    private final long timeoutMillis;
    private @Nullable Object awaited;
    private long sinceMillis;
    private long waits;
    private boolean pinged;
    private boolean responded;
    private long readMillis = Long.MAX_VALUE;

    AckWatchdog(RemoteLink link, long timeoutMillis) {
        this.link = link;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Checks the oldest outstanding acknowledgement; to be called regularly.
     *
     * @param outstanding identifies it, or null if there is none
     * @return whether it has timed out
     */
    boolean check(@Nullable Object outstanding, long nowMillis) {
        if (outstanding == null || !outstanding.equals(awaited)) {
            awaited = outstanding;
            sinceMillis = nowMillis;
            waits++;
            pinged = false;
            responded = false;
            readMillis = Long.MAX_VALUE;
        } else if (!pinged && nowMillis - sinceMillis >= timeoutMillis / 2) {
            pinged = true;
            long wait = waits;
            link.ping(() -> responded |= wait == waits);
        } else if (responded) {
            readMillis = Math.min(readMillis, nowMillis);
        }
        return responded && readMillis <= nowMillis - timeoutMillis / 2;
    }

    /** Returns whether the acknowledgement is overdue, whether or not the remote broker has read the packet. */
    boolean isOverdue(long nowMillis, LinkSpeed speed) {
        return awaited != null && nowMillis - sinceMillis >= timeoutMillis + link.transferMillis(speed);
    }
}
