package io.covey.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ChunkStoreComparisonTest {
    @ParameterizedTest
    @EnumSource(ChunkStoreComparison.Candidate.class)
    void aStoreReturnsEveryChunkAndFreesTheSpaceOfDeletedQueues(
            ChunkStoreComparison.Candidate candidate, @TempDir Path parent) throws Exception {
        ChunkStoreComparison comparison = new ChunkStoreComparison();
        comparison.candidate = candidate;
        comparison.workload = ChunkStoreComparison.Workload.FAN_OUT;
        comparison.megabytes = 100;
        comparison.parent = parent;

        String result = comparison.run().sentence();

        assertThat(result).contains("diskMegabytes 93,", "liveMegabytes 9,", "remainingMegabytes 9;");
        assertThat(result).endsWith("; ok");
        assertThat(parent).isEmptyDirectory();
    }
}
