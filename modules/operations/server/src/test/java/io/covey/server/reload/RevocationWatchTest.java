package io.covey.server.reload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RevocationWatchTest {
    private int revision;
    private int scans;
    private final RevocationWatch watch = new RevocationWatch(() -> revision, () -> scans++);

    @Test
    void scansOnceWhenTheFilesAreStable() {
        watch.poll();
        revision++;
        watch.poll();
        revision++;
        watch.poll();
        assertThat(scans).isZero();

        watch.poll();
        watch.poll();

        assertThat(scans).isOne();
    }

    @Test
    void filesThatKeepChangingDoNotPreventRevocation() {
        for (int i = 0; i < RevocationWatch.POSTPONED_POLLS_MAX; i++) {
            revision++;
            watch.poll();
        }

        assertThat(scans).isOne();
    }
}
