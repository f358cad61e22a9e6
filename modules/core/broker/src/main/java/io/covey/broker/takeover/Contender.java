package io.covey.broker.takeover;

import io.covey.broker.registry.SessionHandle;
import io.covey.bucket.command.Result;

/** A connection that competes with others for its client id. */
public interface Contender extends SessionHandle {
    /** Returns the connection's position in the order in which the shard's connections started opening, from 1. */
    long openingNumber();

    /** Requests the session again with a ticket, after the connection on the other shard has closed. */
    void askInTurn(long ticket);

    /** Records that the connection starts waiting for an earlier one. */
    void awaitPredecessor();

    /** Sends CONNACK, now that no earlier connection of the client id is left. */
    void proceed(Result.SessionOpened opened);

    /** Closes this connection, because a later one with the same client id opened the session first. */
    void overtaken();

    /**
     * Handles a takeover request: closes this connection if its epoch is at most the given one. The close is reported
     * to the bucket, since the later connection may be waiting for it. If this connection is itself still waiting for
     * earlier ones, it reports only after they have closed.
     */
    void kicked(long upToEpoch);

    /**
     * Defers a takeover, with a timeout, if the client has closed this connection and its last packets are still being
     * processed [per-client ordering]. Otherwise returns false.
     */
    boolean deferUntilInputEnds(Runnable takeover);

    /**
     * Defers a later CONNECT while the bucket may still ask this one for a confirmation, which must not follow the later
     * one in the lane [per-client ordering]. Otherwise returns false.
     */
    boolean deferUntilConfirmed(Runnable successor);
}
