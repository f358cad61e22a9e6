package io.covey.bucket.memory;

import io.covey.bucket.model.DropReport;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the drops of the current and the previous minute on a backup, because the owner sums up repeated drops for a
 * minute before it logs them. Not part of the replicated state.
 */
final class RecentDrops {
    private static final long MINUTE_MILLIS = 60_000;

    private Map<DropReport.Cause, Long> current = new EnumMap<>(DropReport.Cause.class);
    private Map<DropReport.Cause, Long> previous = Map.of();
    private long minute;

    void add(DropReport drop, long nowMillis) {
        advance(nowMillis);
        current.merge(drop.cause(), drop.count(), Long::sum);
    }

    private void advance(long nowMillis) {
        long now = nowMillis / MINUTE_MILLIS;
        if (now != minute) {
            previous = now == minute + 1 ? current : Map.of();
            current = new EnumMap<>(DropReport.Cause.class);
            minute = now;
        }
    }

    /** Returns one report per cause, without a receiver, for the one to two minutes before this time. */
    List<DropReport> before(long nowMillis) {
        advance(nowMillis);
        Map<DropReport.Cause, Long> sums = new EnumMap<>(DropReport.Cause.class);
        sums.putAll(previous);
        current.forEach((cause, count) -> sums.merge(cause, count, Long::sum));
        List<DropReport> reports = new ArrayList<>();
        sums.forEach((cause, count) -> reports.add(new DropReport("", cause, 0, "", count)));
        return reports;
    }
}
