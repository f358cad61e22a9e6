package io.covey.management;

import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.vertx.core.http.HttpConnection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the connections to the management port to {@link #COUNT_MAX}, or fewer if file descriptors are scarce. A new
 * connection above the limit closes the oldest, so a client that hoards connections can neither block health checks nor
 * exhaust the descriptors. Confined to the management event loop.
 */
final class ManagementConnections {
    static final int COUNT_MAX = 256;

    private final int countMax;
    private final Set<HttpConnection> open = new LinkedHashSet<>();
    private final LongAdder closed;

    ManagementConnections(BrokerMetrics metrics, int countMax) {
        this.countMax = Math.min(COUNT_MAX, countMax);
        closed = metrics.meters().counter(Metric.MANAGEMENT_CONNECTIONS_CLOSED, "connections");
    }

    void opened(HttpConnection connection) {
        if (open.size() >= countMax) {
            HttpConnection oldest = open.iterator().next();
            open.remove(oldest);
            closed.increment();
            var unused = oldest.close();
        }
        open.add(connection);
        connection.closeHandler(gone -> open.remove(connection));
    }
}
