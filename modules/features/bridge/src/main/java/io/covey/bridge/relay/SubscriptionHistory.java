package io.covey.bridge.relay;

import io.covey.protocol.ReasonCode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds a Topic Filter that makes the remote broker close the connection, as AWS IoT Core does if its policy denies the
 * subscription. Like {@link PoisonMessageDetector}, it isolates a suspect by sending it alone. Owned by the event loop.
 */
final class SubscriptionHistory {
    /** How long a failing filter is skipped. The first connection after that retries it. */
    private static final long SKIP_MILLIS = 600_000;

    private final Map<String, Suspect> suspects = new HashMap<>();
    private final Map<String, Long> skipUntilMillis = new HashMap<>();

    /** The filters that need QoS 2 and have been granted less. */
    private final Set<String> lowered = new HashSet<>();

    private boolean grantedQos2;

    /** Whether the remote broker has closed the connection for QoS 2 or ignored it, and has then granted QoS 1. */
    boolean lacksQos2;

    /** The filters of the remote session, if it has granted all of them; otherwise empty. */
    List<String> complete = List.of();

    /**
     * Notes that the connection ended while a SUBSCRIBE with this filter was outstanding.
     *
     * @param mayLower whether it has requested QoS 2 from a broker that cannot announce its maximum
     */
    void failed(String filter, boolean mayLower, long nowMillis) {
        Suspect suspect = suspects.computeIfAbsent(filter, first -> new Suspect());
        if (suspect.poison && mayLower && !grantedQos2) {
            suspect.lower();
        } else if (suspect.poison) {
            suspect.poison = false;
            suspect.lowered = false;
            skipUntilMillis.put(filter, nowMillis + SKIP_MILLIS);
            rejected();
        }
    }

    /** Notes that a filter is given up. The remote broker may have been reconfigured since it granted QoS 2. */
    void rejected() {
        grantedQos2 = false;
    }

    void granted(String filter, boolean isLowered) {
        if (isLowered) {
            lowered.add(filter);
        } else {
            lowered.remove(filter);
        }
    }

    boolean hasLoweredFilters() {
        return !lowered.isEmpty();
    }

    void responded(String filter, ReasonCode reason) {
        suspects.remove(filter);
        skipUntilMillis.remove(filter);
        grantedQos2 |= reason == ReasonCode.GRANTED_QOS_2;
    }

    /** Returns the evidence against the filter, or null if it is no suspect. */
    @Nullable
    Suspect find(String filter) {
        return suspects.get(filter);
    }

    boolean isSkipped(String filter, long nowMillis) {
        return nowMillis < skipUntilMillis.getOrDefault(filter, Long.MIN_VALUE);
    }

    boolean hasGrantedQos2() {
        return grantedQos2;
    }
}
