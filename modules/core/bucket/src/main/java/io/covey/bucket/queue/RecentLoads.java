package io.covey.bucket.queue;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tracks the sessions to which loads from disk have dispatched messages, so that the owner reads no faster than they
 * consume. It is not replicated.
 */
public final class RecentLoads {
    /**
     * A session stops counting after this time, so that stalled consumers do not block the others. The node's memory
     * limit still counts what they hold.
     */
    public static final long STALLED_MILLIS = 4_000;

    /** A connection that has not fetched its messages after this time has missed the notification, or its node has failed. */
    private static final long FETCH_MILLIS_MAX = 1_000;

    /** The last load of each queue, oldest first. */
    private final Map<DeliveryQueue, Load> loads = new LinkedHashMap<>();

    /**
     * The loaded messages that are in flight.
     *
     * @param unfetchedBytes the part of them that has not reached the consumers' nodes
     */
    public record Pending(long bytes, long unfetchedBytes) {
        public static final Pending NONE = new Pending(0, 0);
    }

    private record Load(long atMillis, long unfetchedBytes) {}

    RecentLoads() {}

    public void dispatched(DeliveryQueue queue, long bytes, long nowMillis) {
        Load previous = loads.remove(queue);
        loads.put(queue, new Load(nowMillis, bytes + (previous == null ? 0 : previous.unfetchedBytes)));
        removeStalled(nowMillis); // a backup never calls pending()
    }

    public void fetched(DeliveryQueue queue) {
        loads.computeIfPresent(queue, (same, load) -> new Load(load.atMillis, 0));
    }

    public Pending pending(long nowMillis) {
        if (loads.isEmpty()) {
            return Pending.NONE;
        }
        removeStalled(nowMillis);
        loads.keySet().removeIf(queue -> queue.inFlight() == 0);
        long bytes = 0;
        long unfetched = 0;
        for (Map.Entry<DeliveryQueue, Load> each : loads.entrySet()) {
            Load load = each.getValue();
            bytes += each.getKey().inFlightBytes();
            unfetched += nowMillis - load.atMillis > FETCH_MILLIS_MAX ? 0 : load.unfetchedBytes;
        }
        return new Pending(bytes, unfetched);
    }

    private void removeStalled(long nowMillis) {
        Iterator<Load> oldest = loads.values().iterator();
        while (oldest.hasNext() && nowMillis - oldest.next().atMillis > STALLED_MILLIS) {
            oldest.remove();
        }
    }
}
