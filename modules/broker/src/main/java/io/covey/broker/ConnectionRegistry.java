package io.covey.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The connections of a shard by client id. Owned by the shard's loop; iteration is in the order of connecting. */
final class ConnectionRegistry {
    private final Lanes lanes;
    /** By partition: for each client id the one connection whose epoch is the newest known. */
    private final List<Map<String, ShardConnection>> current = new ArrayList<>();
    /** Connections whose session is not open yet, and ended ones that have something left to do. */
    private final Map<String, List<ShardConnection>> unsettled = new HashMap<>();

    private int ending;

    ConnectionRegistry(Lanes lanes) {
        this.lanes = lanes;
        for (int partition = 0; partition < lanes.count(); partition++) {
            current.add(new LinkedHashMap<>());
        }
    }

    /** The newest connection of a client id whose session is open, or null. */
    @Nullable
    ShardConnection current(String clientId) {
        return current.get(lanes.partitionOfClient(clientId)).get(clientId);
    }

    /** The connections of a partition's client ids. */
    Collection<ShardConnection> ofPartition(int partition) {
        return current.get(partition).values();
    }

    boolean isEmpty() {
        return current.stream().allMatch(Map::isEmpty);
    }

    /** Makes a connection the newest of its client id. */
    void register(ShardConnection connection) {
        current.get(connection.partition()).put(connection.clientId(), connection);
    }

    /** Removes a connection, unless a newer one of the client id has taken its place. */
    void unregister(ShardConnection connection) {
        current.get(connection.partition()).remove(connection.clientId(), connection);
    }

    /** Lists a connection that asks for its session, or has ended and has something left to do. */
    void unsettled(ShardConnection connection) {
        unsettled
                .computeIfAbsent(connection.clientId(), id -> new ArrayList<>(1))
                .add(connection);
        ending += connection.isEnding() ? 1 : 0;
    }

    /** Takes a connection off that list. */
    void settled(ShardConnection connection) {
        List<ShardConnection> ofClient = unsettled.get(connection.clientId());
        if (ofClient != null && ofClient.remove(connection)) {
            ending -= connection.isEnding() ? 1 : 0;
            if (ofClient.isEmpty()) {
                unsettled.remove(connection.clientId());
            }
        }
    }

    /** The connections of a client id that are opening or ending. */
    List<ShardConnection> unsettled(String clientId) {
        return unsettled.getOrDefault(clientId, List.of());
    }

    /** Whether an ended connection of this client id, of an epoch below this one, has publishes that are not complete. */
    boolean isDraining(String clientId, long belowEpoch) {
        for (ShardConnection connection : unsettled(clientId)) {
            if (connection.isDraining() && connection.epoch() < belowEpoch) {
                return true;
            }
        }
        return false;
    }

    /** How many connections have ended and have something left to do. */
    int ending() {
        return ending;
    }
}
