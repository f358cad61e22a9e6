package io.covey.connection.spi;

import io.covey.protocol.Delivery;
import io.covey.protocol.packet.ControlPacket;

/** The network side of a {@code Connection}, through which it sends packets to the client. */
public interface PacketOutput {
    /** Sends a packet that is not a PUBLISH. */
    void send(ControlPacket packet);

    /**
     * Sends a PUBLISH.
     *
     * @param packetId 0 at QoS 0
     * @param topicAlias 0 for none; positive: sent together with the Topic Name; negative: sent instead of it
     */
    void sendPublish(Delivery delivery, int packetId, boolean dup, int topicAlias);

    /** Pauses or resumes reading from the client, for back-pressure. */
    void reading(boolean on);

    /** Closes the network connection after what was sent has been flushed. Nothing is sent after it. */
    void close();
}
