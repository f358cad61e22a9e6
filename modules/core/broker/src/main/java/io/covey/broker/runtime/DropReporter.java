package io.covey.broker.runtime;

import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.spi.NoOpEvents;
import io.covey.broker.spi.Tracer;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.protocol.Message;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts, logs and traces the messages that a shard drops. The caller makes one call and names the {@link Cause}, from
 * which the metric label, the log line and the trace step follow. Confined to the shard's event loop.
 */
public final class DropReporter {
    /** Reports nothing; for the node's own clients, which are hidden. */
    public static final DropReporter NONE = new DropReporter(new NoOpEvents(), new ActiveTracer());

    private final BrokerEvents events;
    private final ActiveTracer tracing;

    public DropReporter(BrokerEvents events, ActiveTracer tracing) {
        this.events = events;
        this.tracing = tracing;
    }

    /** Reports a message that is dropped in the publish path, without its publisher being notified. */
    public void report(Cause cause, MessageSource source, String publisher, Message message) {
        // A will is logged at any QoS, because its client cannot send it again.
        report(cause, publisher, publisher, message, source == MessageSource.WILL || cause.isLogged(message));
    }

    /** Reports a message that is dropped on its path to a receiver, such as a group or another shard. */
    public void reportUndelivered(Cause cause, String receiver, String publisher, Message message) {
        report(cause, receiver, publisher, message, cause.isLogged(message));
    }

    private void report(Cause cause, String receiver, String publisher, Message message, boolean logged) {
        DropReason label = cause.label();
        count(label, 1);
        if (logged) {
            events.lost(DropReport.of(receiver, cause, 0, message));
        }
        trace(cause, label, publisher, message);
    }

    private void trace(Cause cause, @Nullable DropReason label, String publisher, Message message) {
        Tracer tracer = tracing.get();
        if (tracer == null || label == null) {
            return;
        }
        if (cause.isDelivered()) {
            tracer.notRetained(publisher, message, label);
        } else {
            tracer.dropped(publisher, message, label);
        }
    }

    /** Reports a message that a connection drops instead of sending it. */
    public void reportUnsent(Cause cause, long limit, ClientName receiver, Message message) {
        count(Objects.requireNonNull(cause.label()), 1);
        if (cause.isLogged(message)) {
            events.lost(DropReport.of(receiver.clientId(), cause, limit, message));
        }
        traceUnsent(cause, receiver, message);
    }

    /** Shows in a trace why a connection does not send a message, which is no loss. */
    public void traceUnsent(Cause cause, ClientName receiver, Message message) {
        Tracer tracer = tracing.get();
        if (tracer != null) {
            tracer.dropped(receiver, message, Objects.requireNonNull(cause.label()));
        }
    }

    /** Reports messages that are not at hand. A trace shows them only if an operator has deleted them. */
    public void report(DropReport drop) {
        report(drop, drop.cause().label());
    }

    /** Like {@link #report(DropReport)}, for a cause whose metric label depends on the circumstances. */
    public void report(DropReport drop, @Nullable DropReason label) {
        count(label, (int) drop.count());
        events.lost(drop);
        Tracer tracer = tracing.get();
        if (tracer != null && drop.cause() == Cause.DELETED) {
            tracer.deleted(drop.receiver(), drop.count());
        }
    }

    /** Like {@link #report(DropReport, DropReason)}, for one message that a trace can show. */
    public void report(DropReport drop, DropReason label, String publisher, Message message) {
        report(drop, label);
        trace(drop.cause(), label, publisher, message);
    }

    private void count(@Nullable DropReason label, int count) {
        if (label != null) {
            events.dropped(label, count);
        }
    }
}
