package io.covey.connection.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.connection.settings.SessionSettings;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BridgeStateTopicTest {
    @ParameterizedTest
    @CsvSource({
        "$SYS/broker/connection/edge/state,",
        "$SYS/broker/connection/other/state, NOT_AUTHORIZED",
        "$SYS/broker/connection/edge/state/x, NOT_AUTHORIZED",
        "$SYS/broker/uptime, NOT_AUTHORIZED"
    })
    void aClientMayWriteOnlyItsOwnStateUnderSys(String topic, @Nullable ReasonCode expected) {
        byte[] payload = {'1'};
        Publish publish = new Publish(false, QoS.AT_LEAST_ONCE, true, topic, 1, Properties.EMPTY, payload);
        Connect.Will will = new Connect.Will(topic, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY);

        assertThat(new PublishChecks(SessionSettings.DEFAULT, "edge", Permissions.ALL).rejection(publish, topic))
                .isEqualTo(expected);
        assertThat(PublishChecks.rejection(will, "edge", SessionSettings.DEFAULT))
                .isEqualTo(expected);
    }
}
