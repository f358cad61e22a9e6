package io.covey.protocol;

/** A CONNACK packet. For MQTT 3, the encoder translates the reason code into a return code. */
public record ConnAck(boolean sessionPresent, ReasonCode reason, Properties properties) implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.CONNACK;
    }
}
