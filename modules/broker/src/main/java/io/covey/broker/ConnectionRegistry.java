package io.covey.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A shard's connections by client id, iterated in connection order. Confined to the shard's event loop. */
final class ConnectionRegistry {
    private final Lanes lanes;
    /** Per partition: the connection with the highest known epoch for each client id. */
    private final List<Map<String, ShardConnection>> current = new ArrayList<>();
    /** Connections that are still opening, and closed ones whose teardown is not complete. */
    private final Map<String, List<ShardConnection>> unsettled = new HashMap<>();

    private int ending;

    ConnectionRegistry(Lanes lanes) {
        this.lanes = lanes;
        for (int partition = 0; partition < lanes.count(); partition++) {
            current.add(new LinkedHashMap<>());
        }
    }

    /** Returns the latest connection of a client id whose session is open, or null. */
    @Nullable
    ShardConnection current(String clientId) {
        return current.get(lanes.partitionOfClient(clientId)).get(clientId);
    }

    /** Returns the connections whose client ids belong to a partition. */
    Collection<ShardConnection> ofPartition(int partition) {
        return current.get(partition).values();
    }

    boolean isEmpty() {
        return current.stream().allMatch(Map::isEmpty);
    }

    /** Makes a connection the current one for its client id. */
    void register(ShardConnection connection) {
        current.get(connection.partition()).put(connection.clientId(), connection);
    }

    /** Removes a connection, unless a newer one has replaced it. */
    void unregister(ShardConnection connection) {
        current.get(connection.partition()).remove(connection.clientId(), connection);
    }

    /** Adds a connection that is opening or being torn down. */
    void unsettled(ShardConnection connection) {
        unsettled
                .computeIfAbsent(connection.clientId(), id -> new ArrayList<>(1))
                .add(connection);
        ending += connection.isEnding() ? 1 : 0;
    }

    /** Reverts {@link #unsettled(ShardConnection)}. */
    void settled(ShardConnection connection) {
        List<ShardConnection> ofClient = unsettled.get(connection.clientId());
        if (ofClient != null && ofClient.remove(connection)) {
            ending -= connection.isEnding() ? 1 : 0;
            if (ofClient.isEmpty()) {
                unsettled.remove(connection.clientId());
            }
        }
    }

    /** Returns the connections of a client id that are opening or being torn down. */
    List<ShardConnection> unsettled(String clientId) {
        return unsettled.getOrDefault(clientId, List.of());
    }

    /** Returns whether a closed connection of this client id, with a lower epoch, still has publishes in flight. */
    boolean isDraining(String clientId, long belowEpoch) {
        for (ShardConnection connection : unsettled(clientId)) {
            if (connection.isDraining() && connection.epoch() < belowEpoch) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of connections that are being torn down. */
    int ending() {
        return ending;
    }
}
