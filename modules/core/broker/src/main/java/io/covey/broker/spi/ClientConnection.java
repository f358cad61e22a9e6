package io.covey.broker.spi;

import io.covey.bucket.command.Result;
import io.covey.bucket.model.QueueLimits;
import io.covey.connection.spi.PacketOutput;
import io.covey.protocol.ReasonCode;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing side of a client's network connection. All calls are made on the shard's event loop. The packets of one
 * loop iteration are flushed together at its end.
 */
public interface ClientConnection extends PacketOutput {
    /** The Reason String with which a REST publish is acknowledged if an earlier request has completed its message id. */
    String DUPLICATE = "duplicate";

    /** Like {@link #DUPLICATE}, if the earlier request may not have reached all receivers. */
    String RESUMED = "resumed";

    /** The {@link #selectedRetainedMillis} of an ordinary publish. */
    long ANY_RETAINED = Long.MIN_VALUE;

    /** Returns whether the send buffer is below its high-water mark. */
    boolean isWritable();

    /** Returns the peer's address, for logs. */
    String remoteAddress();

    /** Returns the address and port that the client connected to, or the empty string for an in-process client. */
    default String localAddress() {
        return "";
    }

    /** Returns the name of the listener that accepted the connection, for metrics. */
    String listener();

    /**
     * Reports that this client's publishes in flight hold more bytes of large payloads, or fewer if negative. Also
     * called after the connection has closed.
     */
    default void addPublishBytes(int bytes) {}

    /** Returns the verified client certificate, or null. */
    default @Nullable X509Certificate certificate() {
        return null;
    }

    /** Returns why the client certificate is no longer accepted, for the log; null if it is, or if there is none. */
    default @Nullable String certificateRevocation() {
        return null;
    }

    /**
     * Returns the name in a client certificate that a proxy has verified, if the listener is configured to use it;
     * otherwise null.
     */
    default @Nullable String certifiedName() {
        return null;
    }

    /** Returns what the client has revealed about itself, for a connection without a valid CONNECT. */
    default RevealedName revealedName() {
        return RevealedName.NONE;
    }

    /** Returns limits for this session's queue that override the global ones. */
    default QueueLimits queueLimits() {
        return QueueLimits.BUCKET_DEFAULTS;
    }

    /** Reports, before CONNACK, the session's incoming QoS 2 messages that wait for PUBREL. */
    default void resumed(List<Result.PendingPubrel> received) {}

    /** Returns whether this is the node's {@code SelfTest} client, which is hidden and not authenticated. */
    default boolean isOwn() {
        return false;
    }

    /**
     * Returns whether the client is part of the cluster, such as a bridge. Per-client limits and automatic
     * subscriptions do not apply to it.
     */
    default boolean isInternal() {
        return isOwn();
    }

    /** Returns the source of this connection's publishes. */
    default MessageSource source() {
        return MessageSource.CLIENT;
    }

    /** Reports the outcome of a QoS 0 publish, which no packet carries. Outcomes are in the order of the publishes. */
    default void completedAtQos0(ReasonCode reason, String detail) {}

    /** Returns whether the messages of this REST request get delivery receipts, whatever their topics. */
    default boolean awaitsOutcomes() {
        return false;
    }

    /**
     * Returns the publish time of the retained message that this REST request deletes on a topic. If the topic has another
     * one by then, nothing is deleted or sent, and the publish is acknowledged as a {@link #DUPLICATE}.
     */
    default long selectedRetainedMillis(String topic) {
        return ANY_RETAINED;
    }

    /** Returns whether this client appears in traces. */
    default boolean isTraced() {
        return !isOwn();
    }

    /** Returns the size of the largest packet that this connection reads, or {@code otherwise} if it has no decoder. */
    default int packetBytesMax(int otherwise) {
        return otherwise;
    }

    /** Returns the heap that this connection takes in addition to that of a plain TCP connection. */
    default int transportBytes() {
        return 0;
    }

    /** Returns about how many bytes of an incomplete packet have arrived. */
    default int partialPacketBytes() {
        return 0;
    }
}
