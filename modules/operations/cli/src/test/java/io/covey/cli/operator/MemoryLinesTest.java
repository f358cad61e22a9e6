package io.covey.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.api.ClusterApi.MemoryUsage;
import io.covey.api.ClusterApi.NodeMemory;
import io.covey.broker.memory.MemoryKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MemoryLinesTest {
    private static String lines(MemoryKind kind, long mib, boolean rejected) {
        var used = new MemoryUsage.MemoryOfKind(kind.label(), mib << 20, rejected, "Delete some", null, List.of());
        var usage = new MemoryUsage(mib << 20, 160 << 20, List.of(used), Map.of(), 0, List.of(), 0, 0);
        return MemoryLines.of("a", new NodeMemory(null, null, null, 16L << 20, null, usage))
                .toString();
    }

    @Test
    void aFullNodeNamesItsLimitAndTheRemedy() {
        assertThat(lines(MemoryKind.SESSIONS, 16, true))
                .contains("mqtt.memory-limit allows 16.0 MiB", "To reduce sessions: Delete some.");
    }

    @Test
    void onlyANearlyFullNodeGivesAdvice() {
        assertThat(lines(MemoryKind.SUBSCRIPTIONS, 100, false))
                .doesNotContain("To reduce", "mqtt.memory-limit", "disconnected");
        assertThat(lines(MemoryKind.SUBSCRIPTIONS, 125, false)).contains("To reduce subscriptions: Delete some.");
    }
}
