package io.covey.management;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Makes those wait who try one password after the other. After {@link #FREE} failures, each doubles the wait, from a second to a minute. Waits are kept by
 * address and user name, so that one program with a wrong password keeps nobody else out. Only the management loop uses this.
 */
final class LoginRateLimiter {
    static final int FREE = 5;

    private static final long WAIT_MILLIS_MIN = 1_000;
    private static final long WAIT_MILLIS_MAX = 60_000;
    private static final long FORGET_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final int KNOWN_MAX = 1_000;

    private record Failures(int count, long lastMillis) {
        long endMillis() {
            int doublings = Math.min(count - FREE, 10);
            return doublings < 0 ? 0 : lastMillis + Math.min(WAIT_MILLIS_MAX, WAIT_MILLIS_MIN << doublings);
        }
    }

    /** The one whose failure is longest ago comes first. */
    private final Map<String, Failures> known = new LinkedHashMap<>();

    /** How long this one must wait before it may try again. */
    long waitMillis(String who, long nowMillis) {
        Failures failures = known.get(who);
        return failures == null ? 0 : Math.max(0, failures.endMillis() - nowMillis);
    }

    void failed(String who, long nowMillis) {
        known.values().removeIf(failures -> nowMillis - failures.lastMillis > FORGET_MILLIS);
        Failures before = known.remove(who);
        if (known.size() >= KNOWN_MAX) {
            known.remove(known.keySet().iterator().next());
        }
        known.put(who, new Failures(before == null ? 1 : before.count + 1, nowMillis));
    }

    void succeeded(String who) {
        known.remove(who);
    }
}
