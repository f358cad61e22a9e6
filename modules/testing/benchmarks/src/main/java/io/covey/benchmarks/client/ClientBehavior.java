package io.covey.benchmarks.client;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The behaviour of a connected client. Called on the connection's loop. */
public interface ClientBehavior {

    /** Returns the Keep Alive for CONNECT; 0 for none. */
    default int keepAliveSeconds() {
        return 0;
    }

    /** Returns the Receive Maximum for an MQTT 5 CONNECT. */
    default int receiveMaximum() {
        return 65_535;
    }

    /** Returns the topic of a retained Will Message, or null for none. */
    default @Nullable String willTopic() {
        return null;
    }

    /** Returns the Will Delay Interval for an MQTT 5 CONNECT. */
    default int willDelaySeconds() {
        return 0;
    }

    /** Called when the client is connected and, if it has a filter, subscribed. */
    void onReady(Connection connection, boolean sessionPresent, int receiveMaximum);

    /** Handles a PUBLISH; see {@link PacketHandler#onPublish}. */
    void onPublish(int flags, int packetId, ByteBuffer in, int payloadAt, int payloadBytes);

    void onAck(int type, int packetId, int reason);

    /** Handles the SUBACK for a SUBSCRIBE that this role sent itself. */
    default void onSubAck() {}

    /** Called when either side has closed the connection. */
    default void onClosed() {}

    /** Called after all packets of one socket read have been handled. */
    void onReadEnd();

    /** Called when a congested connection becomes writable again. */
    void onWritable();
}
