package io.covey.wire.remote;

import io.covey.protocol.Delivery;
import io.covey.protocol.packet.ControlPacket;

/**
 * The sending side of a connection to a remote broker. Confined to its event loop. Packets are flushed together at the
 * end of each loop iteration.
 */
public interface RemoteOutput {
    long UNLIMITED = Long.MAX_VALUE;

    /** Sends a packet that is not a PUBLISH. */
    void send(ControlPacket packet);

    /** Sends a PUBLISH; the Packet Identifier is 0 at QoS 0. */
    void sendPublish(Delivery delivery, int packetId, boolean dup);

    /** Resumes or pauses reading from the remote broker. */
    void reading(boolean on);

    /** Returns the number of bytes received so far, including those of an incomplete packet or TLS record. */
    long receivedBytes();

    /**
     * Lets this many more bytes reach the socket, and holds back the rest. The first call applies to the packets that are
     * sent after it; {@link #UNLIMITED} ends the limit.
     */
    void allowBytes(long bytes);

    /** Returns whether the write buffer is below its high-water mark. */
    boolean isWritable();

    /** Flushes and closes the connection. {@link RemoteInput#lost} follows. */
    void close();
}
