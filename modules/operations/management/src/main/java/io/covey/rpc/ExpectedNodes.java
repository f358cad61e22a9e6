package io.covey.rpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntSupplier;

/**
 * Names the nodes that belong to the cluster but are down. They are not members, so a broadcast neither reaches them
 * nor times out on them. Thread-safe.
 */
public final class ExpectedNodes {
    /** The placeholder for a node that no running node has seen and that {@code cluster.members} does not identify. */
    public static final String UNKNOWN = "(name unknown)";

    private final String address;
    private final List<String> configured;
    private final IntSupplier expected;

    private List<String> members = List.of();
    private List<String> known = List.of();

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

    /** Makes every response of this node carry its {@link #describe description}. */
    public void attach(ClusterRpc clusterRpc) {
        clusterRpc.describeAs(() -> describe(clusterRpc.nodeName()));
    }

    /** Records the names of the members after each membership change. */
    public synchronized void update(List<String> current) {
        Set<String> all = new TreeSet<>(peers());
        all.addAll(current);
        known = List.copyOf(all);
        members = List.copyOf(new TreeSet<>(current));
    }

    /** Returns the nodes that have been members since the cluster was last complete, which forgets drained nodes. */
    private synchronized List<String> peers() {
        return members.size() < expected.getAsInt() ? known : members;
    }

    /** Returns what {@link #down} needs from this node: the requesting one may have started after a peer went down. */
    public RpcResult.Sender describe(String nodeName) {
        return new RpcResult.Sender(nodeName, address, peers());
    }

    /** Returns the nodes that a broadcast has left out: by name, else by address, else as {@link #UNKNOWN}. */
    public List<String> down(RpcResult<?> answers) {
        int count = expected.getAsInt()
                - answers.responses().size()
                - answers.silent().size();
        if (count <= 0) {
            return List.of();
        }
        Set<String> names = new TreeSet<>(peers());
        List<String> addresses = new ArrayList<>(configured);
        for (RpcResult.Response<?> response : answers.responses()) {
            names.addAll(response.sender().peers());
            addresses.remove(response.sender().clusterAddress());
        }
        answers.responses().forEach(response -> names.remove(response.node()));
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
