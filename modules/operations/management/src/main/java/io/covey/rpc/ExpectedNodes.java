package io.covey.rpc;

import io.covey.rpc.ClusterRpc.RpcResult;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Names the nodes that belong to the cluster but are down. They are not members, so a broadcast neither reaches them
 * nor times out on them. Confined to the management event loop.
 */
public final class ExpectedNodes {
    /** The placeholder for a node that no running node has seen and that {@code cluster.members} does not identify. */
    public static final String UNKNOWN = "(name unknown)";

    private static final int POLL_MILLIS = 500;
    private static final String ADDRESS = "clusterAddress";
    private static final String PEERS = "peers";

    private final String address;
    private final List<String> configured;
    private final IntSupplier expected;

    /** The nodes that have been members since the cluster was last complete. */
    private final Set<String> peers = new TreeSet<>();

    /**
     * @param address host and port at which other nodes reach this one
     * @param configured the addresses in {@code cluster.members}
     * @param expected returns the agreed cluster size
     */
    public ExpectedNodes(String address, List<String> configured, IntSupplier expected) {
        this.address = address;
        this.configured = List.copyOf(configured);
        this.expected = expected;
    }

    /** Starts polling the names of the members. {@code members} returns their incarnations. */
    public void follow(Vertx vertx, ClusterRpc clusterRpc, Supplier<List<Long>> members) {
        vertx.setPeriodic(
                POLL_MILLIS,
                timer -> update(members.get().stream()
                        .filter(clusterRpc::hasResponded)
                        .map(clusterRpc::name)
                        .toList()));
    }

    /** Records the names of the current members. */
    public void update(List<String> members) {
        if (members.size() >= expected.getAsInt()) {
            peers.clear(); // forgets drained nodes
        }
        peers.addAll(members);
    }

    /** Adds to a reply what {@link #down} needs, since the requesting node may have started after a peer went down. */
    public JsonObject describe(JsonObject reply) {
        return reply.put(ADDRESS, address).put(PEERS, new JsonArray(List.copyOf(peers)));
    }

    /** Returns the nodes that a broadcast has left out: by name, else by address, else as {@link #UNKNOWN}. */
    public List<String> down(RpcResult answers) {
        int count =
                expected.getAsInt() - answers.all().size() - answers.silent().size();
        if (count <= 0) {
            return List.of();
        }
        Set<String> names = new TreeSet<>(peers);
        List<String> addresses = new ArrayList<>(configured);
        for (JsonObject reply : answers.all()) {
            reply.getJsonArray(PEERS, new JsonArray()).forEach(name -> names.add((String) name));
            addresses.remove(reply.getString(ADDRESS));
        }
        answers.all().forEach(reply -> names.remove(reply.getString("node")));
        answers.silent().forEach(names::remove);
        if (names.size() < count
                && addresses.size() == count
                && answers.silent().isEmpty()) {
            return addresses;
        }
        List<String> down = new ArrayList<>(names);
        while (down.size() < count) {
            down.add(UNKNOWN);
        }
        return down;
    }
}
