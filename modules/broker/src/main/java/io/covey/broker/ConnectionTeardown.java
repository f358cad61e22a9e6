package io.covey.broker;

import io.covey.bucket.Command;
import io.covey.connection.EndOfConnection;
import io.covey.connection.SharedReceipt;
import org.jspecify.annotations.Nullable;

/**
 * Ends a connection towards the rest of the cluster. First all its publishes are completed; then its bucket hears of the end, and so does the
 * connection that takes the session over. So no publish of the next connection overtakes one of this connection [order is kept]. Owned by the shard's
 * loop.
 */
final class ConnectionTeardown {
    /** Added to the wait for channels, for an answer that the receiver sends just before its lease ends. */
    private static final int CHANNELS_MARGIN_MILLIS = 500;

    private final ShardConnection connection;
    private final Shard shard;
    private final PublishPipeline pipeline;
    private Command.@Nullable CloseSession closing;
    /** A report of the end is on its way. */
    private boolean reporting;

    private boolean completed;
    private Channelled channelled = Channelled.UNKNOWN;

    private enum Channelled {
        UNKNOWN,
        AWAITED,
        RECEIVED
    }

    ConnectionTeardown(ShardConnection connection, Shard shard, PublishPipeline pipeline) {
        this.connection = connection;
        this.shard = shard;
        this.pipeline = pipeline;
    }

    /** Takes the connection out of the routes, subscriptions and groups, and begins to wait for its publishes. */
    void begin() {
        shard.registry.unregister(connection);
        shard.registry.unsettled(connection);
        shard.fanOut.remove(connection);
        shard.announceRoutes(null);
        connection.subscriptions().close();
        shard.loop.atEndOfTurn(connection::drain); // not from inside the connection's call
        shard.loop.atEndOfTurn(this::leaveGroups);
    }

    /** Gives lent messages back before the groups hear of the end. */
    private void leaveGroups() {
        connection.takeUncompletedShared().forEach(SharedReceipt::returned);
        shard.loans.flush();
        connection.memberships().end();
    }

    /** Reports the connection's end to its bucket. */
    void close(EndOfConnection end, boolean hasWill) {
        closing = new Command.CloseSession(
                connection.clientId(),
                connection.epoch(),
                end.expirySeconds(),
                end.publishWill(),
                end.lastSentSequence());
        if (end.expirySeconds() >= 0 || hasWill && !end.publishWill()) {
            // The client's DISCONNECT has ended the session or discarded the will. The bucket hears that at once, so
            // that
            // the next connection does not find them.
            close();
        }
    }

    private void close() {
        Command.CloseSession command = closing;
        if (command != null) {
            closing = null;
            reporting = true;
            connection.queue().flushAcknowledgements(); // they count before the end does
            connection.lane().submit(command, true, result -> {
                reporting = false;
                finish();
            });
        }
    }

    private void finish() {
        if (completed && !reporting) {
            shard.registry.settled(connection);
            connection.finish();
            shard.takeoverRequests.reconsider(connection.clientId());
        }
    }

    /** Whether all publishes of the client are complete. */
    boolean isComplete() {
        return pipeline.isIdle() && isReceived();
    }

    /**
     * Whether other shards have received all publishes for their transient sessions, so that those of the next connection come after them. A node that
     * does not answer holds up the client as long as a lease lasts: after that the node has closed its connections and takes nothing any more
     * [serves while it belongs].
     */
    private boolean isReceived() {
        if (!pipeline.isChannelled()) {
            return true;
        }
        if (channelled == Channelled.UNKNOWN) {
            channelled = Channelled.AWAITED;
            long waitMillis = (long) shard.settings.membership().leaseMillis() + CHANNELS_MARGIN_MILLIS;
            shard.loop.schedule(waitMillis * 1_000, this::received);
            shard.channels.whenReceived(() -> shard.loop.atEndOfTurn(this::received));
        }
        return channelled == Channelled.RECEIVED;
    }

    private void received() {
        channelled = Channelled.RECEIVED;
        connection.drain();
    }

    /** All publishes are complete: reports the end, and lets later connections of the client id go on. */
    void complete() {
        pipeline.close();
        close();
        completed = true;
        shard.takeovers.recheck(connection.clientId());
        finish();
    }
}
