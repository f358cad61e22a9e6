package io.covey.testkit;

import io.covey.testkit.scenario.Tampering;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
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
        new DeliberateFaults(SeedSearch.ONE_THREAD, 100).assertCaught(tampering, check);
    }
}
