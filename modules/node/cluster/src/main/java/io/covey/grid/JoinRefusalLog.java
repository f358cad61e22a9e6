package io.covey.grid;

import com.hazelcast.logging.ILogger;
import io.covey.protocol.pacing.LogThrottle;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs rejections of other members and of this one. Each distinct line is logged at most once a minute, because members
 * retry every second. Thread-safe.
 */
final class JoinRefusalLog {
    private static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int RECENT_LINES_MAX = 100;
    private static final int CLASS_NAME_CHARS_MAX = 200;

    private final ILogger log;
    private final RefusedMembers counts;
    private final Map<String, LogThrottle> reported = new LinkedHashMap<>();

    JoinRefusalLog(ILogger log, RefusedMembers counts) {
        this.log = log;
        this.counts = counts;
    }

    void count(RefusedMembers.Reason reason) {
        counts.count(reason);
    }

    void log(String address, String what) {
        warn("the node at " + address + " " + what);
    }

    /** Counts and logs a class that is not on the {@link ClassAllowList}. The name comes from the network. */
    void forbiddenClass(String name, boolean hasSecret) {
        count(RefusedMembers.Reason.FORBIDDEN_CLASS);
        String shown =
                name.substring(0, Math.min(name.length(), CLASS_NAME_CHARS_MAX)).replaceAll("[^\\w.$]", "?");
        warn("rejected data with a class outside the deserialization allow-list; class=" + shown
                + "; check who can reach cluster.port" + (hasSecret ? "" : ", and set cluster.secret"));
    }

    private void warn(String text) {
        if (isNew(text, System.nanoTime())) {
            log.warning(text);
        }
    }

    private synchronized boolean isNew(String text, long nowNanos) {
        reported.values().removeIf(throttle -> throttle.isIdle(nowNanos));
        return reported.size() < RECENT_LINES_MAX
                && reported.computeIfAbsent(text, first -> new LogThrottle(PAUSE_NANOS))
                        .tryAcquire(nowNanos);
    }
}
