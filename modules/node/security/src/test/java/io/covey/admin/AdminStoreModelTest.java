package io.covey.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.admin.TestPartition.Fault;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Three nodes write, miss changes and lose responses. After a successful sync, a cache must equal the model. */
@Tag("slow")
class AdminStoreModelTest {
    private record Expected(int value, long untilMillis) {}

    private final TestPartition partition = new TestPartition();
    private final Map<String, Expected> model = new TreeMap<>();

    static IntStream seeds() {
        return IntStream.range(0, 300);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aSyncedCacheEqualsTheModel(int seed) {
        Random random = new Random(seed);
        List<AdminStore> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(new AdminStore(partition, () -> partition.nowMillis, 0, kinds -> {}));
        }
        for (int step = 0; step < 300; step++) {
            AdminStore node = nodes.get(random.nextInt(nodes.size()));
            int action = random.nextInt(100);
            if (action < 55) {
                write(node, random, step);
            } else if (action < 70) {
                partition.advance(random.nextInt(10) == 0 ? 2 * Change.TOMBSTONE_MILLIS : random.nextInt(60_000));
            } else if (action < 71) {
                partition.restartEmpty();
                model.clear();
                nodes.forEach(random.nextBoolean() ? AdminStore::invalidate : this::assertSynced);
            } else {
                assertSynced(node);
            }
        }
        nodes.forEach(this::assertSynced);
    }

    private void write(AdminStore node, Random random, int value) {
        String key = "key" + random.nextInt(8);
        long life = random.nextBoolean() ? Message.NEVER : 1 + random.nextInt(10_000_000);
        boolean deletes = random.nextInt(3) == 0;
        Fault fault = random.nextInt(4) == 0 ? Fault.values()[random.nextInt(4)] : Fault.NONE;
        partition.faults = () -> fault;
        boolean confirmed = true;
        try {
            node.write(List.of(
                    deletes
                            ? Change.delete(RecordKind.BAN, key)
                            : new Change(RecordKind.BAN, key, new JsonObject().put("value", value), life)));
        } catch (StoreUnavailableException unknown) {
            confirmed = false;
        }
        partition.faults = () -> Fault.NONE;
        assertThat(confirmed).isEqualTo(fault == Fault.NONE);
        if (fault == Fault.NONE || fault == Fault.RESPONSE_LOST) {
            long until = life == Message.NEVER ? life : partition.nowMillis + life;
            model.compute(key, (same, before) -> deletes ? null : new Expected(value, until));
        }
    }

    private void assertSynced(AdminStore node) {
        node.sync();
        model.values().removeIf(expected -> expected.untilMillis <= partition.nowMillis);
        Map<String, Expected> cached = new TreeMap<>();
        node.records(RecordKind.BAN)
                .forEach((key, record) -> cached.put(
                        key, new Expected(RecordCache.json(record).getInteger("value"), Change.untilMillis(record))));
        assertThat(cached).isEqualTo(model);
    }
}
