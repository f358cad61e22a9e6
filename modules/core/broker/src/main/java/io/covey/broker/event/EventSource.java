package io.covey.broker.event;

import io.covey.broker.registry.SessionHandle;
import io.covey.bucket.model.event.ClientDetails;
import org.jspecify.annotations.Nullable;

/** A connection as the subject of client events. */
public interface EventSource extends SessionHandle {
    /** Returns the details for client events if they are needed and the bucket has not been sent them, else null. */
    @Nullable
    ClientDetails takeDetails();
}
