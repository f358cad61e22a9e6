package io.covey.bucket.session;

import io.covey.bucket.command.Result;
import io.covey.bucket.memory.MemoryAccount;
import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks, per client id, the older connections that may still be open after a takeover. The shard with the newest
 * connection must close them before it serves the client [single session owner]. They are stored in the bucket because
 * that shard's node may fail before it has closed them.
 *
 * <p>The newest connection clears them with {@code Command.CompleteTakeover} or when it closes. One entry per shard is enough,
 * since a shard also closes its older connections, so the number of shards bounds the entries per client id.
 */
final class SupersededConnections {
    private static final int CLIENT_BYTES = 64;
    private static final int ENTRY_BYTES = 48;

    private final MemoryAccount memoryAccount;
    private final TreeMap<String, List<Result.SupersededConnection>> byClient = new TreeMap<>();

    SupersededConnections(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** Returns the earlier connections of a client id, the earliest first. */
    List<Result.SupersededConnection> of(String clientId) {
        return byClient.getOrDefault(clientId, List.of());
    }

    /** Records a connection whose session was taken over. */
    void add(String clientId, ShardAddress shard, long epoch) {
        List<Result.SupersededConnection> all = new ArrayList<>(of(clientId));
        all.removeIf(each -> each.shard().equals(shard));
        all.add(new Result.SupersededConnection(shard, epoch));
        put(clientId, all);
    }

    /** Removes all older connections of a client id once they are closed. */
    void forget(String clientId) {
        put(clientId, List.of());
    }

    /** Removes the connections of a node that has left the cluster. */
    void removeNode(long node) {
        List<String> concerned = new ArrayList<>();
        byClient.forEach((clientId, all) -> {
            if (all.stream().anyMatch(each -> each.shard().node() == node)) {
                concerned.add(clientId);
            }
        });
        for (String clientId : concerned) {
            put(
                    clientId,
                    of(clientId).stream()
                            .filter(each -> each.shard().node() != node)
                            .toList());
        }
    }

    /** Replaces the earlier connections of a client id. */
    void put(String clientId, List<Result.SupersededConnection> all) {
        List<Result.SupersededConnection> before = byClient.remove(clientId);
        if (before != null) {
            memoryAccount.add(-bytes(clientId, before));
        }
        if (!all.isEmpty()) {
            byClient.put(clientId, List.copyOf(all));
            memoryAccount.add(bytes(clientId, all));
        }
    }

    /** Returns all earlier connections, by client id. */
    Map<String, List<Result.SupersededConnection>> all() {
        return byClient;
    }

    private static long bytes(String clientId, List<Result.SupersededConnection> all) {
        return CLIENT_BYTES + 2L * clientId.length() + (long) ENTRY_BYTES * all.size();
    }
}
