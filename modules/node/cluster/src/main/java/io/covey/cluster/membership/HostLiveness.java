package io.covey.cluster.membership;

import io.covey.cluster.ClusterSettings;
import io.covey.grid.GridMember;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether another member's host is unreachable: it has been silent, and then fails a TCP probe. Only a host
 * that responded to an earlier probe can fail, because a firewall may drop probes.
 */
final class HostLiveness {
    /** The probe timeout. TCP retransmits a SYN after one second, so this tolerates one lost packet. */
    private static final int ANSWER_MILLIS = 1_500;

    /** The probe interval for a host that has never responded. */
    private static final int NEXT_QUESTION_MILLIS = 60_000;

    /** A longer gap between polls means that this process was paused, so silence during the gap proves nothing. */
    static final int PAUSE_MILLIS_MAX = 500;

    /** The action to take after a poll. */
    enum Action {
        NOTHING,
        /** Start a probe, and pass its result to later calls of {@link #poll}. */
        ASK,
        /** Cancel the probe. */
        FORGET,
        /** Expel the member. */
        GIVE_UP
    }

    /** A quorum expels an unreachable member this long before its lease expires. */
    private static final int BEFORE_LEASE_ENDS_MILLIS = 2_000;

    private final long silentNanosMin;
    private final long silentNanosMax;
    private final long leaseNanos;
    private long polledNanos;
    private long heardNanos;
    private long readMillis;

    private boolean asking;
    private long probedNanos;
    private long nextProbeNanos;
    private boolean hasResponded;

    /**
     * @param timing provides the heartbeat interval and lease duration. Leases are renewed over separate connections,
     *     so the last renewal may be up to one heartbeat later than the last bytes that Hazelcast read
     */
    HostLiveness(ClusterSettings.Timing timing, long nowNanos) {
        int heartbeatMillis = (int) TimeUnit.SECONDS.toMillis(timing.heartbeatIntervalSeconds());
        silentNanosMin = nanos(heartbeatMillis + heartbeatMillis / 2);
        silentNanosMax =
                Math.max(silentNanosMin, nanos(timing.leaseMillis() - BEFORE_LEASE_ENDS_MILLIS - ANSWER_MILLIS));
        leaseNanos = nanos(timing.leaseMillis() + heartbeatMillis);
        polledNanos = nowNanos;
        heardNanos = nowNanos;
        nextProbeNanos = nowNanos;
    }

    private static long nanos(int millis) {
        return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** Returns whether the member has been silent for long enough to probe its host. */
    boolean isSilent(long nowNanos) {
        return nowNanos - heardNanos > silentNanosMax;
    }

    /** Returns whether a probe is pending. */
    boolean isProbing() {
        return asking;
    }

    /**
     * Returns whether the departed member may still serve clients: it was silent before it left, so it may only be
     * isolated, and its lease has not expired.
     */
    boolean mayServe(long nowNanos) {
        return polledNanos - heardNanos >= silentNanosMin && nowNanos - heardNanos <= leaseNanos;
    }

    /**
     * Polls the member's state. Call several times a second.
     *
     * @param newReadMillis when Hazelcast last read from the member. Only changes matter, since wall clocks can jump
     * @param answer the result of the pending probe
     * @param inMajority whether this member hears from a majority, including itself. If not, it may be the isolated
     *     one, and waits until the other member's lease has expired, like its own
     */
    Action poll(long nowNanos, long newReadMillis, TcpProbe.ProbeResult answer, boolean inMajority) {
        boolean paused = nowNanos - polledNanos > nanos(PAUSE_MILLIS_MAX);
        polledNanos = nowNanos;
        if (paused || newReadMillis != readMillis || newReadMillis == GridMember.NOT_CONNECTED) {
            readMillis = newReadMillis;
            heardNanos = nowNanos;
            if (asking && (paused || hasResponded)) {
                return forget();
            }
        }
        return asking ? evaluate(nowNanos, answer, inMajority) : probeIfDue(nowNanos);
    }

    private Action evaluate(long nowNanos, TcpProbe.ProbeResult answer, boolean inMajority) {
        if (answer == TcpProbe.ProbeResult.THERE || answer == TcpProbe.ProbeResult.REFUSED) {
            hasResponded = true;
            heardNanos = nowNanos;
            return forget();
        }
        if (answer == TcpProbe.ProbeResult.NOT_ASKED) {
            heardNanos = nowNanos;
        } else if (nowNanos - probedNanos <= nanos(ANSWER_MILLIS)) {
            return Action.NOTHING;
        } else if (hasResponded && !inMajority && nowNanos - heardNanos <= leaseNanos) {
            return Action.NOTHING;
        } else if (hasResponded) {
            asking = false;
            return Action.GIVE_UP;
        }
        nextProbeNanos = nowNanos + nanos(NEXT_QUESTION_MILLIS);
        return forget();
    }

    private Action forget() {
        asking = false;
        return Action.FORGET;
    }

    private Action probeIfDue(long nowNanos) {
        boolean asks = hasResponded ? isSilent(nowNanos) : nowNanos - nextProbeNanos >= 0;
        if (!asks) {
            return Action.NOTHING;
        }
        asking = true;
        probedNanos = nowNanos;
        return Action.ASK;
    }
}
