package io.covey.it.ledger;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * A destination of messages in the {@link MessageLedger}: a session, a shared group or the target of a sink.
 *
 * @param feature the row of the ledger's table that includes this receiver
 * @param ready whether the receiver currently accepts messages, so that it must not wait for a stored one
 */
@NullMarked
public record LedgerReceiver(String feature, String name, Guarantee guarantee, BooleanSupplier ready) {
    /** What Covey promises in addition to delivery. */
    public enum Guarantee {
        /** Each stream in order, and QoS 2 exactly once. */
        ORDERED,
        /** QoS 2 exactly once. */
        UNORDERED,
        /** Each stream in order, with duplicates at any QoS. */
        AT_LEAST_ONCE
    }
}
