package io.covey.bucket.event;

import io.covey.bucket.model.event.ClientDetails;
import io.covey.routing.ShardAddress;
import org.jspecify.annotations.Nullable;

/** The session that a client event describes. */
public interface EventSubject {
    String clientId();

    long epoch();

    /** Returns the shard of the session's connection, or null while it is offline. */
    @Nullable
    ShardAddress owner();

    /** Returns the details of the latest connection, or null if they were not recorded. */
    @Nullable
    ClientDetails client();
}
