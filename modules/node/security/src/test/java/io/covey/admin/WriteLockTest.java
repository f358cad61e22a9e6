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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    /** The second node's clock is behind, so its token must come from the record. */
    @ParameterizedTest
    @ValueSource(longs = {0, 60_000})
    void aWriteThatHasTimedOutDoesNotReplaceALaterOne(long behindMillis) {
        AdminStore other = new AdminStore(partition, () -> partition.nowMillis - behindMillis, 0, kinds -> {});
        timeOutIncrement();

        other.exclusively(() -> increment(other) + increment(other));
        partition.applyDelayed();

        assertThat(increment(node())).isEqualTo(3);
    }

    @Test
    void aWriteThatHasTimedOutDoesNotChangeWhatTheNextHolderHasRead() {
        AdminStore other = node();
        timeOutIncrement();

        other.exclusively(() -> {
            partition.applyDelayed();
            return true;
        });

        assertThat(node().get(RecordKind.SETTING, "count")).isNull();
    }

    private void timeOutIncrement() {
        AdminStore slow = node();
        partition.isDelayed = records -> RecordKind.of(records.get(0).topic()) == RecordKind.SETTING;
        assertThatThrownBy(() -> slow.exclusively(() -> increment(slow))).hasMessageContaining("may still take effect");
        partition.isDelayed = records -> false;
    }

    @Test
    void tokensGrowAlsoIfTheirRecordIsLost() {
        AdminStore before = node();
        long first = before.exclusively(before::lockToken);
        partition.restartEmpty();
        partition.advance(1);
        AdminStore after = node();

        assertThat(after.exclusively(after::lockToken)).isGreaterThan(first);
        assertThat(after.lockToken()).as("without the lock").isZero();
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
