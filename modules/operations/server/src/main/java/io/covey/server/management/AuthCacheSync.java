package io.covey.server.management;

import io.covey.auth.provider.VerifiedPasswordCache;
import io.covey.cluster.ClusterSettings;
import io.covey.cluster.link.TransportSecurity;
import io.covey.rpc.ClusterRpc;
import io.covey.rpc.RpcMethod;
import io.covey.rpc.RpcMethod.Empty;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the cache of verified passwords: broadcasts new entries, and sends the whole cache to each joining node.
 * Clients that fail over from a dead node can then authenticate without another expensive hash comparison. Delivery is
 * best effort; a lost entry only costs one comparison. Confined to the management event loop.
 */
public final class AuthCacheSync {
    private static final int INTERVAL_MILLIS = 1_000;
    private static final RpcMethod<Entries, Empty> LEARN = new RpcMethod<>("passwords", Entries.class, Empty.class);

    /** Separates the derived cache key from the MACs with which nodes prove that they know the cluster secret. */
    private static final byte PURPOSE = 4;

    private final VerifiedPasswordCache passwords;
    private final ClusterRpc rpc;
    private final Supplier<List<Long>> nodes;
    private final Set<Long> syncedNodes = new HashSet<>();

    private record Entries(byte[] macs) {}

    /** @param nodes supplies the incarnations of all cluster nodes; empty while this node is not serving */
    AuthCacheSync(VerifiedPasswordCache passwords, ClusterRpc rpc, Supplier<List<Long>> nodes) {
        this.passwords = passwords;
        this.rpc = rpc;
        this.nodes = nodes;
    }

    /**
     * Creates the node's password cache. Its keys are derived from {@code cluster.secret}, so only cluster nodes can
     * share entries.
     */
    public static VerifiedPasswordCache passwords(@Nullable ClusterSettings cluster) {
        return VerifiedPasswordCache.of(keysOf(cluster));
    }

    /** Returns the keys of the password cache, which are none without a cluster secret. */
    public static List<byte[]> keysOf(@Nullable ClusterSettings cluster) {
        List<byte[]> keys = new ArrayList<>();
        if (cluster != null && cluster.secret() != null) {
            keys.add(key(cluster.secret().text(), cluster.clusterName()));
            String former = cluster.secret().former();
            if (former != null) {
                keys.add(key(former, cluster.clusterName()));
            }
        }
        return keys;
    }

    private static byte[] key(String secret, String clusterName) {
        return TransportSecurity.deriveSecret(secret, clusterName, true).mac(PURPOSE);
    }

    void start(Vertx vertx) {
        rpc.on(LEARN, (request, answer) -> {
            passwords.learn(request.macs());
            answer.accept(RpcMethod.EMPTY);
        });
        vertx.setPeriodic(INTERVAL_MILLIS, timer -> sendUpdates());
    }

    private void sendUpdates() {
        List<Long> liveNodes = nodes.get();
        if (liveNodes.isEmpty()) {
            return;
        }
        byte[] newEntries = passwords.takeNewEntries();
        if (newEntries.length > 0) {
            rpc.ask(LEARN, new Entries(newEntries), responses -> {});
        }
        syncedNodes.retainAll(liveNodes);
        for (long node : liveNodes) {
            if (rpc.hasResponded(node)
                    && syncedNodes.add(node)) { // a node that has not responded yet would miss the transfer
                sendUpdates(node, passwords.all().iterator());
            }
        }
    }

    /** Sends the chunks to a node one at a time, and stops at the first chunk that it does not acknowledge. */
    private void sendUpdates(long node, Iterator<byte[]> parts) {
        if (parts.hasNext()) {
            rpc.ask(node, LEARN, new Entries(parts.next()), responses -> {
                if (!responses.all().isEmpty()) {
                    sendUpdates(node, parts);
                }
            });
        }
    }
}
