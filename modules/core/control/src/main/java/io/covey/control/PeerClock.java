package io.covey.control;

import java.util.OptionalLong;

/** Estimates the cluster time of serving nodes from their lease grants [monotonic expiry]. */
final class PeerClock {
    private static final long UNKNOWN = Long.MIN_VALUE;

    /** Peer time minus the local monotonic time. Delay only lowers a sample, so the highest is the most accurate. */
    private long offsetMillis = UNKNOWN;

    void record(ControlMessage.LeaseGrant grant, long monotonicMillis) {
        if (grant.clusterMillis() != ControlMessage.LeaseGrant.NOT_SERVING) {
            offsetMillis = Math.max(offsetMillis, grant.clusterMillis() - monotonicMillis);
        }
    }

    /** Returns the peers' time at this monotonic time, or nothing if no serving node has sent a grant. */
    OptionalLong at(long monotonicMillis) {
        return offsetMillis == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(monotonicMillis + offsetMillis);
    }
}
