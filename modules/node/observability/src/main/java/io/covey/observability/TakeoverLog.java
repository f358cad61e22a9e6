package io.covey.observability;

import io.covey.broker.operator.SessionCallback;
import io.covey.broker.operator.SessionReport;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Logs duplicate client ids: two devices that keep taking over each other's session. The log line has both addresses. A
 * device that reconnects before its old connection has timed out also causes a takeover, but is not logged.
 * Thread-safe.
 */
final class TakeoverLog {
    /**
     * This many takeovers in a period indicate a duplicate client id, even if both connections come from the same host.
     */
    static final int DUPLICATE_ID_TAKEOVERS = 4;

    static final String REASON =
            "duplicate client id: two clients keep taking over one session. If many ids are affected,"
                    + " check for a cloned fleet";

    private static final int CLIENTS_MAX = 10_000;

    private final RefusalLog log;
    private final Map<String, Integer> times = new HashMap<>();
    private long periodFromNanos;
    private volatile @Nullable Sessions sessions;

    TakeoverLog(RefusalLog log) {
        this.log = log;
    }

    /** Sets the session lookup that finds a client's current address. */
    void useSessions(Sessions lookup) {
        sessions = lookup;
    }

    /** Records that a connection was closed because a new connection took over its session. */
    void takenOver(String clientId, String formerAddress, long nowNanos) {
        String who = "two of " + clientId;
        int count = count(clientId, nowNanos);
        Sessions known = sessions;
        if (known == null || log.again(who, nowNanos) || count != 1 && count < DUPLICATE_ID_TAKEOVERS) {
            return;
        }
        if (!log.hasCapacity(REASON)) {
            // Skip the session lookup: if a whole fleet is duplicated, every CONNECT would cause one.
            if (count >= DUPLICATE_ID_TAKEOVERS) {
                log.count(REASON);
            }
            return;
        }
        known.describe(clientId, new SessionCallback() {
            @Override
            public void found(SessionReport report) {
                String address = report.live() == null ? "" : report.live().remoteAddress();
                if (address.isEmpty()) {
                    unknown();
                } else if (count >= DUPLICATE_ID_TAKEOVERS
                        || !ClientLog.host(address).equals(ClientLog.host(formerAddress))) {
                    log.log(who, REASON, text(clientId, formerAddress, address), nowNanos);
                }
            }

            @Override
            public void unknown() {
                // The new connection is gone too. Below the threshold, the takeover may be a single device that
                // reconnected.
                if (count >= DUPLICATE_ID_TAKEOVERS) {
                    log.log(who, REASON, text(clientId, formerAddress, "unknown"), nowNanos);
                }
            }

            @Override
            public void unavailable(String reason) {
                // If the takeovers continue, the next one retries the lookup.
            }
        });
    }

    /** Returns the number of takeovers of a client id in the current period. */
    synchronized int recentCount(String clientId, long nowNanos) {
        return nowNanos - periodFromNanos >= RefusalLog.PERIOD_NANOS ? 0 : times.getOrDefault(clientId, 0);
    }

    private synchronized int count(String clientId, long nowNanos) {
        if (times.isEmpty() || nowNanos - periodFromNanos >= RefusalLog.PERIOD_NANOS) {
            times.clear();
            periodFromNanos = nowNanos;
        }
        return times.size() < CLIENTS_MAX || times.containsKey(clientId) ? times.merge(clientId, 1, Integer::sum) : 0;
    }

    private static String text(String clientId, String former, String now) {
        return "duplicate client id: two clients take over one session; clientId=" + ClientLog.quoted(clientId)
                + " oldAddress=" + former + " newAddress=" + now + ". Give each device a unique client id";
    }
}
