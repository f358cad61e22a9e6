package io.covey.protocol.packet;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;

/** A CONNACK packet. For MQTT 3, the encoder translates the reason code into a return code. */
public record ConnAck(boolean sessionPresent, ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.CONNACK;
    }
}
