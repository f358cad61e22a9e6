package io.covey.management.trace;

import io.covey.broker.spi.ClientName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Maps the Packet Identifiers of unacknowledged packets to their trace context, since acknowledgements carry only the
 * identifier. Bounded: the oldest entries are evicted. Thread-safe.
 */
final class PendingPacketIds {
    private static final int PART_MAX = 8_192;
    private static final int PARTS = 16;

    /** Identifies an unacknowledged packet on one client's connection. */
    private record Key(String clientId, String address, int packetId) {}

    private static final class Bounded<V> extends LinkedHashMap<Key, V> {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Key, V> eldest) {
            return size() > PART_MAX;
        }
    }

    private final List<Bounded<TraceStep>> sent = parts();
    private final List<Bounded<List<String>>> asked = parts();

    private static <V> List<Bounded<V>> parts() {
        return Stream.generate(() -> new Bounded<V>()).limit(PARTS).toList();
    }

    /** Returns the client's lock stripe. Striping reduces contention between event loops. */
    private static <V> Bounded<V> part(List<Bounded<V>> all, ClientName client) {
        return all.get(Math.floorMod(client.clientId().hashCode(), PARTS));
    }

    private static Key key(ClientName client, int packetId) {
        return new Key(client.clientId(), client.remoteAddress(), packetId);
    }

    /** Records a PUBLISH that is sent to a client. */
    void sending(ClientName client, int packetId, TraceStep step) {
        Bounded<TraceStep> part = part(sent, client);
        synchronized (part) {
            part.put(key(client, packetId), step);
        }
    }

    /**
     * Returns the trace step of the PUBLISH that a client acknowledges, or null if it is unknown.
     *
     * @param last whether this is the final acknowledgement, which removes the entry
     */
    @Nullable
    TraceStep sent(ClientName client, int packetId, boolean last) {
        Bounded<TraceStep> part = part(sent, client);
        synchronized (part) {
            return last ? part.remove(key(client, packetId)) : part.get(key(client, packetId));
        }
    }

    /** Records the Topic Filters of a client's SUBSCRIBE or UNSUBSCRIBE. */
    void asked(ClientName client, int packetId, List<String> filters) {
        Bounded<List<String>> part = part(asked, client);
        synchronized (part) {
            part.put(key(client, packetId), filters);
        }
    }

    /**
     * Removes and returns the Topic Filters that a SUBACK or UNSUBACK refers to, or an empty list if they are unknown.
     */
    List<String> answered(ClientName client, int packetId) {
        Bounded<List<String>> part = part(asked, client);
        synchronized (part) {
            return Objects.requireNonNullElse(part.remove(key(client, packetId)), List.of());
        }
    }
}
