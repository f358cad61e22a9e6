package io.covey.broker.subscribe;

import io.covey.broker.lane.Lanes;
import io.covey.broker.subscribe.RetainedSearch.FoundMessage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result.RetainedCursor;
import io.covey.protocol.QoS;
import io.covey.routing.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The {@link RetainedCursor}s of one search, with which a persistent session gets the rest of its retained messages after
 * a disconnect. QoS 0 messages bypass the queue, so nothing records them, and they are not continued. Confined to the
 * shard's event loop.
 */
@NullMarked
final class RetainedProgress {
    private final Lanes lanes;
    private final SubscribingClient connection;
    private final Map<String, Cursor> byFilter = new LinkedHashMap<>();
    private boolean resumed;

    private static final class Cursor {
        private final Map<Integer, String> lastTopics = new TreeMap<>();
        /** The value of {@link #lastTopics} before the latest chunk. */
        private Map<Integer, String> before = Map.of();

        private long untilMillis;
        private boolean advanced;
    }

    RetainedProgress(Lanes lanes, SubscribingClient connection) {
        this.lanes = lanes;
        this.connection = connection;
    }

    /** Follows the cursors that the session's bucket has started for a SUBSCRIBE. */
    void begin(List<Subscription> subscriptions, List<Boolean> existed) {
        for (int i = 0; i < subscriptions.size(); i++) {
            if (RetainedCursor.isNeeded(subscriptions.get(i), existed.get(i))) {
                byFilter.put(subscriptions.get(i).filter(), new Cursor());
            }
        }
    }

    /** Records from when on every node queues the live messages of the subscriptions. */
    void routesLive(long nowMillis) {
        for (Cursor cursor : byFilter.values()) {
            cursor.untilMillis = nowMillis;
        }
    }

    /** Continues the cursors of an earlier connection. */
    void resume(List<RetainedCursor> stored) {
        resumed = true;
        for (RetainedCursor each : stored) {
            Cursor cursor = new Cursor();
            cursor.untilMillis = each.untilMillis();
            each.lastTopics().forEach(topic -> cursor.lastTopics.put(lanes.partitionOfTopic(topic), topic));
            byFilter.put(each.filter(), cursor);
        }
    }

    boolean isResumed() {
        return resumed;
    }

    /** Returns whether later requests have replaced or removed all subscriptions of a resumed search. */
    boolean isCancelled() {
        return resumed && byFilter.isEmpty();
    }

    /** Leaves a filter's cursor to a later request. */
    void forget(String filter) {
        byFilter.remove(filter);
    }

    /** Returns the topic after which a partition's search begins, or the empty string. */
    String after(String filter, int partition) {
        Cursor cursor = resumed ? byFilter.get(filter) : null;
        return cursor == null ? "" : cursor.lastTopics.getOrDefault(partition, "");
    }

    /** Returns false for a message that a resumed session may already have received. */
    boolean isOwed(FoundMessage found) {
        if (!resumed) {
            return true;
        }
        Cursor cursor = byFilter.get(found.subscription().filter());
        return cursor != null
                && found.qos() != QoS.AT_MOST_ONCE
                && found.message().publishedAtMillis() <= cursor.untilMillis;
    }

    /** Advances a cursor past a message. Those of one partition must pass in the order in which they were read. */
    void pass(FoundMessage found) {
        Cursor cursor = byFilter.get(found.subscription().filter());
        if (cursor != null) {
            String topic = found.message().topic();
            if (!cursor.advanced) {
                cursor.before = new TreeMap<>(cursor.lastTopics);
            }
            cursor.lastTopics.put(lanes.partitionOfTopic(topic), topic);
            cursor.advanced = true;
        }
    }

    /** Returns the cursors that have advanced since the last call. */
    List<RetainedCursor> takeAdvanced() {
        List<RetainedCursor> advanced = new ArrayList<>();
        byFilter.forEach((filter, cursor) -> {
            if (cursor.advanced) {
                cursor.advanced = false;
                advanced.add(new RetainedCursor(filter, cursor.untilMillis, List.copyOf(cursor.lastTopics.values())));
            }
        });
        return advanced;
    }

    /** Reverts the latest result of {@link #takeAdvanced}, because the bucket has rejected its chunk. */
    void revert(List<RetainedCursor> rejected) {
        for (RetainedCursor each : rejected) {
            Cursor cursor = byFilter.get(each.filter());
            if (cursor != null) {
                cursor.lastTopics.clear();
                cursor.lastTopics.putAll(cursor.before);
            }
        }
    }

    /** Removes the cursors from the session, because all messages are queued. Nothing waits for that. */
    void finish() {
        if (!byFilter.isEmpty()) {
            Command finish = new Command.FinishRetained(
                    connection.clientId(), connection.session().epoch(), List.copyOf(byFilter.keySet()));
            byFilter.clear();
            connection.session().lane().submit(finish, false, result -> {});
        }
    }
}
