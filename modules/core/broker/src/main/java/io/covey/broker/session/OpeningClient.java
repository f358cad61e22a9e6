package io.covey.broker.session;

import io.covey.broker.event.EventSource;
import io.covey.broker.registry.ObservedClient;
import io.covey.broker.takeover.Contender;
import io.covey.bucket.command.Result;

/** A connection between CONNECT and CONNACK. */
interface OpeningClient extends Contender, EventSource, ObservedClient {
    /** Schedules a check of the connection's timeouts no later than this time. */
    void wakeAt(long millis);

    /** Enters the OPENING phase. */
    void beginOpening();

    /** Enters the WAITING phase: the session is open, and CONNACK waits until earlier connections have closed. */
    void beginWaiting(Result.SessionOpened opened);

    /** Enters the OVER phase, because the session was refused or the close has been reported. */
    void finish();
}
