package io.covey.rpc;

import io.covey.broker.query.BucketQueries;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The timeout that the consecutive steps of an operator's query share. A node that does not respond delays every step,
 * so separate timeouts would add up. With up to three steps, the query responds within 2 s.
 */
public final class QueryDeadline {

    /** The timeout of a step that starts after the deadline, which is enough for the nodes that respond. */
    static final int STEP_MILLIS_MIN = 300;

    private final LongSupplier nanos;
    private final long startNanos;

    /** Creates the deadline of a query that starts now. */
    public QueryDeadline() {
        this(System::nanoTime);
    }

    QueryDeadline(LongSupplier nanos) {
        this.nanos = nanos;
        this.startNanos = nanos.getAsLong();
    }

    /** Returns the timeout for a step that starts now. */
    public int stepMillis() {
        long elapsed = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startNanos);
        return (int) Math.max(STEP_MILLIS_MIN, BucketQueries.MILLIS_MAX - elapsed);
    }

    /** Returns whether too little time is left for a step that the query can omit. */
    public boolean isNear() {
        return stepMillis() == STEP_MILLIS_MIN;
    }
}
