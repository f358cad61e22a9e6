package io.covey.broker.runtime;

import io.covey.broker.spi.ClientConnection;
import io.covey.broker.spi.NodeSettings;
import io.covey.connection.settings.SessionSettings;

/** The limits that a reload may change while a shard runs. Confined to the shard's event loop. */
public final class ShardLimits {
    private SessionSettings sessionSettings;
    private NodeSettings.QueueSettings queueLimits;

    public ShardLimits(SessionSettings sessionSettings, NodeSettings.QueueSettings queueLimits) {
        this.sessionSettings = sessionSettings;
        this.queueLimits = queueLimits;
    }

    /** Returns the limits for new connections. */
    public SessionSettings sessionSettings() {
        return sessionSettings;
    }

    /** Returns the limits for this new connection. */
    public SessionSettings sessionSettings(ClientConnection wire) {
        // CONNACK must announce the limit that this connection's decoder enforces, even if it has just changed.
        SessionSettings settings = sessionSettings.withPacketBytesMax(
                wire.packetBytesMax(sessionSettings.packets().bytesMax()));
        return wire.isInternal() ? settings.forInternalClient() : settings;
    }

    /** Sets the limits for new connections. */
    public void limitSessions(SessionSettings changed) {
        sessionSettings = changed;
    }

    /** Returns the limits of a persistent session's queue. */
    public NodeSettings.QueueSettings queueLimits() {
        return queueLimits;
    }

    public void limitQueues(NodeSettings.QueueSettings changed) {
        queueLimits = changed;
    }
}
