package io.covey.wire.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Disconnect;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TemporaryErrorsTest {
    @Test
    void onlyCausesThatARetryCanOvercomeAreTemporary() {
        assertThat(Stream.of(ReasonCode.values())
                        .filter(reason -> TemporaryErrors.isOne(new ConnAck(false, reason, Properties.EMPTY))
                                && TemporaryErrors.isOne(new Disconnect(reason, Properties.EMPTY))))
                .containsExactly(
                        ReasonCode.SERVER_UNAVAILABLE,
                        ReasonCode.SERVER_BUSY,
                        ReasonCode.SERVER_SHUTTING_DOWN,
                        ReasonCode.USE_ANOTHER_SERVER);
    }

    @Test
    void aRedirectIsSent() {
        Properties reference =
                Properties.builder().add(Property.SERVER_REFERENCE, "other").build();

        assertThat(TemporaryErrors.isOne(new Disconnect(ReasonCode.USE_ANOTHER_SERVER, reference)))
                .isFalse();
    }
}
