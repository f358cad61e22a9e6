package io.covey.broker.session;

import io.covey.broker.event.EventReports;
import io.covey.broker.link.Channels;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.takeover.SessionOwnership;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.seen.ConnectionEnd;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.SharedDeliveryCallback;
import io.covey.control.EventLoop;
import io.covey.protocol.ReasonCode;
import org.jspecify.annotations.Nullable;

/**
 * Tears down a closed connection. Its publishes are completed first; then its bucket and the connection that takes over
 * the session are notified. No publish of the next connection can therefore overtake one of this connection
 * [message ordering]. Confined to the shard's event loop.
 */
public final class ConnectionTeardown {
    /** Added to the channel timeout, for an acknowledgement that the receiver sends just before its lease expires. */
    private static final int CHANNELS_MARGIN_MILLIS = 500;

    private final ShardConnection connection;
    private final EventLoop loop;
    private final Channels channels;
    private final SessionOwnership<ShardConnection> ownership;
    private final EventReports eventReports;
    private final int leaseMillis;
    private final ClientReceiver receiver;
    private final PublishPipeline pipeline;
    private @Nullable DisconnectInfo closing;
    private @Nullable ConnectionEnd recorded;
    /** Only a superseded connection reports no close, and so no reason. */
    private ReasonCode reason = ReasonCode.SESSION_TAKEN_OVER;
    /** Whether the CloseSession command is in flight. */
    private boolean reporting;

    private boolean isBanned;
    private boolean completed;
    private PendingChannelDelivery channelled = PendingChannelDelivery.UNKNOWN;

    private enum PendingChannelDelivery {
        UNKNOWN,
        AWAITED,
        RECEIVED
    }

    public ConnectionTeardown(
            ShardConnection connection,
            EventLoop loop,
            Channels channels,
            SessionOwnership<ShardConnection> ownership,
            EventReports eventReports,
            int leaseMillis,
            ClientReceiver receiver,
            PublishPipeline pipeline) {
        this.connection = connection;
        this.loop = loop;
        this.channels = channels;
        this.ownership = ownership;
        this.eventReports = eventReports;
        this.leaseMillis = leaseMillis;
        this.receiver = receiver;
        this.pipeline = pipeline;
    }

    /** Removes the connection from routes, subscriptions and groups, and starts waiting for its publishes. */
    void begin() {
        ownership.closing(connection);
        receiver.subscriptions.close();
        loop.atEndOfTurn(connection::drain); // not from inside the connection's call
        loop.atEndOfTurn(this::leaveGroups);
    }

    /** Returns lent messages before the groups learn that the connection has closed. */
    private void leaveGroups() {
        connection.protocol().takeUncompletedShared().forEach(SharedDeliveryCallback::returned);
        receiver.memberships.end(reason);
    }

    /** Reports the closed connection to its bucket. */
    void close(DisconnectInfo end, ReasonCode closeReason, boolean hasWill) {
        closing = end;
        reason = closeReason;
        // DISCONNECT has no reason code for a ban.
        isBanned = closeReason == ReasonCode.NOT_AUTHORIZED
                && connection.credential().isBanned();
        recorded = connection.endRecord(reportedReason());
        if (end.expirySeconds() >= 0 || hasWill && !end.publishWill()) {
            // The client's DISCONNECT changed the session expiry or discarded the will. Report that immediately, so
            // that the next connection sees it.
            close();
        }
    }

    private ReasonCode reportedReason() {
        return isBanned ? ReasonCode.BANNED : reason;
    }

    private void close() {
        DisconnectInfo end = closing;
        if (end != null) {
            Command command = new Command.CloseSession(
                    connection.clientId(),
                    connection.epoch(),
                    end.expirySeconds(),
                    end.publishWill(),
                    end.lastSentSequence(),
                    eventReports.disconnecting(connection, reportedReason()),
                    recorded);
            closing = null;
            reporting = true;
            connection.opening().reserveClientId();
            receiver.queue.flushAcknowledgements(); // they must reach the bucket before the close
            connection.lane().submit(command, true, result -> {
                reporting = false;
                finish();
            });
        }
    }

    private void finish() {
        if (completed && !reporting) {
            ownership.settled(connection);
            connection.finish();
            ownership.reconsider(connection.clientId());
        }
    }

    /** Returns whether all of the client's publishes are complete, after dropping those that may wait indefinitely. */
    boolean isComplete() {
        return (pipeline.isIdle() || pipeline.dropBehindRetriedWill()) && isReceived();
    }

    /**
     * Returns whether other shards have received all publishes for their transient sessions, so that the next
     * connection's publishes come after them. An unresponsive node delays this for at most one lease duration, after
     * which it has closed its connections [lease required to serve].
     */
    private boolean isReceived() {
        if (!pipeline.isChannelled()) {
            return true;
        }
        if (channelled == PendingChannelDelivery.UNKNOWN) {
            channelled = PendingChannelDelivery.AWAITED;
            long waitMillis = (long) leaseMillis + CHANNELS_MARGIN_MILLIS;
            loop.schedule(waitMillis * 1_000, this::received);
            channels.whenReceived(() -> loop.atEndOfTurn(this::received));
        }
        return channelled == PendingChannelDelivery.RECEIVED;
    }

    private void received() {
        channelled = PendingChannelDelivery.RECEIVED;
        connection.drain();
    }

    /** Reports the close once all publishes are complete, and lets later connections of the client id proceed. */
    void complete() {
        pipeline.close();
        close();
        completed = true;
        ownership.drained(connection.clientId());
        finish();
    }
}
