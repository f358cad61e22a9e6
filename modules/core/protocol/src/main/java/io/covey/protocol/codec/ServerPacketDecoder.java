package io.covey.protocol.codec;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.Disconnect;
import io.covey.protocol.packet.PingResp;
import io.covey.protocol.packet.SubAck;
import io.covey.protocol.packet.UnsubAck;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the packets that a server sends, as strictly as {@link PacketDecoder}. Used by Covey's own MQTT clients and
 * by tests. Not thread-safe.
 */
public final class ServerPacketDecoder {
    private static final PingResp PING_RESP = new PingResp();
    private static final int FAILURE_BEFORE_V5 = 0x80;

    private static final ReasonCode[] RETURN_CODES = {
        ReasonCode.SUCCESS,
        ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
        ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
        ReasonCode.SERVER_UNAVAILABLE,
        ReasonCode.BAD_USER_NAME_OR_PASSWORD,
        ReasonCode.NOT_AUTHORIZED
    };

    private final ProtocolVersion version;
    private final PacketReader reader = new PacketReader("MQTT-3.1.2-24", Integer.MAX_VALUE); // [MQTT-3.1.2-24]
    private final int maximumPacketSizeBytes;
    private final PacketRules pubAck;
    private final PacketRules pubRec;
    private final PublishReader publishReader = new PublishReader(PacketRules.PUBLISH_FROM_SERVER);

    /**
     * Creates a strict decoder.
     *
     * @param version the version of the client's CONNECT
     * @param maximumPacketSizeBytes larger packets are rejected with 0x95 before they are buffered
     */
    public ServerPacketDecoder(ProtocolVersion version, int maximumPacketSizeBytes) {
        this(version, maximumPacketSizeBytes, false);
    }

    private ServerPacketDecoder(ProtocolVersion version, int maximumPacketSizeBytes, boolean lenient) {
        this.version = version;
        this.maximumPacketSizeBytes = maximumPacketSizeBytes;
        pubAck = lenient ? PacketRules.PUBLISH_RESPONSE_LENIENT : PacketRules.PUBACK;
        pubRec = lenient ? PacketRules.PUBLISH_RESPONSE_LENIENT : PacketRules.PUBREC;
    }

    /** Returns a decoder that also accepts the error codes that other brokers put into PUBACK and PUBREC. */
    public static ServerPacketDecoder lenient(ProtocolVersion version, int maximumPacketSizeBytes) {
        return new ServerPacketDecoder(version, maximumPacketSizeBytes, true);
    }

    /**
     * Decodes one complete packet from the buffer.
     *
     * @param in the received bytes; the position advances past the packet, and is unchanged if the packet is incomplete
     * @return the packet, or null if it is incomplete. MQTT 3 return codes are mapped to MQTT 5.0 reason codes
     * @throws ProtocolViolation if the packet is invalid; the decoder must not be used afterwards
     */
    public @Nullable ControlPacket decode(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return null;
        }
        int firstByte = in.get(in.position()) & 0xFF;
        PacketType type = PacketType.of(firstByte >> 4);
        if (type == null || type == PacketType.AUTH && !version.isV5()) {
            throw ProtocolViolation.malformed("2.1.2", "reserved packet type");
        }
        HeaderFlags.check(firstByte, type, version);
        if (!reader.open(in, maximumPacketSizeBytes)) {
            return null;
        }
        reader.checkLength(version);
        ControlPacket packet = body(type, firstByte);
        reader.close();
        return packet;
    }

    private ControlPacket body(PacketType type, int firstByte) {
        return switch (type) {
            case CONNACK -> connAck();
            case PUBLISH -> publishReader.read(firstByte, reader, version);
            case PUBACK -> ReasonReader.pubAck(reader, version, pubAck);
            case PUBREC -> ReasonReader.pubRec(reader, version, pubRec);
            case PUBREL -> ReasonReader.pubRel(reader, version);
            case PUBCOMP -> ReasonReader.pubComp(reader, version);
            case SUBACK -> subAck();
            case UNSUBACK -> unsubAck();
            case PINGRESP -> PING_RESP;
            case DISCONNECT -> disconnect();
            case AUTH -> ReasonReader.auth(reader, false);
            case CONNECT, SUBSCRIBE, UNSUBSCRIBE, PINGREQ ->
                throw ProtocolViolation.protocolError("2.1.2", "packet type not allowed from a server");
        };
    }

    private ConnAck connAck() {
        int flags = reader.u8();
        if (flags > 1 && version != ProtocolVersion.V3_1) {
            throw ProtocolViolation.malformed("MQTT-3.2.2-1", "reserved CONNACK flags are set"); // [MQTT-3.2.2-1]
        }
        boolean sessionPresent = flags == 1 && version != ProtocolVersion.V3_1;
        int code = reader.u8();
        ReasonCode reason = version.isV5() ? PacketRules.CONNACK.reason(code) : returnCode(code);
        if (sessionPresent && reason != ReasonCode.SUCCESS) {
            throw ProtocolViolation.protocolError("MQTT-3.2.2-6", "Session Present with an error"); // [MQTT-3.2.2-6]
        }
        return new ConnAck(sessionPresent, reason, properties(PacketRules.CONNACK));
    }

    private static ReasonCode returnCode(int code) {
        if (code >= RETURN_CODES.length) {
            throw ProtocolViolation.protocolError("MQTT-3.2.2-8", "reserved return code");
        }
        return RETURN_CODES[code];
    }

    private SubAck subAck() {
        int packetId = reader.packetId();
        Properties properties = properties(PacketRules.SUBACK);
        return new SubAck(packetId, properties, reasons(PacketRules.SUBACK));
    }

    private UnsubAck unsubAck() {
        int packetId = reader.packetId();
        Properties properties = properties(PacketRules.UNSUBACK);
        return new UnsubAck(packetId, properties, version.isV5() ? reasons(PacketRules.UNSUBACK) : List.of());
    }

    private List<ReasonCode> reasons(PacketRules contents) {
        if (!reader.hasRemaining()) {
            throw ProtocolViolation.protocolError(contents.section(), "acknowledgement has no reason codes");
        }
        List<ReasonCode> reasons = new ArrayList<>(1);
        while (reader.hasRemaining()) {
            int code = reader.u8();
            if (!version.isV5() && code > 2 && code != FAILURE_BEFORE_V5) {
                throw ProtocolViolation.protocolError("MQTT-3.9.3-2", "reserved return code");
            }
            reasons.add(contents.reason(code));
        }
        return List.copyOf(reasons);
    }

    private Disconnect disconnect() {
        if (!version.isV5()) {
            throw ProtocolViolation.protocolError("2.1.2", "packet type not allowed from a server");
        }
        return ReasonReader.disconnect(reader, version, false);
    }

    private Properties properties(PacketRules contents) {
        return version.isV5() ? PropertyReader.read(reader, contents) : Properties.EMPTY;
    }
}
