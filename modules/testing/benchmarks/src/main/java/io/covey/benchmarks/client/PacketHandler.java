package io.covey.benchmarks.client;

import java.nio.ByteBuffer;

/** Receives the packets that {@link PacketReader} decodes. */
public interface PacketHandler {

    /**
     * @param code 0 if the broker accepted the connection
     * @param receiveMaximum the broker's Receive Maximum; 65,535 if absent
     */
    void onConnAck(boolean sessionPresent, int code, int receiveMaximum);

    /** @param code the granted QoS, or 0x80 and above if rejected */
    void onSubAck(int packetId, int code);

    /**
     * @param flags the low four bits of the fixed header: DUP, QoS, RETAIN
     * @param packetId 0 at QoS 0
     * @param in holds the payload at {@code payloadAt}; its position must not be changed
     */
    void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes);

    /** @param type PUBACK, PUBREC, PUBREL, PUBCOMP or PINGRESP of {@link WireFormat} */
    void onAck(int type, int packetId, int reason);

    void onDisconnect(int reason);
}
