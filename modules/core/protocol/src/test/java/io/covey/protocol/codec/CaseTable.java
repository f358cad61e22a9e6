package io.covey.protocol.codec;

import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ControlPacket;
import java.util.ArrayList;
import java.util.List;

/** Collects packets by hand, in the notation of {@link PacketCase#bytes}. */
final class CaseTable {
    private final List<PacketCase> cases = new ArrayList<>();

    /** All packets that were added. */
    List<PacketCase> cases() {
        return cases;
    }

    void client(ProtocolVersion version, String name, String notation, ControlPacket packet) {
        cases.add(new PacketCase(name, true, version, PacketCase.bytes(notation), packet, null, null, true));
    }

    /** Adds a packet that the decoder accepts although the encoder would write it differently. */
    void tolerated(ProtocolVersion version, String name, String notation, ControlPacket packet) {
        cases.add(new PacketCase(name, true, version, PacketCase.bytes(notation), packet, null, null, false));
    }

    void malformed(ProtocolVersion version, String clause, String name, String notation) {
        refused(version, ReasonCode.MALFORMED_PACKET, clause, name, notation);
    }

    void protocolError(ProtocolVersion version, String clause, String name, String notation) {
        refused(version, ReasonCode.PROTOCOL_ERROR, clause, name, notation);
    }

    void refused(ProtocolVersion version, ReasonCode reason, String clause, String name, String notation) {
        cases.add(new PacketCase(name, true, version, PacketCase.bytes(notation), null, reason, clause, false));
    }

    void server(ProtocolVersion version, String name, String notation, ControlPacket packet) {
        cases.add(new PacketCase(name, false, version, PacketCase.bytes(notation), packet, null, null, true));
    }

    void serverRefused(ProtocolVersion version, ReasonCode reason, String clause, String name, String notation) {
        cases.add(new PacketCase(name, false, version, PacketCase.bytes(notation), null, reason, clause, false));
    }
}
