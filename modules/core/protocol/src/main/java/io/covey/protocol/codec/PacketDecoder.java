package io.covey.protocol.codec;

import io.covey.protocol.PacketType;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.ControlPacket;
import io.covey.protocol.packet.PingReq;
import io.covey.protocol.packet.Subscribe;
import io.covey.protocol.packet.SubscriptionRequest;
import io.covey.protocol.packet.Unsubscribe;
import io.covey.protocol.topic.TopicFilters;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the packets of one client. A packet that violates the specification causes a {@link ProtocolViolation} with
 * the matching reason code. The decoder is not thread-safe, and keeps the protocol version of the CONNECT.
 *
 * <p>It checks only rules that apply to a single packet. The session checks those that depend on earlier packets (a
 * second CONNECT, the range of Topic Aliases, client ids, Packet Identifiers in use). The session also validates Topic
 * Filters, since SUBACK has a reason code for each.
 */
public final class PacketDecoder {
    /** The first two bytes of a TLS connection: the handshake record type and the major version. */
    private static final short TLS_HANDSHAKE = 0x1603;

    private static final PingReq PING_REQ = new PingReq();

    private final PacketReader reader;
    private final int maximumPacketSizeBytes;
    private final int maximumConnectSizeBytes;
    private final PublishReader publishReader = new PublishReader(PacketRules.PUBLISH_FROM_CLIENT);
    private int filtersMax = Integer.MAX_VALUE;
    private @Nullable ProtocolVersion version;
    private String clientId = "";

    /** Creates a decoder with one size limit for all packets and no limit on User Properties. */
    public PacketDecoder(int maximumPacketSizeBytes) {
        this(maximumPacketSizeBytes, maximumPacketSizeBytes, Integer.MAX_VALUE);
    }

    /**
     * Creates a decoder with the given limits.
     *
     * @param maximumPacketSizeBytes larger packets are rejected with 0x95 before they are buffered
     * @param maximumConnectSizeBytes the size limit for CONNECT, which comes from unauthenticated clients
     * @param userPropertiesMax packets and wills with more User Properties are rejected with 0x97
     */
    public PacketDecoder(int maximumPacketSizeBytes, int maximumConnectSizeBytes, int userPropertiesMax) {
        this.maximumPacketSizeBytes = maximumPacketSizeBytes;
        this.maximumConnectSizeBytes = Math.min(maximumConnectSizeBytes, maximumPacketSizeBytes);
        reader = new PacketReader("MQTT-3.2.2-15", userPropertiesMax);
    }

    /** Rejects a SUBSCRIBE or UNSUBSCRIBE with more filters with 0x97, because each takes far more heap than bytes. */
    public void limitFilters(int max) {
        filtersMax = max;
    }

    /**
     * Returns the protocol version of the CONNECT, or null before it has been read. It is available even if the rest of
     * the CONNECT is invalid.
     */
    public @Nullable ProtocolVersion version() {
        return version;
    }

    /** Returns the client id of the CONNECT, or the empty string. It is available even if later fields are invalid. */
    public String clientId() {
        return clientId;
    }

    /**
     * Decodes one complete packet from the buffer.
     *
     * @param in the received bytes; the position advances past the packet, and is unchanged if the packet is incomplete
     * @return the packet, or null if it is incomplete
     * @throws ProtocolViolation if the packet is invalid; the decoder must not be used afterwards
     */
    public @Nullable ControlPacket decode(ByteBuffer in) {
        if (!in.hasRemaining()) {
            return null;
        }
        int firstByte = in.get(in.position()) & 0xFF;
        ProtocolVersion negotiated = version;
        PacketType type = checkedType(firstByte, negotiated);
        if (negotiated == null && isTls(in)) {
            throw ProtocolViolation.protocolError("MQTT-3.1.0-1", ProtocolViolation.TLS);
        }
        if (!reader.open(
                in, negotiated == null ? maximumConnectSizeBytes : maximumPacketSizeBytes)) { // [MQTT-3.2.2-15]
            return null;
        }
        ControlPacket packet = negotiated == null || type == PacketType.CONNECT
                ? connect(firstByte)
                : body(type, firstByte, negotiated);
        reader.close();
        return packet;
    }

    /**
     * Validates the first byte, so that the broker does not wait for the rest of a packet that it will reject anyway.
     */
    private static PacketType checkedType(int firstByte, @Nullable ProtocolVersion negotiated) {
        PacketType type = PacketType.of(firstByte >> 4);
        if (type == PacketType.CONNECT) {
            return type; // checked later, since the flags of a CONNECT depend on its version
        }
        if (negotiated == null) {
            // The G of an HTTP GET.
            String what = firstByte == 'G' ? ProtocolViolation.HTTP : "first packet must be CONNECT";
            throw ProtocolViolation.protocolError("MQTT-3.1.0-1", what); // [MQTT-3.1.0-1]
        }
        if (type == null || type == PacketType.AUTH && !negotiated.isV5()) {
            throw ProtocolViolation.malformed("2.1.2", "reserved packet type");
        }
        HeaderFlags.check(firstByte, type, negotiated);
        return type;
    }

    /** Detects a TLS handshake. Its first bytes would parse as a three-byte CONNECT, which cannot be valid. */
    private static boolean isTls(ByteBuffer in) {
        return in.remaining() > 1 && in.getShort(in.position()) == TLS_HANDSHAKE;
    }

    private Connect connect(int firstByte) {
        byte[] name = reader.binary();
        int level = reader.u8();
        if (version == null && level == ProtocolVersion.V5.level()) {
            version = ProtocolVersion.V5; // even with a wrong protocol name, so that the client can parse the CONNACK
        }
        ConnectReader connect = new ConnectReader(reader, name, level);
        if (version == null) {
            version = connect.version();
        }
        reader.checkLength(connect.version());
        try {
            Connect packet = connect.read();
            HeaderFlags.check(firstByte, PacketType.CONNECT, connect.version());
            return packet;
        } finally {
            clientId = connect.clientId();
        }
    }

    private ControlPacket body(PacketType type, int firstByte, ProtocolVersion negotiated) {
        reader.checkLength(negotiated);
        return switch (type) {
            case PUBLISH -> publishReader.read(firstByte, reader, negotiated);
            case PUBACK -> ReasonReader.pubAck(reader, negotiated);
            case PUBREC -> ReasonReader.pubRec(reader, negotiated);
            case PUBREL -> ReasonReader.pubRel(reader, negotiated);
            case PUBCOMP -> ReasonReader.pubComp(reader, negotiated);
            case SUBSCRIBE -> subscribe(negotiated);
            case UNSUBSCRIBE -> unsubscribe(negotiated);
            case PINGREQ -> PING_REQ;
            case DISCONNECT -> ReasonReader.disconnect(reader, negotiated, true);
            case AUTH -> ReasonReader.auth(reader, true);
            case CONNECT, CONNACK, SUBACK, UNSUBACK, PINGRESP ->
                throw ProtocolViolation.protocolError("2.1.2", "packet type not allowed from a client");
        };
    }

    private Subscribe subscribe(ProtocolVersion negotiated) {
        int packetId = reader.packetId();
        Properties properties = properties(negotiated, PacketRules.SUBSCRIBE);
        if (!reader.hasRemaining()) {
            throw ProtocolViolation.protocolError("MQTT-3.8.3-2", "SUBSCRIBE without a filter"); // [MQTT-3.8.3-2]
        }
        List<SubscriptionRequest> subscriptions = new ArrayList<>(1);
        while (reader.hasRemaining()) {
            String filter = filter(subscriptions.size(), "3.8.3"); // [MQTT-3.8.3-1]
            int options = reader.u8();
            subscriptions.add(negotiated.isV5() ? request(filter, options) : request3(filter, options));
        }
        return new Subscribe(packetId, properties, List.copyOf(subscriptions));
    }

    private String filter(int index, String section) {
        if (index == filtersMax) {
            throw new ProtocolViolation(
                    ReasonCode.QUOTA_EXCEEDED, section, ProtocolViolation.TOO_MANY_FILTERS + filtersMax);
        }
        return TopicFilters.canonical(reader.string());
    }

    private static SubscriptionRequest request(String filter, int options) {
        if ((options & 0xC0) != 0) {
            throw ProtocolViolation.malformed(
                    "MQTT-3.8.3-5", "reserved Subscription Options bits are set"); // [MQTT-3.8.3-5]
        }
        int qos = options & 3;
        int retainHandling = options >> 4;
        if (qos == 3 || retainHandling == 3) {
            throw ProtocolViolation.protocolError("3.8.3.1", "Maximum QoS and Retain Handling must be 0, 1 or 2");
        }
        boolean noLocal = (options & 4) != 0;
        if (noLocal && TopicFilters.isShared(filter)) {
            // [MQTT-3.8.3-4]
            throw ProtocolViolation.protocolError("MQTT-3.8.3-4", "No Local on a Shared Subscription");
        }
        return new SubscriptionRequest(filter, QoS.of(qos), noLocal, (options & 8) != 0, retainHandling);
    }

    /** Reads the options of a subscription before MQTT 5.0: a QoS, with all other bits 0. */
    private static SubscriptionRequest request3(String filter, int options) {
        if (options > 2) {
            throw ProtocolViolation.malformed("MQTT311-3-8.3-4", "requested QoS above 2"); // [MQTT311-3-8.3-4]
        }
        return new SubscriptionRequest(filter, QoS.of(options), false, false, 0);
    }

    private Unsubscribe unsubscribe(ProtocolVersion negotiated) {
        int packetId = reader.packetId();
        Properties properties = properties(negotiated, PacketRules.UNSUBSCRIBE);
        if (!reader.hasRemaining()) {
            throw ProtocolViolation.protocolError("MQTT-3.10.3-2", "UNSUBSCRIBE without a filter"); // [MQTT-3.10.3-2]
        }
        List<String> filters = new ArrayList<>(1);
        while (reader.hasRemaining()) {
            filters.add(filter(filters.size(), "3.10.3")); // [MQTT-3.10.3-1]
        }
        return new Unsubscribe(packetId, properties, List.copyOf(filters));
    }

    private Properties properties(ProtocolVersion negotiated, PacketRules contents) {
        return negotiated.isV5() ? PropertyReader.read(reader, contents) : Properties.EMPTY;
    }
}
