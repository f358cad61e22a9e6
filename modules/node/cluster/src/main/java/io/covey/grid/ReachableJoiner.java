package io.covey.grid;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.DiscoveryJoiner;
import com.hazelcast.internal.server.ServerConnectionManager;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * Searches for the other side of a split brain only at addresses that accept a connection. Hazelcast would try one
 * address after another, and wait five seconds for each that is dead.
 */
final class ReachableJoiner extends DiscoveryJoiner {
    /** An attempt that takes longer continues, and the next search uses its connection. */
    private static final long CONNECT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    ReachableJoiner(Node node) {
        super(node, new ConnectedPeerDiscovery(node), /* usePublicAddress= */ false);
    }

    @Override
    public Collection<Address> getFilteredPossibleAddresses() {
        Collection<Address> candidates = super.getFilteredPossibleAddresses();
        ServerConnectionManager connections = node.getServer().getConnectionManager(EndpointQualifier.MEMBER);
        candidates.forEach(address -> connections.getOrConnect(address, /* silent= */ true));
        Predicate<Address> isConnected = address -> connections.get(address) != null;
        long deadline = System.nanoTime() + CONNECT_NANOS_MAX;
        while (!candidates.stream().allMatch(isConnected) && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return candidates.stream().filter(isConnected).toList();
    }
}
