package io.covey.bucket;

import io.covey.routing.ShardAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers, for each client id, earlier connections that may still be open although a later one has the session. The shard with the newest connection
 * must close them all before it serves the client [one owner]. The bucket remembers them, because that shard's node may fail before it has done so.
 *
 * <p>The newest connection removes them with {@link Command.Settle} or when it ends. One entry per shard is enough, since the shard also closes what is
 * older there. So the number of shards bounds the entries of a client id.
 */
final class Predecessors {
    private static final int CLIENT_BYTES = 64;
    private static final int ENTRY_BYTES = 48;

    private final MemoryAccount memoryAccount;
    private final TreeMap<String, List<Result.Predecessor>> byClient = new TreeMap<>();

    Predecessors(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    /** The earlier connections of a client id, the earliest first. */
    List<Result.Predecessor> of(String clientId) {
        return byClient.getOrDefault(clientId, List.of());
    }

    /** Remembers a connection that has lost its session to a later one. */
    void add(String clientId, ShardAddress shard, long epoch) {
        List<Result.Predecessor> all = new ArrayList<>(of(clientId));
        all.removeIf(each -> each.shard().equals(shard));
        all.add(new Result.Predecessor(shard, epoch));
        put(clientId, all);
    }

    /** Forgets all earlier connections of a client id, because they are closed. */
    void forget(String clientId) {
        put(clientId, List.of());
    }

    /** Forgets the connections of a node that is gone. */
    void forgetNode(long node) {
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
    void put(String clientId, List<Result.Predecessor> all) {
        List<Result.Predecessor> before = byClient.remove(clientId);
        if (before != null) {
            memoryAccount.add(-bytes(clientId, before));
        }
        if (!all.isEmpty()) {
            byClient.put(clientId, List.copyOf(all));
            memoryAccount.add(bytes(clientId, all));
        }
    }

    /** All earlier connections, by client id. */
    Map<String, List<Result.Predecessor>> all() {
        return byClient;
    }

    private static long bytes(String clientId, List<Result.Predecessor> all) {
        return CLIENT_BYTES + 2L * clientId.length() + (long) ENTRY_BYTES * all.size();
    }
}
