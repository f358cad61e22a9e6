package io.covey.server;

import io.covey.observability.BrokerMetrics;
import io.covey.wire.ConnectionGate;
import java.util.Locale;

/** Records refused, closed and throttled connections in the metrics and the log. Thread-safe. */
final class ConnectionReport implements ConnectionGate.Observer {
    private final BrokerMetrics metrics;
    private final Runnable descriptorsUsedUp;

    /** @param descriptorsUsedUp logs that a connection was refused because no file descriptor was available */
    ConnectionReport(BrokerMetrics metrics, Runnable descriptorsUsedUp) {
        this.metrics = metrics;
        this.descriptorsUsedUp = descriptorsUsedUp;
    }

    @Override
    public void refused(String listener, ConnectionGate.Refusal reason) {
        String limit = reason.name().toLowerCase(Locale.ROOT);
        if (reason == ConnectionGate.Refusal.DESCRIPTORS) {
            metrics.countRefusedConnection(listener, limit);
            descriptorsUsedUp.run();
        } else {
            metrics.reportNotAccepted(listener, limit);
        }
    }

    @Override
    public void tooFast(String listener) {
        metrics.countSlowed(listener, "publish_rate");
    }

    @Override
    public void throttled(String listener) {
        metrics.countSlowed(listener, "large_publishes");
    }

    @Override
    public void closed(String listener, ConnectionGate.Slowness reason) {
        metrics.countSlowReader(listener, reason.name().toLowerCase(Locale.ROOT));
    }

    @Override
    public void notReached(String listener, String remoteAddress, String reason, String why, String remedy) {
        metrics.reportNotReached(listener, remoteAddress, reason, why, remedy);
    }
}
