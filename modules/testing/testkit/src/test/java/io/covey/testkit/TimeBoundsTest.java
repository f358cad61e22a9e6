package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TimeBoundsTest {
    private final TimeBounds.Measurements measurements = new TimeBounds.Measurements("TimeBoundsTest");

    @Test
    void aMissedBoundFailsOnlyWhereBoundsAreAsserted() {
        measurements.add("failover", 5_000, 5_000);
        measurements.add("rejoin", 4_999, 5_000);

        assertThatCode(() -> measurements.verify(false)).doesNotThrowAnyException();
        assertThatThrownBy(() -> measurements.verify(true))
                .hasMessage("time bound missed: test=TimeBoundsTest millis=5000.0 bound=5000.0 what=failover");
    }

    @Test
    void aTimedTestMustCheckABound() {
        assertThatThrownBy(() -> measurements.verify(false)).hasMessageContaining("has checked no bound");
    }

    @Test
    void aBoundOutsideATimedTestIsRejected() {
        assertThatThrownBy(() -> TimeBounds.check("failover", 1, 5_000)).hasMessageContaining("add @Timed");
    }
}
