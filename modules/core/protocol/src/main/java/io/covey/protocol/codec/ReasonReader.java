package io.covey.protocol.codec;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Auth;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PubAck;
import io.covey.protocol.packet.PubComp;
import io.covey.protocol.packet.PubRec;
import io.covey.protocol.packet.PubRel;

/** Reads the packets that consist of a reason and properties: acknowledgements of PUBLISH, DISCONNECT and AUTH. */
final class ReasonReader {
    private ReasonReader() {}

    static PubAck pubAck(PacketReader in, ProtocolVersion version) {
        return pubAck(in, version, PacketRules.PUBACK);
    }

    static PubAck pubAck(PacketReader in, ProtocolVersion version, PacketRules contents) {
        int packetId = in.packetId();
        ReasonCode reason = reason(in, version, contents);
        return new PubAck(packetId, reason, properties(in, version, contents));
    }

    static PubRec pubRec(PacketReader in, ProtocolVersion version) {
        return pubRec(in, version, PacketRules.PUBREC);
    }

    static PubRec pubRec(PacketReader in, ProtocolVersion version, PacketRules contents) {
        int packetId = in.packetId();
        ReasonCode reason = reason(in, version, contents);
        return new PubRec(packetId, reason, properties(in, version, contents));
    }

    static PubRel pubRel(PacketReader in, ProtocolVersion version) {
        int packetId = in.packetId();
        ReasonCode reason = reason(in, version, PacketRules.PUBREL);
        return new PubRel(packetId, reason, properties(in, version, PacketRules.PUBREL));
    }

    static PubComp pubComp(PacketReader in, ProtocolVersion version) {
        int packetId = in.packetId();
        ReasonCode reason = reason(in, version, PacketRules.PUBCOMP);
        return new PubComp(packetId, reason, properties(in, version, PacketRules.PUBCOMP));
    }

    static Disconnect disconnect(PacketReader in, ProtocolVersion version, boolean fromClient) {
        PacketRules contents = fromClient ? PacketRules.DISCONNECT_FROM_CLIENT : PacketRules.DISCONNECT_FROM_SERVER;
        ReasonCode reason = reason(in, version, contents);
        return new Disconnect(reason, properties(in, version, contents));
    }

    static Auth auth(PacketReader in, boolean fromClient) {
        PacketRules contents = fromClient ? PacketRules.AUTH_FROM_CLIENT : PacketRules.AUTH_FROM_SERVER;
        if (!in.hasRemaining()) {
            // A packet without a reason code means Success, which clients may not send in AUTH.
            return new Auth(contents.reason(ReasonCode.SUCCESS.value()), Properties.EMPTY);
        }
        ReasonCode reason = contents.reason(in.u8());
        // Unlike in other packets, the Property Length must be there.
        Properties properties = PropertyReader.read(in, contents);
        if (!properties.contains(Property.AUTHENTICATION_METHOD)) {
            throw ProtocolViolation.protocolError("3.15.2.2.2", "AUTH without an Authentication Method");
        }
        return new Auth(reason, properties);
    }

    /** Reads the optional reason code, which defaults to Success. */
    private static ReasonCode reason(PacketReader in, ProtocolVersion version, PacketRules contents) {
        return version.isV5() && in.hasRemaining() ? contents.reason(in.u8()) : ReasonCode.SUCCESS;
    }

    /** Reads the optional Property Length and properties. */
    private static Properties properties(PacketReader in, ProtocolVersion version, PacketRules contents) {
        return version.isV5() && in.hasRemaining() ? PropertyReader.read(in, contents) : Properties.EMPTY;
    }
}
