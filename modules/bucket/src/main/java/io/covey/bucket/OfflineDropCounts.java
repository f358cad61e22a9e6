package io.covey.bucket;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Counts dropped messages of clients without a connection, for the operator's log. Not part of the bucket's state. */
public final class OfflineDropCounts {
    /** How many filters are counted on their own; losses of further ones count only in the sum. */
    private static final int FILTERS_MAX = 100;

    private final Map<String, Long> byFilter = new HashMap<>();
    private long messages;

    /** Begins without losses. */
    public OfflineDropCounts() {}

    /** Counts messages that a session or group with these filters has lost. */
    public void count(List<String> filters, int count) {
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

    /** How many messages were dropped. */
    public long messages() {
        return messages;
    }

    /** The filters whose subscribers lost the most messages, with the number of these messages. */
    public List<Map.Entry<String, Long>> most(int max) {
        return byFilter.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder())
                        .thenComparing(Map.Entry.comparingByKey()))
                .limit(max)
                .toList();
    }
}
