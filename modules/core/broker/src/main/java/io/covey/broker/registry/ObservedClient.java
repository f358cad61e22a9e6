package io.covey.broker.registry;

import io.covey.broker.runtime.DropReporter;
import io.covey.broker.spi.BrokerEvents;
import io.covey.broker.spi.ClientName;
import io.covey.broker.spi.Tracer;
import org.jspecify.annotations.Nullable;

/** A connection as metrics, logs and traces see it. */
public interface ObservedClient {
    /** Returns the client's identity. */
    ClientName name();

    /** Returns the receiver of this connection's events. */
    BrokerEvents events();

    /** Returns where the drops of this connection are reported. */
    DropReporter drops();

    /** Returns the tracer, or null if this client is not traced. */
    @Nullable
    Tracer tracer();
}
