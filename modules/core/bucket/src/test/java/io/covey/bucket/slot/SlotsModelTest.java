package io.covey.bucket.slot;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Message;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the primitive indexes with a sorted map, while it grows and shrinks. */
class SlotsModelTest {
    private final SlotTable table = new SlotTable((left, right) -> Integer.compare(keyAt(left), keyAt(right)));
    private final HashedSlots hashed = new HashedSlots();
    private final SortedSlots sorted = new SortedSlots();
    private final SlotSet set = new SlotSet();
    private final NavigableMap<Integer, Long> deadlines = new TreeMap<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theIndexesAgreeWithAMap(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 20_000; step++) {
            int key = random.nextInt(600);
            boolean growing = step / 5_000 % 2 == 0;
            if (growing && random.nextInt(4) > 0) {
                put(key, random.nextInt(5) == 0 ? Message.NEVER : random.nextInt(50));
            } else {
                remove(key);
            }
            if (step % 50 == 0) {
                compare(key);
            }
        }
    }

    private int keyAt(int slot) {
        return (Integer) table.get(slot);
    }

    /** Collides often, and wraps around the end of the table. */
    private static int hash(int key) {
        return key / 3 * 5 - 20;
    }

    private int slotOf(int key) {
        return Arrays.stream(hashed.find(hash(key)))
                .filter(slot -> keyAt(slot) == key)
                .findFirst()
                .orElse(SlotTable.NONE);
    }

    private void put(int key, long deadline) {
        if (deadlines.put(key, deadline) == null) {
            int slot = table.add(key);
            hashed.add(hash(key), slot);
            sorted.add(slot, other -> keyAt(other) > key);
            set.add(slot);
        }
        table.schedule(slotOf(key), deadline);
    }

    private void remove(int key) {
        int slot = slotOf(key);
        assertThat(slot != SlotTable.NONE).isEqualTo(deadlines.remove(key) != null);
        if (slot != SlotTable.NONE) {
            assertThat(hashed.remove(hash(key), slot) && set.remove(slot)).isTrue();
            sorted.remove(other -> keyAt(other) > key);
            table.remove(slot);
        }
    }

    private void compare(int key) {
        SortedSlots.Cursor from = sorted.seek(slot -> keyAt(slot) >= key);
        assertThat(sorted.seek(slot -> true).distanceTo(from))
                .isEqualTo(deadlines.headMap(key).size());
        assertThat(from.stream().mapToObj(this::keyAt).toList())
                .isEqualTo(List.copyOf(deadlines.tailMap(key).keySet()));
        assertThat(set.stream().mapToObj(this::keyAt).sorted().toList()).isEqualTo(List.copyOf(deadlines.keySet()));
        Map.Entry<Integer, Long> first =
                deadlines.entrySet().stream().min(Map.Entry.comparingByValue()).orElse(Map.entry(0, Message.NEVER));
        assertThat(table.dueMillis()).isEqualTo(first.getValue());
        if (first.getValue() != Message.NEVER) {
            assertThat(keyAt(table.earliest())).isEqualTo(first.getKey());
        }
    }
}
