package io.covey.protocol.packet;

import io.covey.protocol.PacketType;

public record PingResp() implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.PINGRESP;
    }
}
