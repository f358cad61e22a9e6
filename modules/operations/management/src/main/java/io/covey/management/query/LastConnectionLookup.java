package io.covey.management.query;

import io.covey.broker.Node;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.seen.ConnectionFilter;
import io.covey.management.http.ApiException;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;

/** Reads one client's last connection from its bucket, whether or not the client has a session. */
public final class LastConnectionLookup {
    private LastConnectionLookup() {}

    /**
     * Returns the client's summary, or nothing if it has neither a session nor a record. The future completes on the
     * caller's event loop, and fails with an {@link ApiException} if the partition does not respond.
     */
    public static Future<Optional<Result.SessionSummary>> find(Node node, String clientId, Context loop) {
        SessionFilter named =
                new SessionFilter("*", List.of(clientId), SessionFilter.ConnectionState.ANY, false, false, 0);
        Promise<Optional<Result.SessionSummary>> found = Promise.promise();
        node.command(
                clientId,
                new MaintenanceCommand.FindSessions(named.with(ConnectionFilter.ALL), "", 1),
                result -> loop.runOnContext(back -> {
                    if (result instanceof Result.SessionList list) {
                        found.complete(list.first().stream().findFirst());
                    } else {
                        found.fail(new ApiException(
                                RunningBroker.UNAVAILABLE, "the client's partition is not responding"));
                    }
                }));
        return found.future();
    }
}
