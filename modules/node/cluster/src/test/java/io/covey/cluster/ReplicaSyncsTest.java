package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaSyncsTest {
    private final List<Address> members = Stream.of(1, 2, 3)
            .map(port -> new Address(InetAddress.getLoopbackAddress(), port))
            .toList();
    private final Map<Integer, CompletableFuture<Object>> requests = new HashMap<>();
    private final List<String> results = new ArrayList<>();
    private final ReplicaSyncs syncs = new ReplicaSyncs(
            member -> requests.computeIfAbsent(member.getPort(), port -> new CompletableFuture<>()), Runnable::run);

    private long replicas(int... ports) {
        return Arrays.stream(ports)
                .mapToLong(port -> ReplicaSyncs.bitOf(new Address(InetAddress.getLoopbackAddress(), port)))
                .sum();
    }

    private void await(String batch, long replicas) {
        syncs.await(replicas, members, synced -> results.add(batch + " " + synced));
    }

    private void respond(int... ports) {
        Arrays.stream(ports).forEach(port -> requests.remove(port).complete(true));
    }

    @Test
    void aHungMemberDelaysOnlyItsOwnBatches() {
        await("a", replicas(1, 3));
        await("b", replicas(1, 2));
        respond(1, 2);
        assertThat(results)
                .as("a sync that began before a batch does not cover it")
                .isEmpty();

        respond(1);
        assertThat(results).containsExactly("b true");
        requests.remove(3).completeExceptionally(new IllegalStateException("disk sync failed"));
        assertThat(results).containsExactly("b true", "a false");
    }

    @Test
    void aReplicaThatIsNoMemberFailsTheBatch() { // [durable before ack]
        await("a", replicas(1, 4));
        respond(1);
        await("b", replicas(4));

        assertThat(results).containsExactly("a false", "b false");
    }

    @Test
    void allMembersSyncForAnOwnerOfAnEarlierRelease() {
        await("a", ReplicaSyncs.ALL_MEMBERS);
        respond(1, 2);
        assertThat(results).isEmpty();
        respond(3);

        assertThat(results).containsExactly("a true");
    }
}
