package io.covey.observability;

import io.covey.broker.SessionCallback;
import io.covey.broker.SessionReport;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Warns of two devices that use the same client id, so that each CONNECT ends the other's connection. The log line has both addresses. A device that
 * reconnects before the broker has missed its old connection also takes over a session, but from itself, and is not logged. Any thread may use this.
 */
final class TakeoverLog {
    /** With so many takeovers of a client id in a period, two devices fight for it, even if both have the same address. */
    static final int FIGHT = 4;

    static final String REASON =
            "two clients use the same client id, and each CONNECT ends the other's connection; where this holds for"
                    + " many client ids, a copy of their devices runs somewhere";

    private static final int CLIENTS_MAX = 10_000;

    private final RefusalLog log;
    private final Map<String, Integer> times = new HashMap<>();
    private long periodFromNanos;
    private volatile @Nullable Sessions sessions;

    TakeoverLog(RefusalLog log) {
        this.log = log;
    }

    /** Lets the log ask which connection has a session. */
    void ask(Sessions whoKnows) {
        sessions = whoKnows;
    }

    /** Notes that a connection has ended because another one has opened its session. */
    void takenOver(String clientId, String formerAddress, long nowNanos) {
        String who = "two of " + clientId;
        int count = count(clientId, nowNanos);
        Sessions known = sessions;
        if (known == null || log.again(who, nowNanos) || count != 1 && count < FIGHT) {
            return;
        }
        if (!log.hasRoom(REASON)) {
            // Without the question: where a whole fleet runs twice, there would be one for each CONNECT.
            if (count >= FIGHT) {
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
                } else if (count >= FIGHT || !ClientLog.host(address).equals(ClientLog.host(formerAddress))) {
                    log.tell(who, REASON, text(clientId, formerAddress, address), nowNanos);
                }
            }

            @Override
            public void unknown() {
                // The other device has left too. Before the devices fight, a takeover may be one device's return.
                if (count >= FIGHT) {
                    log.tell(
                            who, REASON, text(clientId, formerAddress, "an address that the other has left"), nowNanos);
                }
            }

            @Override
            public void unavailable(String reason) {
                // If the fight goes on, the next takeover asks again.
            }
        });
    }

    /** How often a client id was taken over in the present period. */
    synchronized int lately(String clientId, long nowNanos) {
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
        return "client id " + ClientLog.shown(clientId) + " is used by two clients, at " + former + " and " + now
                + ": each CONNECT ends the other's connection; give each device a client id of its own";
    }
}
