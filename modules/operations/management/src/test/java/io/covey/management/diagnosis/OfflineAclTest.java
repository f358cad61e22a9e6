package io.covey.management.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class OfflineAclTest {
    @ParameterizedTest
    @ValueSource(strings = {"[redacted]", "meter?token=[redacted]", "a-long-name..."})
    void anAlteredNameOfTheHistoryIsNeverEvaluated(String inHistory) {
        assertThat(OfflineAcl.userName("jwt", inHistory, "ann")).isEqualTo("ann");
        assertThat(OfflineAcl.userName("jwt", inHistory, null)).isNull();
    }

    @Test
    void anIntactNameTakesPrecedenceOverTheOwner() {
        assertThat(OfflineAcl.userName("jwt", "ben", "ann")).isEqualTo("ben");
        assertThat(OfflineAcl.userName("jwt", "", "ann")).isEmpty();
    }

    @Test
    void anUnverifiedNameIsAnonymous() {
        assertThat(OfflineAcl.userName("", "ben", null)).isEmpty();
    }
}
