package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeliberateFaultsTest {
    private final List<Long> tried = new ArrayList<>();
    private final Path file;

    DeliberateFaultsTest(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("seeds.properties"), List.of("LOSS=4", "OTHER=9"));
    }

    private long search(long failingSeed, String violation, boolean records) {
        return new DeliberateFaults(SeedSearch.ONE_THREAD, 5, file, records)
                .assertCaught("LOSS", "lost", seed -> {
                    tried.add(seed);
                    assertThat(seed).as(violation).isNotEqualTo(failingSeed);
                })
                .seed();
    }

    @Test
    void theLastSeedIsTriedFirst() {
        assertThat(search(4, "lost", false)).isEqualTo(4);
        assertThat(tried).containsExactly(4L);
    }

    @Test
    void anOutdatedSeedFallsBackToTheSearch() throws IOException {
        assertThat(search(2, "lost", false)).isEqualTo(2);
        assertThat(tried).containsExactly(4L, 1L, 2L);
        assertThat(Files.readAllLines(file)).containsExactly("LOSS=4", "OTHER=9");
    }

    @Test
    void theNewSeedIsRecordedOnRequest() throws IOException {
        assertThat(search(2, "lost", true)).isEqualTo(2);
        assertThat(Files.readAllLines(file)).endsWith("LOSS=2", "OTHER=9");
    }

    @Test
    void aViolationOfAnotherCheckDoesNotCount() {
        assertThatThrownBy(() -> search(4, "reordered", false))
                .hasMessageContaining("no seed from 1 to 5 catches LOSS");
    }
}
