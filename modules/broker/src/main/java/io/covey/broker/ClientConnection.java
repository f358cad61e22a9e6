package io.covey.broker;

import io.covey.bucket.QueueLimits;
import io.covey.bucket.Result;
import io.covey.connection.PacketOutput;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The wire's side of a client's connection: packets out. All calls on the loop of the connection's shard. Packets of one loop turn are flushed
 * together, at its end.
 */
public interface ClientConnection extends PacketOutput {
    /** Whether less is buffered towards the client than the high mark. */
    boolean isWritable();

    /** The peer's address for logs. */
    String remoteAddress();

    /** The name of the listener that accepted it, for metrics. */
    String listener();

    /** Reports that this client's publishes in flight hold more bytes of large payloads, or fewer if negative. Also called after the connection has closed. */
    default void addPublishBytes(int bytes) {}

    /** The client certificate, which the listener has verified, or null. */
    default @Nullable X509Certificate certificate() {
        return null;
    }

    /** Returns why the client certificate is no longer accepted, for the log; null if it is, or if there is none. */
    default @Nullable String certificateRevocation() {
        return null;
    }

    /** The client's name in a certificate that a proxy in front has verified, where the operator wants that; else null. */
    default @Nullable String certifiedName() {
        return null;
    }

    /** Limits of its session's queue, where those of all sessions are not to hold. */
    default QueueLimits queueLimits() {
        return QueueLimits.OF_BUCKET;
    }

    /** Reports, before CONNACK, the session's incoming QoS 2 messages that wait for PUBREL. */
    default void resumed(List<Result.Receipt> received) {}

    /** Whether it is the node's own, which nobody is to see and which need not say who it is: see {@link SelfTest}. */
    default boolean isOwn() {
        return false;
    }

    /**
     * Whether the client belongs to the cluster, as a bridge does. What operators limit for each client, or subscribe each client to, is not for
     * it.
     */
    default boolean isOfCluster() {
        return isOwn();
    }

    /** Whether operators who follow messages see those of this client. */
    default boolean isTraced() {
        return !isOwn();
    }
}
