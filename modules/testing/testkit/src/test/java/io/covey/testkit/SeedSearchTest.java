package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SeedSearchTest {
    private final List<Long> tried = new ArrayList<>();

    @Test
    void eachSearchRunsAtLeastOneNewSeed() {
        SeedSearch.ONE_THREAD.runNewSeeds(Duration.ZERO, seed -> "sim " + seed, tried::add);
        SeedSearch.ONE_THREAD.runNewSeeds(Duration.ZERO, seed -> "sim " + seed, tried::add);

        assertThat(tried).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aFailureStopsTheSearchAndNamesItsReplayCommand() {
        assertThatThrownBy(
                        () -> SeedSearch.ONE_THREAD.runNewSeeds(Duration.ofMinutes(1), seed -> "sim " + seed, seed -> {
                            tried.add(seed);
                            assertThat(tried).hasSizeLessThan(3);
                        }))
                .hasMessageEndingWith("replay: sim " + tried.get(2));
        assertThat(tried).hasSize(3);
    }
}
