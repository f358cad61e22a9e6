package io.covey.protocol.packet;

import io.covey.protocol.PacketType;

/**
 * One MQTT Control Packet of any version, as an immutable value. Some versions allow only some values of its fields.
 */
public sealed interface ControlPacket
        permits Connect,
                ConnAck,
                Publish,
                PubAck,
                PubRec,
                PubRel,
                PubComp,
                Subscribe,
                SubAck,
                Unsubscribe,
                UnsubAck,
                PingReq,
                PingResp,
                Disconnect,
                Auth {
    /** Returns the packet's type. */
    PacketType type();
}
