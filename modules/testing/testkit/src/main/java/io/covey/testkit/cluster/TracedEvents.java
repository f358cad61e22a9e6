package io.covey.testkit.cluster;

import io.covey.broker.spi.NoOpEvents;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.ReasonCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a node's events to a trace, omitting most that only feed counters. */
final class TracedEvents extends NoOpEvents {
    private final Consumer<String> trace;

    TracedEvents(Consumer<String> trace) {
        this.trace = trace;
    }

    @Override
    public void connection(String listener, String clientId, ConnectionEvent event, ReasonCode reason) {
        trace.accept(clientId + " " + event + " " + reason);
    }

    @Override
    public void publishRefused(ReasonCode reason, @Nullable QuotaReason shortage) {
        trace.accept("rejects a publish: " + reason);
    }

    @Override
    public void dropped(DropReason reason, int count) {
        trace.accept("drops " + count + ": " + reason);
    }

    @Override
    public void batchRetried(String cause) {
        trace.accept("retries a batch: " + cause);
    }

    @Override
    public void lease(boolean held) {
        trace.accept(held ? "holds the lease" : "lost the lease");
    }

    @Override
    public void lifecycle(String text) {
        trace.accept(text);
    }
}
