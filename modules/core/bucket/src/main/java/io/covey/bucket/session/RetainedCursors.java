package io.covey.bucket.session;

import io.covey.bucket.command.Result.RetainedCursor;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.bucket.model.Partitions;
import io.covey.bucket.queue.FragmentSection;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.routing.Subscription;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The subscriptions whose retained messages are not all queued yet, so that the session's next connection can continue
 * [MQTT-3.3.1-9]. They are stored beside the sessions, because most exist for milliseconds. Bounded by the subscriptions.
 */
@NullMarked
public final class RetainedCursors {
    /** By then, every node knows the routes of a subscription or has been removed. */
    private static final int ROUTES_MILLIS_MAX = 20_000;

    private final MemoryAccount memoryAccount;
    private final Map<String, Map<String, RetainedCursor>> byClient = new TreeMap<>();

    RetainedCursors(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    public boolean isEmpty() {
        return byClient.isEmpty();
    }

    List<RetainedCursor> of(String clientId) {
        return List.copyOf(byClient.getOrDefault(clientId, Map.of()).values());
    }

    /** Restarts a subscription's cursor, unless its Retain Handling skips the retained messages. */
    void subscribed(String clientId, Subscription subscription, boolean existed, long nowMillis) {
        if (RetainedCursor.isNeeded(subscription, existed)) {
            put(clientId, new RetainedCursor(subscription.filter(), nowMillis + ROUTES_MILLIS_MAX, List.of()));
        } else if (subscription.retainHandling() == 0) {
            remove(clientId, subscription.filter());
        }
    }

    /** Replaces a cursor that still exists. Without memory it stays behind, so that a resumed session gets duplicates. */
    public void advance(String clientId, RetainedCursor cursor) {
        RetainedCursor before = byClient.getOrDefault(clientId, Map.of()).get(cursor.filter());
        if (before != null) {
            long added = cursor.sizeBytes() - before.sizeBytes();
            if (added <= 0 || memoryAccount.checkSessionQuota(added) == null) {
                put(clientId, cursor);
            }
        }
    }

    private void put(String clientId, RetainedCursor cursor) {
        RetainedCursor before =
                byClient.computeIfAbsent(clientId, id -> new TreeMap<>()).put(cursor.filter(), cursor);
        memoryAccount.add(cursor.sizeBytes() - (before == null ? 0 : before.sizeBytes()));
    }

    void remove(String clientId, String filter) {
        byClient.computeIfPresent(clientId, (id, cursors) -> {
            RetainedCursor before = cursors.remove(filter);
            memoryAccount.add(before == null ? 0 : -before.sizeBytes());
            return cursors.isEmpty() ? null : cursors;
        });
    }

    void removeAll(String clientId) {
        of(clientId).forEach(cursor -> remove(clientId, cursor.filter()));
    }

    public void write(ByteWriter out) {
        out.varInt(byClient.size());
        byClient.keySet().forEach(clientId -> write(clientId, of(clientId), out));
    }

    private static void write(String clientId, List<RetainedCursor> cursors, ByteWriter out) {
        ListCodec.write(cursors, RetainedCursor::write, out.string(clientId));
    }

    /** Adds the cursors of a snapshot, or of a section from {@link #split}. */
    public void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            String clientId = in.string();
            ListCodec.read(in, RetainedCursor::read).forEach(cursor -> put(clientId, cursor));
        }
    }

    /** Groups the cursors by their partitions among {@code count}, and rewinds them, because the topics move too. */
    public FragmentSection<?> split(int count) {
        FragmentSection<String> section = new FragmentSection<>((clientId, to) -> write(
                clientId,
                of(clientId).stream()
                        .map(each -> new RetainedCursor(each.filter(), each.untilMillis(), List.of()))
                        .toList(),
                to.out()));
        byClient.keySet().forEach(clientId -> section.add(Partitions.ofClient(clientId, count), clientId));
        return section;
    }
}
