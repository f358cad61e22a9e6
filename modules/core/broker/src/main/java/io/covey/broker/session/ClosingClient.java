package io.covey.broker.session;

import io.covey.broker.event.EventSource;
import io.covey.broker.takeover.Contender;
import io.covey.connection.spi.SharedDeliveryCallback;
import java.util.List;

/** A connection during its teardown. */
interface ClosingClient extends Contender, EventSource {
    /**
     * Removes and returns the Shared Subscription messages that the client has not completed, for redelivery to other
     * members.
     */
    List<SharedDeliveryCallback> takeUncompletedShared();

    /** Reports the close once all publishes are complete. */
    void drain();

    /** Enters the OVER phase, because the session was refused or the close has been reported. */
    void finish();
}
