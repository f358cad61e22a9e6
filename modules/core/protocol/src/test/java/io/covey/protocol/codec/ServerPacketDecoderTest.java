package io.covey.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubRec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class ServerPacketDecoderTest {
    private static ByteBuffer response(int firstByte, int reason) {
        return ByteBuffer.wrap(new byte[] {(byte) firstByte, 3, 0, 7, (byte) reason});
    }

    @Test
    void onlyTheLenientDecoderAcceptsReasonCodesOfDisconnectInAcknowledgements() {
        ServerPacketDecoder lenient = ServerPacketDecoder.lenient(ProtocolVersion.V5, 100);

        assertThat(lenient.decode(response(0x40, 0x95)))
                .isEqualTo(new PubAck(7, ReasonCode.PACKET_TOO_LARGE, Properties.EMPTY));
        assertThat(lenient.decode(response(0x50, 0x96)))
                .isEqualTo(new PubRec(7, ReasonCode.MESSAGE_RATE_TOO_HIGH, Properties.EMPTY));
        assertThatThrownBy(() -> lenient.decode(response(0x40, 0x02))).isInstanceOf(ProtocolViolation.class);
        assertThatThrownBy(() -> new ServerPacketDecoder(ProtocolVersion.V5, 100).decode(response(0x40, 0x95)))
                .isInstanceOf(ProtocolViolation.class);
    }
}
