package io.covey.observability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RefusalLogTest {
    private final List<String> lines = new ArrayList<>();
    private final RefusalLog log = new RefusalLog(lines::add, 0, "some_total");

    @Test
    void theSameClientAgainAndAgainIsOneLineAMinute() {
        for (int second = 0; second < 150; second++) {
            log.log("lamp", "no password", "refused lamp " + second, second * 1_000_000_000L);
        }

        assertThat(lines)
                .containsExactly(
                        "refused lamp 0",
                        "refused lamp 59 (59 more times in the last minute)",
                        "refused lamp 119 (60 more times in the last minute)");
        log.tick(300 * 1_000_000_000L);
        log.tick(400 * 1_000_000_000L);
        assertThat(lines).hasSize(4);
        log.log("lamp", "no password", "refused lamp again", 401 * 1_000_000_000L);
        assertThat(lines).hasSize(5);
    }

    @Test
    void aCrowdThatIsRefusedForOneReasonHidesNobodyElse() {
        for (int i = 0; i < 1_000; i++) {
            log.log("c" + i, "silent for too long", "closed c" + i, i);
        }
        log.log("lamp", "no password", "refused lamp", 1_000);
        assertThat(lines).hasSize(RefusalLog.LINES_OF_REASON_MAX + 1).contains("closed c0", "refused lamp");

        lines.clear();
        log.tick(RefusalLog.PERIOD_NANOS);

        assertThat(lines)
                .containsExactly(
                        "suppressed 980 similar lines for other clients in the last minute: silent for too long");
    }

    @Test
    void aFloodOfReasonsIsCounted() {
        for (int i = 0; i < 1_000; i++) {
            log.log("c" + i, "reason " + i, "refused c" + i, i);
        }
        assertThat(lines).hasSize(RefusalLog.LINES_MAX);

        lines.clear();
        log.tick(RefusalLog.PERIOD_NANOS);

        assertThat(lines).hasSize(RefusalLog.LINES_OF_REASON_MAX + 1);
        assertThat(lines.get(RefusalLog.LINES_OF_REASON_MAX)).contains("suppressed 880 refusals", "See some_total");
    }
}
