package io.covey.broker.registry;

import io.covey.broker.lane.Lane;
import io.covey.connection.spi.Credential;
import io.covey.protocol.ReasonCode;
import io.covey.routing.Subscriber;

/**
 * A connection's claim on its session: its identity, its phase and the ways to close it. Confined to the shard's event loop.
 */
public interface SessionHandle extends Subscriber, ObservedClient {
    /**
     * The timeout for opening the session, after which the client gets 0x88. It is longer than the 12 s that it takes
     * to expel a stalled node, so that a client connecting meanwhile is delayed rather than refused.
     */
    int OPEN_MILLIS_MAX = 20_000;

    int partition();

    Lane lane();

    long epoch();

    long incarnation();

    /** Returns what the client has authenticated with. */
    Credential credential();

    /** Returns the credential with which the client has opened its session, and which authorizes its will. */
    default Credential firstCredential() {
        return credential();
    }

    boolean isOpen();

    /** Returns whether the connection has closed but still has publishes in flight. */
    boolean isDraining();

    /** Returns whether the connection has closed but its teardown is not complete. */
    boolean isEnding();

    /** Starts the publishes from the last input. Call after each input to the connection. */
    void settle();

    /** Closes this connection without reporting to the bucket, because another connection owns the session. */
    void superseded();

    /** Handles a publish that the bucket rejected because another connection owns the session. */
    void fenced();

    /** Closes the connection for this reason. */
    void shutDown(ReasonCode reason);

    /**
     * Closes the connection without reporting to the bucket, because the incarnation is over [lease required to serve].
     */
    void abandon();
}
