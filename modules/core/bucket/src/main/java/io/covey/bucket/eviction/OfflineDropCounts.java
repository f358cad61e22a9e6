package io.covey.bucket.eviction;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts the messages evicted from offline sessions, for logging. Not part of the replicated state. */
public final class OfflineDropCounts {
    /** The maximum number of filters with their own counter. Drops for other filters count only in the total. */
    private static final int FILTERS_MAX = 100;

    private final Map<String, Long> byFilter = new HashMap<>();
    private long messages;

    /** Creates empty counts. */
    public OfflineDropCounts() {}

    /** Counts messages evicted from a session or group that has the given filters. */
    public void count(List<String> filters, long count) {
        messages += count;
        for (String filter : filters) {
            count(filter, count);
        }
    }

    private void count(String filter, long lost) {
        if (byFilter.size() < FILTERS_MAX || byFilter.containsKey(filter)) {
            byFilter.merge(filter, lost, Long::sum);
        }
    }

    /** Adds the counts of another bucket. */
    public void add(OfflineDropCounts others) {
        messages += others.messages;
        others.byFilter.forEach(this::count);
    }

    /** Returns how many messages were dropped. */
    public long messages() {
        return messages;
    }

    /** Returns the filters with the most evicted messages, and their counts. */
    public List<Map.Entry<String, Long>> topFilters(int max) {
        return byFilter.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(max)
                .toList();
    }
}
