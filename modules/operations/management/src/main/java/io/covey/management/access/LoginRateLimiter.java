package io.covey.management.access;

import io.covey.protocol.pacing.Backoff;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Slows down password guessing with exponential backoff. After {@link #FREE} failures, each failure doubles the delay,
 * from one second up to one minute. Failures are counted per address and user name, so one misconfigured client does
 * not lock out others. Confined to the management event loop.
 */
final class LoginRateLimiter {
    static final int FREE = 5;

    private static final Backoff WAIT_MILLIS = new Backoff(1_000, 60_000);
    private static final long FORGET_MILLIS = TimeUnit.MINUTES.toMillis(10);
    private static final int KNOWN_MAX = 1_000;

    private record Failures(int count, long lastMillis) {
        long endMillis() {
            return count < FREE ? 0 : lastMillis + WAIT_MILLIS.delay(count - FREE + 1);
        }
    }

    /** The failures per address and user name, ordered by the time of the last failure, oldest first. */
    private final Map<String, Failures> known = new LinkedHashMap<>();

    /** Returns how long the caller must wait before its next attempt, or 0. */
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
