package io.covey.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.cluster.Address;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaSyncsTest {
    private final List<Address> members = Stream.of(1, 2, 3)
            .map(port -> new Address(InetAddress.getLoopbackAddress(), port))
            .toList();
    private final Map<Integer, Queue<CompletableFuture<Object>>> requests = new HashMap<>();
    private final List<String> results = new ArrayList<>();
    private long nowMicros;
    private final ReplicaSyncs syncs = new ReplicaSyncs(this::request, () -> nowMicros, Runnable::run);

    private CompletableFuture<Object> request(Address member) {
        CompletableFuture<Object> response = new CompletableFuture<>();
        requests.computeIfAbsent(member.getPort(), port -> new ArrayDeque<>()).add(response);
        return response;
    }

    private long replicas(int... ports) {
        return Arrays.stream(ports)
                .mapToLong(port -> ReplicaSyncs.bitOf(new Address(InetAddress.getLoopbackAddress(), port)))
                .sum();
    }

    private void await(String batch, long replicas) {
        syncs.await(replicas, members, synced -> results.add(batch + " " + synced));
        syncs.send();
    }

    private void respond(int... ports) {
        Arrays.stream(ports).forEach(port -> requests.get(port).remove().complete(true));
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
        requests.get(3).remove().completeExceptionally(new IllegalStateException("disk sync failed"));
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
    void requestsAreSpacedOutButDoNotWaitForAResponse() {
        await("first", replicas(1));
        nowMicros = 4_000;
        respond(1);

        for (int i = 0; i < 8; i++, nowMicros += 500) {
            await("batch " + i, replicas(1));
        }
        assertThat(requests.get(1)).hasSize(4);
        respond(1, 1);
        assertThat(results).containsExactly("first true", "batch 0 true", "batch 1 true", "batch 2 true");
    }

    @Test
    void aRequestWhoseResponseIsLostTimesOut() {
        await("lost", replicas(1));
        nowMicros = 9_000_000;
        await("later", replicas(1));
        assertThat(syncs.failOverdue()).isTrue();
        assertThat(results).isEmpty();

        nowMicros = 10_000_000;
        assertThat(syncs.failOverdue()).isTrue();
        respond(1, 1);

        assertThat(results).containsExactly("lost false", "later true");
        assertThat(syncs.failOverdue()).isFalse();
    }

    @Test
    void requestsToAHungMemberAreBoundedAndFailWhenAMemberLeaves() {
        for (int i = 0; i < 100; i++) {
            await("batch", replicas(1, 2));
        }
        assertThat(requests.get(1)).hasSize(8);

        syncs.abandon();
        respond(1, 2);

        assertThat(results).hasSize(100).containsOnly("batch false");
    }
}
