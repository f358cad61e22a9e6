package io.covey.protocol;

/** A DISCONNECT packet. Before MQTT 5.0 only clients send it, with reason Success and no properties. */
public record Disconnect(ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.DISCONNECT;
    }
}
