package io.covey.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.testkit.scenario.Tampering;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupFaultsTest {
    @ParameterizedTest
    @CsvSource({
        "GROUP_STALLED, [group progress]",
        "MEMBER_STARVED, [member progress]",
        "GROUP_LOSS_AT_FAILOVER, $share/connections/",
        "STALL_TIMEOUT_TOO_SHORT, [message ordering] $share/",
        "STRATEGY_IGNORED, [message ordering] $share/"
    })
    void theIntendedCheckCatchesADeliberateFault(Tampering tampering, String check) {
        Stream<AssertionError> violations = LongStream.rangeClosed(1, 100)
                .boxed()
                .flatMap(seed ->
                        new SeedRunner(seed, 1, tampering).run(1, report -> {}, violation -> {}).values().stream());

        assertThat(violations
                        .filter(violation -> violation.getMessage().contains(check))
                        .findFirst())
                .isPresent();
    }
}
