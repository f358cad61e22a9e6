package io.covey.protocol.packet;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;

/** PUBCOMP: before MQTT 5.0 the reason is Success and the properties are empty. */
public record PubComp(int packetId, ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.PUBCOMP;
    }
}
