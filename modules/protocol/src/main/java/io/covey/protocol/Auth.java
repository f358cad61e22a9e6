package io.covey.protocol;

/** An AUTH packet (MQTT 5.0 only). */
public record Auth(ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.AUTH;
    }
}
