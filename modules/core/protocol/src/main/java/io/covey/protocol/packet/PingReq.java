package io.covey.protocol.packet;

import io.covey.protocol.PacketType;

public record PingReq() implements ControlPacket {
    @Override
    public PacketType type() {
        return PacketType.PINGREQ;
    }
}
