package io.covey.protocol.packet;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ReasonCode;

/** A DISCONNECT packet. Before MQTT 5.0 only clients send it, with reason Success and no properties. */
public record Disconnect(ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.DISCONNECT;
    }
}
