package io.covey.management;

import io.covey.broker.ClientName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What clients will answer, or will be answered, by Packet Identifier alone. The oldest are forgotten beyond a bound. From any thread. */
final class PendingPacketIds {
    private static final int PART_MAX = 8_192;
    private static final int PARTS = 16;

    /** A packet of one client; sent by the broker or by the client. */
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

    /** Each client has its part, so that event loops hardly wait for each other. */
    private static <V> Bounded<V> part(List<Bounded<V>> all, ClientName client) {
        return all.get(Math.floorMod(client.clientId().hashCode(), PARTS));
    }

    private static Key key(ClientName client, int packetId) {
        return new Key(client.clientId(), client.remoteAddress(), packetId);
    }

    /** A PUBLISH goes to a client. */
    void sending(ClientName client, int packetId, TraceStep step) {
        Bounded<TraceStep> part = part(sent, client);
        synchronized (part) {
            part.put(key(client, packetId), step);
        }
    }

    /**
     * The PUBLISH that a client acknowledges, if it is known.
     *
     * @param last whether no further acknowledgement follows
     */
    @Nullable
    TraceStep sent(ClientName client, int packetId, boolean last) {
        Bounded<TraceStep> part = part(sent, client);
        synchronized (part) {
            return last ? part.remove(key(client, packetId)) : part.get(key(client, packetId));
        }
    }

    /** A client sends SUBSCRIBE or UNSUBSCRIBE. */
    void asked(ClientName client, int packetId, List<String> filters) {
        Bounded<List<String>> part = part(asked, client);
        synchronized (part) {
            part.put(key(client, packetId), filters);
        }
    }

    /** The filters that the broker answers, as far as they are known. */
    List<String> answered(ClientName client, int packetId) {
        Bounded<List<String>> part = part(asked, client);
        synchronized (part) {
            return Objects.requireNonNullElse(part.remove(key(client, packetId)), List.of());
        }
    }
}
