package io.covey.observability;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A cache of client entries, bounded in bytes. The oldest insertions are evicted first. */
final class RecentClients {
    private final Map<String, ClientHistoryEntry> clients = new LinkedHashMap<>();
    private final long bytesMax;
    private long bytes;

    RecentClients(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    @Nullable
    ClientHistoryEntry find(String key) {
        return clients.get(key);
    }

    @Nullable
    ClientHistoryEntry remove(String key) {
        ClientHistoryEntry removed = clients.remove(key);
        bytes -= removed == null ? 0 : removed.bytes(key);
        return removed;
    }

    /**
     * Adds an entry that is not in the cache. The entry must not change until it is removed, because its size is
     * accounted now.
     */
    void put(String key, ClientHistoryEntry client) {
        clients.put(key, client);
        bytes += client.bytes(key);
        Iterator<Map.Entry<String, ClientHistoryEntry>> oldest =
                clients.entrySet().iterator();
        while (bytes > bytesMax && oldest.hasNext()) {
            Map.Entry<String, ClientHistoryEntry> forgotten = oldest.next();
            bytes -= forgotten.getValue().bytes(forgotten.getKey());
            oldest.remove();
        }
    }

    void each(BiConsumer<String, ClientHistoryEntry> action) {
        clients.forEach(action);
    }
}
