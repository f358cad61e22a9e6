package io.covey.control;

import static io.covey.bucket.model.FormatVersion.NEWEST;
import static io.covey.bucket.model.FormatVersion.OLDEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.control.FormatAgreement.Support;
import java.util.List;
import org.junit.jupiter.api.Test;

class FormatAgreementTest {
    private static final Support A = new Support("a", NEWEST, NEWEST);
    private static final Support B = new Support("b", NEWEST, NEWEST);
    private static final Support OLD_B = new Support("b", OLDEST, OLDEST);

    private final FormatAgreement agreement = new FormatAgreement();

    private int versionAt(long millis, Support... members) {
        return agreement.decide(List.of(members), true, millis).version();
    }

    @Test
    void theVersionRisesWithTheUpgradeOfTheLastNode() {
        assertThat(versionAt(0, A, OLD_B)).isEqualTo(OLDEST);
        assertThat(versionAt(1, A, OLD_B, B)).isEqualTo(OLDEST);
        assertThat(versionAt(2, A, B)).isEqualTo(NEWEST);
    }

    @Test
    void oneNodeHoldsTheVersionBack() {
        assertThat(agreement.decide(List.of(A, new Support("b", NEWEST, OLDEST)), true, 0))
                .isEqualTo(new FormatAgreement.Decision(OLDEST, "node b has cluster.format-version=" + OLDEST));
    }

    @Test
    void aNodeThatIsDownPreventsTheRaiseAlthoughItWasNeverSeen() {
        assertThat(agreement.decide(List.of(A), false, 0).version()).isEqualTo(OLDEST);
    }

    @Test
    void aDrainedNodePreventsTheRaiseWhileItMayReturn() {
        versionAt(0, A, OLD_B);

        assertThat(versionAt(FormatAgreement.ABSENCE_MILLIS - 1, A)).isEqualTo(OLDEST);
        assertThat(versionAt(FormatAgreement.ABSENCE_MILLIS, A)).isEqualTo(NEWEST);
    }

    @Test
    void anAdmittedNodeCountsBeforeItIsListed() {
        agreement.add(OLD_B, 0);

        assertThat(versionAt(1, A)).isEqualTo(OLDEST);
    }
}
