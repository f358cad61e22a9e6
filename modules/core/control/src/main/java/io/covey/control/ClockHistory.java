package io.covey.control;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How far the system clock was ahead of the cluster time in a node's earlier runs. The cluster time may omit a downtime,
 * so the current offset would make everything before it look too recent.
 *
 * @param runs oldest first
 */
public record ClockHistory(List<Run> runs) {
    public static final ClockHistory EMPTY = new ClockHistory(List.of());

    /** Beyond this many offsets, the oldest events get the offset of a later run. */
    private static final int RUNS_MAX = 64;

    /** The offset that applies up to and including a cluster time. */
    public record Run(long untilMillis, long offsetMillis) {}

    /** Returns the history with a later run. */
    public ClockHistory with(long untilMillis, long offsetMillis) {
        List<Run> all = new ArrayList<>(runs);
        if (!all.isEmpty()) {
            Run last = all.get(all.size() - 1);
            if (last.untilMillis >= untilMillis) {
                return this;
            }
            if (last.offsetMillis == offsetMillis) {
                all.remove(all.size() - 1);
            }
        }
        all.add(new Run(untilMillis, offsetMillis));
        return new ClockHistory(List.copyOf(all.subList(Math.max(0, all.size() - RUNS_MAX), all.size())));
    }

    /** Returns the offset at a cluster time, or the current one if that time is after all earlier runs. */
    public long offsetAt(long clusterMillis, long currentOffsetMillis) {
        long offset = currentOffsetMillis;
        for (int i = runs.size() - 1; i >= 0 && clusterMillis <= runs.get(i).untilMillis; i--) {
            offset = runs.get(i).offsetMillis;
        }
        return offset;
    }

    /** Returns the runs as {@code UNTIL:OFFSET}, separated by commas. */
    public String encode() {
        return runs.stream()
                .map(run -> run.untilMillis + ":" + run.offsetMillis)
                .collect(Collectors.joining(","));
    }

    public static ClockHistory decode(String text) {
        ClockHistory history = EMPTY;
        for (String run : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            int colon = run.indexOf(':');
            history = history.with(Long.parseLong(run.substring(0, colon)), Long.parseLong(run.substring(colon + 1)));
        }
        return history;
    }
}
