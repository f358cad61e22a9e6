package io.covey.broker.publish;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.tenant.Remainder;
import io.covey.connection.settings.SessionSettings;
import org.jspecify.annotations.Nullable;

/** The optional features that {@link Admission} lets attach a {@link StageHook}, in this order. */
public record PublishFeatures(Receipts receipts, Sparkplug sparkplug, Deferral deferral, Capacity capacity) {
    /** Delivery receipts and sender properties. */
    public interface Receipts {
        /** Returns the publication, or one with the stamped message. That may have a violation or a rejection. */
        Publication stamp(Publication publication, SessionSettings.Extensions settings);

        /** Attaches to a publication whose message is tracked. */
        void attach(Publication publication);

        /** Attaches to an accepted REST publish, if its message id makes it idempotent. */
        void deduplicate(Publication publication);
    }

    /** The certificates and aliases of a Sparkplug-aware broker. */
    public interface Sparkplug {
        /**
         * Attaches to a Sparkplug message. Returns whether it will look up the birth that names the message's aliases.
         *
         * @param connection null unless a connection publishes the message
         */
        boolean attach(Publication publication, @Nullable SessionHandle connection, Admission admission);
    }

    /** The deferred queues of tenants. */
    public interface Deferral {
        /** Attaches to a message that is deferred instead of being rejected, now if its tenant is {@code full}. */
        void attach(Publication publication, boolean full);

        /** Attaches to a message from a deferred queue that only some queues lack. Returns whether it could. */
        boolean attachRemainder(Publication publication, Remainder remainder);
    }

    /** The rejection of publishes for large or full queues. */
    public interface Capacity {
        /** Attaches to a publication that its publisher can retry, if its queues must be measured first. */
        void attach(Publication publication);

        /** Reports that a full queue has rejected a connection's publish, so that its retries are measured. */
        void rejectedByQueue(Publication publication);
    }
}
