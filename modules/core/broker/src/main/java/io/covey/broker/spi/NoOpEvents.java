package io.covey.broker.spi;

import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.connection.spi.PublishOutcome;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/** Ignores all events. */
public class NoOpEvents implements NodeEvents, BrokerEvents {
    @Override
    public BrokerEvents ofShard(int shard) {
        return this;
    }

    @Override
    public void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {}

    @Override
    public void connected(ClientName client) {}

    @Override
    public void renewed(ClientName client) {}

    @Override
    public void rejected(ClientName client, ConnectionEvent event, ReasonCode reason, String detail) {}

    @Override
    public void publishReceived(String clientId, Message message) {}

    @Override
    public void publishesArrived(int count) {}

    @Override
    public void publishesEnded(PublishOutcome outcome, int count) {}

    @Override
    public void publishesAbandoned() {}

    @Override
    public void admitted(MessageSource source, String publisher, Message message) {}

    @Override
    public void publishSent(QoS qos, int payloadBytes) {}

    @Override
    public void publishDelivered(long latencyMillis) {}

    @Override
    public void publishAcknowledged(long latencyMicros) {}

    @Override
    public void publishRefused(ReasonCode reason, @Nullable QuotaReason quotaReason) {}

    @Override
    public void dropped(DropReason reason, int count) {}

    @Override
    public void lost(DropReport drop) {}

    @Override
    public void batchConfirmed(int commands, long latencyMicros) {}

    @Override
    public void batchRetried(String cause) {}

    @Override
    public void broadcastThrottled() {}

    @Override
    public void hintsLost() {}

    @Override
    public void hintsReconciled(int count) {}

    @Override
    public void takenOver(long latencyMicros) {}

    @Override
    public void subscriptions(int now, int shared) {}

    @Override
    public void sessionKicked() {}

    @Override
    public void stuckSessions(int now) {}

    @Override
    public void lease(boolean held) {}

    @Override
    public void lifecycle(String text) {}
}
