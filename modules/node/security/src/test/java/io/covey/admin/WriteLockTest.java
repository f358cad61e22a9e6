package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteLockTest {
    private final TestPartition partition = new TestPartition();

    private AdminStore node() {
        AdminStore store = new AdminStore(partition, () -> partition.nowMillis, 0, kinds -> {});
        store.sync();
        return store;
    }

    private static int increment(AdminStore store) {
        JsonObject before = store.get(RecordKind.SETTING, "count");
        int count = before == null ? 1 : before.getInteger("value") + 1;
        store.write(List.of(Change.put(RecordKind.SETTING, "count", JsonObject.of("value", count))));
        return count;
    }

    @Test
    void concurrentNodesLoseNoUpdate() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(4);
        for (int i = 0; i < 4; i++) {
            AdminStore store = node();
            threads.execute(() -> IntStream.range(0, 500).forEach(round -> store.exclusively(() -> increment(store))));
        }
        threads.shutdown();

        assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        assertThat(increment(node())).isEqualTo(2_001);
    }

    @Test
    void aStalledHolderLosesTheLockAndDoesNotWrite() {
        AdminStore stalled = node();
        AdminStore other = node();

        assertThatThrownBy(() -> stalled.exclusively(() -> {
                    partition.advance(WriteLock.LEASE_MILLIS);
                    other.exclusively(() -> increment(other));
                    return increment(stalled);
                }))
                .hasMessageContaining("lost its lock");

        assertThat(other.exclusively(() -> increment(other))).isEqualTo(2);
    }

    @Test
    void aLongChangeRenewsItsLease() {
        AdminStore store = node();

        int count = store.exclusively(() -> {
            for (int i = 0; i < 5; i++) {
                partition.advance(WriteLock.LEASE_MILLIS / 2);
                increment(store);
            }
            return increment(store);
        });

        assertThat(count).isEqualTo(6);
    }
}
