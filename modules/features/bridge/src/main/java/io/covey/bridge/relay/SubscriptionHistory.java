package io.covey.bridge.relay;

import io.covey.protocol.ReasonCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds a Topic Filter that makes the remote broker close the connection, as AWS IoT Core does if its policy denies the
 * subscription. Like {@link PoisonMessageDetector}, it isolates a suspect by sending it alone. Owned by the event loop.
 */
final class SubscriptionHistory {
    /** How long a failing filter is skipped. The first connection after that retries it. */
    private static final long SKIP_MILLIS = 600_000;

    private final Map<String, Integer> failures = new HashMap<>();
    private final Map<String, Long> skipUntilMillis = new HashMap<>();
    private boolean grantedQos2;

    /** Notes that the connection ended while a SUBSCRIBE with these filters was outstanding. */
    void failed(List<String> filters, long nowMillis) {
        for (String filter : filters) {
            // The first failure only makes a suspect: the connection was not known to work.
            if (failures.merge(filter, 1, Integer::sum) >= PoisonMessageDetector.FAILURES_MAX) {
                skipUntilMillis.put(filter, nowMillis + SKIP_MILLIS);
            }
        }
    }

    void responded(String filter, ReasonCode reason) {
        failures.remove(filter);
        skipUntilMillis.remove(filter);
        grantedQos2 |= reason == ReasonCode.GRANTED_QOS_2;
    }

    boolean isSuspect(String filter) {
        return failures.containsKey(filter);
    }

    boolean isSkipped(String filter, long nowMillis) {
        return nowMillis < skipUntilMillis.getOrDefault(filter, Long.MIN_VALUE);
    }

    boolean hasGrantedQos2() {
        return grantedQos2;
    }
}
