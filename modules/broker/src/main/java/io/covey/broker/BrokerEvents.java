package io.covey.broker;

import io.covey.bucket.Drop;
import io.covey.bucket.QuotaReason;
import io.covey.connection.ConnectionEvent;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * What a shard reports for metrics and logs, on its own loop; must not block. No method has a body here: whoever counts has to say what becomes of
 * a new event.
 */
public interface BrokerEvents {
    /** A connection's event. */
    void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason);

    /** A client has got its CONNACK. */
    void connected(ClientName client);

    /**
     * A client or one of its subscriptions was refused, or its connection ended, in a way that its operator may have to do something about.
     *
     * @param event {@link ConnectionEvent#CONNECT_REFUSED}, {@link ConnectionEvent#VIOLATION}, {@link ConnectionEvent#DISCONNECTED} or
     *     {@link ConnectionEvent#SUBSCRIPTION_REFUSED}
     * @param detail what was wrong, in a few words; or the empty string; for a subscription its Topic Filter
     */
    void turnedAway(ClientName client, ConnectionEvent event, ReasonCode reason, String detail);

    /** A PUBLISH was accepted for routing. */
    void publishReceived(QoS qos, int payloadBytes);

    /** A PUBLISH was sent. */
    void publishSent(QoS qos, int payloadBytes);

    /** A message was sent to a client that was connected when it was published, this long after; by the clocks of two nodes. */
    void publishDelivered(long latencyMillis);

    /** A publish was acknowledged this long after its arrival. */
    void publishAcknowledged(long latencyMicros);

    /**
     * A publish was refused.
     *
     * @param shortage which limit it was, or null for another reason
     */
    void publishRefused(ReasonCode reason, @Nullable QuotaReason shortage);

    /** Messages were dropped. */
    void dropped(DropReason reason, int count);

    /** Reports for the log that acknowledged messages were dropped. Metrics count them by other events. */
    void lost(Drop drop);

    /** A batch was confirmed. */
    void batchConfirmed(int commands, long latencyMicros);

    /** A batch was refused or its fate is unknown, and it will be repeated. */
    void batchRepeated(String cause);

    /** What a connection's queue had handed out has not arrived: it is asked for. Told again where it is asked for again. */
    void hintsLost();

    /** Messages were fetched because hints had not arrived. */
    void hintsReconciled(int count);

    /** A connection waited this long until an earlier one of its client id was gone. */
    void takenOver(long latencyMicros);

    /** How many subscriptions the sessions of a shard have now that end with their connection. */
    void subscriptions(int now, int shared);

    /** A session was found stuck: its queue is asked for again. */
    void sessionKicked();

    /** How many of the sessions connected to a shard are stuck now. */
    void stuckSessions(int now);
}
