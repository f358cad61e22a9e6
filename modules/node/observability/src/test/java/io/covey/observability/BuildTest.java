package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BuildTest {
    private static final String TEMPLATE = "# a comment\ncommit=$Format:%H$\ntime=$Format:%ct$\n";

    @Test
    void theCommitIsThatOfTheArchiveOrOfTheClone() {
        String archive = "# a comment\ncommit=0123456789abcdef0123456789abcdef01234567\ntime=1798000000\n";

        assertThat(BuildInfo.commit(archive, "")).isEqualTo("0123456789ab");
        assertThat(BuildInfo.commit(TEMPLATE, "0123456789ab-changed\n")).isEqualTo("0123456789ab-changed");
        assertThat(BuildInfo.commit(TEMPLATE, "")).isEqualTo("unknown");
    }

    /** An archive may be unpacked within a clone of something else. */
    @Test
    void theCommitOfTheArchiveIsTheStrongerOne() {
        assertThat(BuildInfo.commit("commit=0123456789abcdef", "fedcba987654")).isEqualTo("0123456789ab");
    }
}
