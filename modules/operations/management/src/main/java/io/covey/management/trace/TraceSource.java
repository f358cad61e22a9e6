package io.covey.management.trace;

import io.covey.broker.spi.Tracer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Gives tracing access to this node. Thread-safe. */
public interface TraceSource {
    /** Installs the tracer, which stays installed across incarnations. Null disables tracing. */
    void traceBy(@Nullable Tracer tracer);

    /** Returns the incarnations of all members, including this node. Empty while this node is not serving. */
    List<Long> nodes();

    /** Returns the cluster time in milliseconds. */
    long clusterMillis();
}
