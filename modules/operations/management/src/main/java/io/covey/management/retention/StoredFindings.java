package io.covey.management.retention;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AffectedClient;
import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a {@link RetentionCheck} has found. Thread-safe. */
public final class StoredFindings {
    private static final int DESCRIBED_MAX = 5;

    private final Map<String, StoredData> stored = new TreeMap<>();
    private final List<AffectedClient> longQueues = new ArrayList<>();
    private final Map<String, String> preserving = new TreeMap<>();
    private long excessMessages;
    private long queues;
    private boolean complete = true;

    synchronized void add(String subject, String kind, long count, String effect) {
        if (count > 0) {
            stored.merge(
                    subject + " " + kind,
                    new StoredData(subject, kind, count, effect),
                    (first, more) -> new StoredData(subject, kind, first.count() + more.count(), effect));
        }
    }

    /** Counts a session's queue that exceeds a lower limit by this many messages. */
    synchronized void addLongQueue(String clientId, long excess) {
        excessMessages += excess;
        if (queues++ < ConfigurationApi.PREVIEW_EXAMPLES_MAX) {
            longQueues.add(new AffectedClient(clientId, "limit", Long.toString(excess)));
        }
    }

    synchronized void preserveWith(String key, Object value) {
        preserving.put(key, value.toString());
    }

    synchronized void markIncomplete() {
        complete = false;
    }

    /** Returns everything but the queues above a lower limit. */
    public synchronized List<StoredData> stored() {
        return List.copyOf(stored.values());
    }

    /** Returns the first of the queues above a lower limit. */
    public synchronized List<AffectedClient> longQueues() {
        return List.copyOf(longQueues);
    }

    /** Returns the number of queues above a lower limit. */
    public synchronized long queues() {
        return queues;
    }

    /** Returns by how many messages those queues exceed the limit. */
    public synchronized long excessMessages() {
        return excessMessages;
    }

    /** Returns the settings of groups, sinks and bridges with which their messages stay where they are. */
    public synchronized Map<String, String> preserving() {
        return Map.copyOf(preserving);
    }

    /** Returns false if the time ran out, or a partition did not respond. */
    public synchronized boolean isComplete() {
        return complete;
    }

    /** Returns whether messages would be deleted, or go to a target for which they were not meant. */
    public synchronized boolean hasLosses() {
        return queues > 0 || stored.values().stream().anyMatch(StoredData::needsConfirmation);
    }

    /** Returns whether there are losses, or may be. */
    public boolean needsConfirmation() {
        return hasLosses() || !isComplete();
    }

    /** Describes why the change needs a confirmation. */
    public synchronized String describe() {
        List<String> parts = new ArrayList<>();
        if (queues > 0) {
            parts.add("up to " + Effect.describe(Effect.MESSAGES, excessMessages) + " of "
                    + Effect.describe(Effect.SESSIONS, queues) + " would be dropped");
        }
        stored.values().stream()
                .filter(StoredData::needsConfirmation)
                .limit(DESCRIBED_MAX)
                .forEach(each -> parts.add(each.describe()));
        if (!complete) {
            parts.add("not all stored messages could be examined");
        }
        return String.join("; ", parts);
    }
}
