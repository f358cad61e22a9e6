package io.covey.protocol.topic;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class BridgeStateTopicsTest {
    @Test
    void onlyFiltersThatCanMatchAStateNeedARead() {
        assertThat(List.of(
                        "$SYS/#", "$SYS/+/#", "$SYS/broker/connection/#", "$SYS/+/+/+/+", BridgeStateTopics.of("a/b")))
                .allMatch(BridgeStateTopics::mayMatch);
        assertThat(List.of("$SYS", "#", "+/#", "$SYS/broker/uptime", "$SYS/cluster/#", "$SYS/broker/+"))
                .noneMatch(BridgeStateTopics::mayMatch);
    }

    @Test
    void aStateTopicHasAnId() {
        assertThat(BridgeStateTopics.contains(BridgeStateTopics.of("edge"))).isTrue();
        assertThat(List.of("$SYS/broker/connection/state", BridgeStateTopics.of(""), "$SYS/broker/uptime"))
                .noneMatch(BridgeStateTopics::contains);
    }
}
