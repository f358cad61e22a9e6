package io.covey.broker.sink;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.spi.SinkTracer;
import io.covey.bucket.command.Command;
import io.covey.bucket.model.QuotaReason;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Evaluates the rules of sinks for the publishes of one shard. Called on its event loop, so it must not block. */
public interface SinkRouter {
    /** Returns whether any sink selects from this topic. */
    boolean matches(String topic);

    /** Returns the client events that sinks select; see {@link io.covey.protocol.topic.EventTopics#interestOf}. Thread-safe. */
    default int eventInterest() {
        return 0;
    }

    /**
     * Evaluates the rules that the preceding call of {@link #matches} has found.
     *
     * @param rows receives the output
     * @param tracer receives the outcome of each rule; null while no trace is running
     * @return the reason if a sink with output is full, otherwise null
     */
    @Nullable
    QuotaReason evaluate(SinkInput input, List<Command.AppendToSinks.Row> rows, @Nullable SinkTracer tracer);

    /** Returns the name of a full sink that selects from this topic and rejects publishes, or null. */
    default @Nullable String fullSink(String topic) {
        return null;
    }

    /** Counts a row of this sink that a quota has kept from its queue. */
    default void rejected(String sink) {}

    /** Returns whether a sink that selects from this topic rejects the rows of the topic's tenant. */
    default boolean isFullForTenant(String topic) {
        return false;
    }
}
