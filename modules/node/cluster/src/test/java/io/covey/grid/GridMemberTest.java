package io.covey.grid;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.hazelcast.instance.BuildInfoProvider;
import org.junit.jupiter.api.Test;

class GridMemberTest {
    @Test
    void theReleaseOfHazelcastIsTheOneThatWasChecked() {
        String release = BuildInfoProvider.getBuildInfo().getVersion();

        assertThatCode(() -> GridMember.requireTested(release)).doesNotThrowAnyException();
    }

    @Test
    void anotherReleaseIsRefusedInWords() {
        assertThatThrownBy(() -> GridMember.requireTested("5.8.0"))
                .hasMessageContaining("Hazelcast 5.8.0")
                .hasMessageContaining("io.covey.grid lists what to check");
    }
}
