package io.covey.broker.runtime;

import io.covey.broker.spi.Tracer;
import org.jspecify.annotations.Nullable;

/** Holds a shard's tracer while a trace is running. Confined to the shard's event loop. */
public final class ActiveTracer {
    private @Nullable Tracer tracer;

    /** Returns the tracer, or null while no trace is running. */
    public @Nullable Tracer get() {
        return tracer;
    }

    public void set(@Nullable Tracer now) {
        tracer = now;
    }
}
