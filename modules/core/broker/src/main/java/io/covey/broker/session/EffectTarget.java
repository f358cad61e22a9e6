package io.covey.broker.session;

import io.covey.broker.event.EventSource;
import io.covey.broker.registry.ObservedClient;
import io.covey.connection.spi.DisconnectInfo;
import io.covey.connection.spi.OpenRequest;

/**
 * A connection as the target of its state machine's effects. The opener and the queue call that state machine, so they
 * are created after it.
 */
public interface EffectTarget extends EventSource, ObservedClient {
    SessionOpener<?> opening();

    /** Returns the session's queue. The session must be open. */
    SessionQueue queue();

    int receiveMaximum();

    /**
     * Returns the next sequence number that a persistent session expects, or {@link Long#MAX_VALUE} for a transient
     * one.
     */
    long nextSequence();

    /** Requests the session for a CONNECT that has passed all checks. */
    void open(OpenRequest request);

    /** Starts the teardown after the connection has closed. */
    void ended(DisconnectInfo end);

    /** Schedules a check of the connection's timeouts no later than this time. */
    void wakeAt(long millis);
}
