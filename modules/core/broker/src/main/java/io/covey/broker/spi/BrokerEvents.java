package io.covey.broker.spi;

import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives a shard's events for metrics and logs, on its event loop. Must not block. There are no default methods, so
 * that every implementation has to handle a new event.
 */
public interface BrokerEvents {
    /** Allows per-message counts to become visible only at the end of a turn. Called before the shard's first event. */
    default void batchPerTurn(Consumer<Runnable> atEndOfTurn) {}

    /** Reports a connection event. */
    void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason);

    /** Reports that a client was sent a successful CONNACK. */
    void connected(ClientName client);

    /** Returns a user name without the secrets that the current settings keep from operators. */
    default String redactUserName(String user) {
        return user;
    }

    /** Reports that a connected client has got other attributes or another authentication method. */
    void renewed(ClientName client);

    /**
     * Reports a refused client, a rejected subscription or a closed connection, which may need an operator's attention.
     *
     * @param event {@link ConnectionEvent#CONNECT_REFUSED}, {@link ConnectionEvent#VIOLATION},
     *     {@link ConnectionEvent#DISCONNECTED} or {@link ConnectionEvent#SUBSCRIPTION_REFUSED}
     * @param detail a short reason or the empty string; for a subscription, its Topic Filter
     */
    void rejected(ClientName client, ConnectionEvent event, ReasonCode reason, String detail);

    /** Reports complete PUBLISH packets from a client. {@link #publishesEnded} follows for each. */
    void publishesArrived(int count);

    /** Reports the outcome of PUBLISH packets from a client. */
    void publishesEnded(PublishOutcome outcome, int count);

    /** Reports that the shard has stopped, and that no outcome follows for the packets that lack one. */
    void publishesAbandoned();

    /** A PUBLISH was accepted for routing. */
    void publishReceived(String clientId, Message message);

    /** Reports a message from any source that has passed admission. A delayed message is reported when it is due. */
    void admitted(MessageSource source, String publisher, Message message);

    /** A PUBLISH was sent. */
    void publishSent(QoS qos, int payloadBytes);

    /**
     * Reports the latency of a message to a client that was connected when it was published. The two timestamps may
     * come from different nodes.
     */
    void publishDelivered(long latencyMillis);

    /** Reports the time from the arrival of a PUBLISH to its acknowledgement. */
    void publishAcknowledged(long latencyMicros);

    /**
     * Reports a rejected PUBLISH.
     *
     * @param quotaReason the exceeded limit, or null for another reason
     */
    void publishRefused(ReasonCode reason, @Nullable QuotaReason quotaReason);

    /** Reports that a publish waits for its publisher's earlier broadcasts. */
    void broadcastThrottled();

    /** Counts dropped messages. Only {@code DropReporter} calls it. */
    void dropped(DropReason reason, int count);

    /** Logs dropped messages. Only {@code DropReporter} calls it. */
    void lost(DropReport drop);

    /** A batch was confirmed. */
    void batchConfirmed(int commands, long latencyMicros);

    /** Reports that a batch was rejected or its outcome is unknown, and that it will be retried. */
    void batchRetried(String cause);

    /** Reports a fetch for messages that a bucket handed out but that did not arrive. Called for each fetch. */
    void hintsLost();

    /** Messages were fetched because hints had not arrived. */
    void hintsReconciled(int count);

    /** Reports how long a connection waited for the takeover of its client id. */
    void takenOver(long latencyMicros);

    /** Reports the number of subscriptions of this shard's transient sessions. */
    void subscriptions(int now, int shared);

    /** Reports that a session was found stuck, and that its queue is fetched again. */
    void sessionKicked();

    /** Reports that a group's member has skipped a message for the stall timeout. */
    default void messageSkipped(String clientId, String filter, String topic) {}

    /** Reports a member that is disconnected for exceeding the acknowledgement timeout of a declared group. */
    default void ackTimedOut(String clientId, String filter, String topic) {}

    /** Reports a member of a declared group that takes messages without acknowledging them. */
    default void joinedAtQos0(String clientId, String filter) {}

    /** Reports that a session has become stuck, and what it is waiting for. */
    default void sessionStuck(String clientId, String waitsFor) {}

    /** Reports the number of stuck sessions on this shard. */
    void stuckSessions(int now);

    /** Reports a consumer that is disconnected to free memory. */
    default void disconnectedForMemory() {}

    /** Reports a publish that waits for the full queue of a transient session. */
    default void slowConsumerThrottled() {}

    /** Reports a client that is disconnected because the queue of its transient session is full. */
    default void disconnectedForFullQueue() {}

    /** Returns the counters of a tenant, which outlive the shard. */
    default TenantTraffic trafficOf(String tenant) {
        return (received, payloadBytes) -> {};
    }
}
