package io.covey.broker.registry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A shard's connections by client id, iterated in connection order. Confined to the shard's event loop. */
public final class ConnectionRegistry<C extends SessionHandle> {
    private final Set<C> sockets = new LinkedHashSet<>();
    /** The connection with the highest known epoch for each client id. */
    private final Map<String, C> current = new HashMap<>();

    /** The same connections by partition. Each hint looks up a client id, and computing its partition costs more. */
    private final List<Map<String, C>> byPartition = new ArrayList<>();
    /** Connections that are still opening, and closed ones whose teardown is not complete. */
    private final Map<String, List<C>> unsettled = new HashMap<>();

    private int ending;

    public ConnectionRegistry(int partitions) {
        for (int partition = 0; partition < partitions; partition++) {
            byPartition.add(new LinkedHashMap<>());
        }
    }

    /** Adds a connection whose socket has been accepted. */
    public void add(C connection) {
        sockets.add(connection);
    }

    /** Removes a connection whose socket has closed. Its teardown may continue. */
    public void forget(C connection) {
        sockets.remove(connection);
    }

    /** Returns a copy of the list of connections with an open socket, in any phase. */
    public List<C> all() {
        return List.copyOf(sockets);
    }

    /** Streams the connections with an open socket, oldest first, without copying them. None may close meanwhile. */
    public Stream<C> stream() {
        return sockets.stream();
    }

    /** Returns the number of partitions. */
    public int partitions() {
        return byPartition.size();
    }

    /** Returns the latest connection of a client id whose session is open, or null. */
    public @Nullable C current(String clientId) {
        return current.get(clientId);
    }

    /** Returns the connections whose client ids belong to a partition. */
    public Collection<C> ofPartition(int partition) {
        return byPartition.get(partition).values();
    }

    public boolean isEmpty() {
        return current.isEmpty();
    }

    /** Makes a connection the current one for its client id. */
    public void register(C connection) {
        current.put(connection.clientId(), connection);
        byPartition.get(connection.partition()).put(connection.clientId(), connection);
    }

    /** Removes a connection, unless a newer one has replaced it. */
    public void unregister(C connection) {
        current.remove(connection.clientId(), connection);
        byPartition.get(connection.partition()).remove(connection.clientId(), connection);
    }

    /** Adds a connection that is opening or being torn down. */
    public void unsettled(C connection) {
        unsettled
                .computeIfAbsent(connection.clientId(), id -> new ArrayList<>(1))
                .add(connection);
        ending += connection.isEnding() ? 1 : 0;
    }

    /** Reverts {@link #unsettled(SessionHandle)}. */
    public void settled(C connection) {
        List<C> ofClient = unsettled.get(connection.clientId());
        if (ofClient != null && ofClient.remove(connection)) {
            ending -= connection.isEnding() ? 1 : 0;
            if (ofClient.isEmpty()) {
                unsettled.remove(connection.clientId());
            }
        }
    }

    /** Returns the connections of a client id that are opening or being torn down. */
    public List<C> unsettled(String clientId) {
        return unsettled.getOrDefault(clientId, List.of());
    }

    /** Returns whether a closed connection of this client id, with a lower epoch, still has publishes in flight. */
    public boolean isDraining(String clientId, long belowEpoch) {
        for (C connection : unsettled(clientId)) {
            if (connection.isDraining() && connection.epoch() < belowEpoch) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of connections that are being torn down. */
    public int ending() {
        return ending;
    }
}
