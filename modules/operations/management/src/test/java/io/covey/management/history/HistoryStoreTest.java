package io.covey.management.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ClusterApi.NodeHistory;
import io.covey.management.history.LoadHistory.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryStoreTest {
    /** A multiple of every step. */
    private static final long START = 1_800_000_000;

    private static final int HOUR = 3_600;
    private static final int DAY = 86_400;
    private static final int WEEK = HistoryStore.SECONDS_MAX;

    private final HistoryStore store = new HistoryStore();

    private static float[] sample(float value) {
        float[] sample = new float[Series.values().length];
        Arrays.fill(sample, value);
        return sample;
    }

    private static List<Object> series(HistoryStore from, String node, long now, int seconds, Series series) {
        NodeHistory described = Objects.requireNonNull(from.describe(node, now, seconds));
        return new ArrayList<>(described.series().get(series.field()));
    }

    private List<Object> connections(String node, long now, int seconds) {
        return series(store, node, now, seconds, Series.CONNECTIONS);
    }

    @Test
    void aTimeWithoutSamplesIsAGap() {
        store.add("a", START, sample(1));
        store.add("a", START + 15, sample(2));

        assertThat(connections("a", START + 60, HOUR)).containsExactly(1L, null, null, 2L);
        assertThat(Objects.requireNonNull(store.describe("a", START + 60, HOUR)).endsAt())
                .isEqualTo(Instant.ofEpochSecond(START + 15));
        assertThat(store.describe("a", START + 2 * HOUR, HOUR)).isNull();
    }

    @Test
    void aCoarsePointIsTheMeanOrTheHighestLatency() {
        store.add("a", START, sample(1));
        store.add("a", START + 5, sample(5));
        store.add("a", START + 120, sample(9));

        assertThat(connections("a", START + 120, DAY)).containsExactly(3L, 9L);
        assertThat(connections("a", START + 120, WEEK)).containsExactly(5L);
        assertThat(series(store, "a", START + 120, DAY, Series.ACKNOWLEDGE)).containsExactly(5L, 9L);
    }

    @Test
    @Tag("slow")
    void moreThanAWeekOfSamplesHasABoundedSize() {
        long end = START + WEEK + DAY;
        for (long time = START; time <= end; time += 20) {
            store.add("a", time, sample(1));
        }

        assertThat(connections("a", end, DAY)).hasSize(720).containsOnly(1L);
        assertThat(connections("a", end, WEEK)).hasSize(672).containsOnly(1L);
        assertThat(store.encode(node -> true, end, WEEK).length)
                .isLessThan(3 * HistoryStore.POINTS * (Long.BYTES + Float.BYTES * Series.values().length));
    }

    @Test
    void onlyTheAuthorReplacesAPoint() {
        HistoryStore other = new HistoryStore();
        for (String node : List.of("a", "b")) {
            store.add(node, START, sample(1));
            other.add(node, START, sample(2));
            other.add(node, START + 5, sample(3));
        }

        store.merge(other.encode(node -> true, START + 5, WEEK), "b", 0);

        assertThat(connections("a", START + 5, HOUR)).containsExactly(1L, 3L);
        assertThat(connections("b", START + 5, HOUR)).containsExactly(2L, 3L);
    }

    @Test
    void pointsOfANodeWithAWrongClockAreShifted() {
        HistoryStore ahead = new HistoryStore();
        ahead.add("b", START + DAY, sample(2));

        store.merge(ahead.encode(node -> true, START + DAY, 5), "b", -DAY);

        assertThat(connections("b", START, 60)).containsExactly(2L);
        assertThat(connections("b", START, WEEK)).containsExactly(2L);
    }

    @Test
    void keepsRunningNodesAndThoseThatDepartedLast() {
        for (int i = 0; i < 20; i++) {
            store.add("departed" + i, START + 5L * i, sample(1));
            store.add("running" + i, START + HOUR, sample(1));
        }

        store.evict(START + HOUR);
        assertThat(store.names())
                .hasSize(20 + HistoryStore.DEPARTED_MAX)
                .contains("departed4")
                .doesNotContain("departed3");

        store.evict(START + WEEK + DAY);
        assertThat(store.names()).isEmpty();
    }

    @Test
    void theFileRestoresTheHistoryUnlessItIsCorrupt(@TempDir Path data) throws IOException {
        store.add("a", START, sample(7));
        new HistoryFile(data, store).save(START);
        HistoryStore restored = new HistoryStore();
        new HistoryFile(data, restored).load();
        assertThat(series(restored, "a", START + DAY, WEEK, Series.HEAP)).containsExactly(7L);

        Path file = data.resolve("history/load-v1.gz");
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
        HistoryStore empty = new HistoryStore();
        new HistoryFile(data, empty).load();
        assertThat(empty.names()).isEmpty();
    }
}
