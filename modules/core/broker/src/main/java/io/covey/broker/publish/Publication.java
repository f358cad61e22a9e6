package io.covey.broker.publish;

import io.covey.broker.spi.TenantTraffic;
import io.covey.broker.tenant.LocalTenant;
import io.covey.bucket.command.Command.StoreRetained.OnRejection;
import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.QuotaReason;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.protocol.Message;
import io.covey.protocol.topic.SparkplugMetrics;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One message in flight to all its receivers. Receives the results of its bucket commands and notifies its owner.
 * Confined to the shard's event loop.
 *
 * <table><caption>Stages</caption>
 * <tr><td>numbering</td><td>the publisher's bucket assigns a deduplication number (QoS 2 of a persistent session
 * only)</td></tr>
 * <tr><td>retaining</td><td>the topic's bucket stores it (RETAIN only)</td></tr>
 * <tr><td>fan-out</td><td>every bucket with a matching session is sent an append</td></tr>
 * <tr><td>finished</td><td>every bucket has confirmed its append</td></tr></table>
 */
public final class Publication implements Consumer<Result>, QueuedPacket {
    public final Owner owner;
    public final Message message;
    /** The publisher's client id, for No Local. */
    public final String publisher;
    /** The owner's id for this publication: the connection's token, or the number of the outbox entry. */
    public final long token;
    /** The Packet Identifier if the publisher's bucket numbers this publish, otherwise 0. */
    public final int packetId;

    long startedMicros;

    /** Why admission has rejected the message, or null. */
    @Nullable
    Violation violation;
    /** The number by which buckets detect a duplicate; null for a publish that is never resent. */
    @Nullable
    DeduplicationId origin;

    /** The connection's next queued publication on this topic. Used only by {@link PipelinedRetainedWrites}. */
    @Nullable
    Publication nextOfTopic;

    // The neighbours in the list of MixedQosOrder.
    @Nullable
    Publication olderUnconfirmed;

    @Nullable
    Publication newerUnconfirmed;

    /** The tenant whose rates must still allow this publish, or null. */
    @Nullable
    LocalTenant uncharged;
    /** The billing counters of the topic's tenant, if the message comes from outside the broker. */
    @Nullable
    TenantTraffic traffic;
    /** Whether the message is deferred instead of being rejected for its tenant. */
    boolean deferrable;

    /** Whether the tenant lacks capacity for this deferrable message. */
    boolean deferred;

    /** Set from the choice of a deferrable message's path until the end of its fan-out. */
    Deferrals.@Nullable Attempt deferral;
    /** Whether the message is dropped because its tenant is deleted. */
    boolean discarded;
    /** Whether this QoS 0 message must not be queued by sinks, because of its tenant's quota. */
    boolean overQuota;

    /** Whether the publisher's bucket had numbered this QoS 2 publish before. */
    boolean resent;

    /** What the message's Sparkplug birth has declared, or null until its certificate has been read. */
    @Nullable
    SparkplugMetrics sparkplugMetrics = SparkplugMetrics.NONE;
    /** Whether the content is validated when {@link #sparkplugMetrics} is known. */
    boolean validatesLate;

    boolean numbering;
    boolean retaining;
    boolean retained;
    /** Whether the message is dropped because it returned through a ring of bridges. */
    boolean returned;
    /** The delay of a message that is stored in its publisher's bucket instead of being fanned out, otherwise -1. */
    int delaySeconds = -1;

    /** The number of unconfirmed appends. */
    int outstanding;
    /** The number of matching sessions and shards. */
    int matched;
    /** Whether the message was also sent to other shards. */
    boolean channelled;
    /** The limit for which a bucket rejected the message, or null. */
    @Nullable
    QuotaReason refused;

    /** The window that counts this broadcast until all buckets have confirmed it, or null. */
    BroadcastThrottle.@Nullable Window window;
    /** The receivers that {@link #window} has counted in advance. */
    int estimate;
    /** The receivers that the buckets have reported. A bucket's broadcast logs count as one. */
    int receivers;
    /** Set during the fan-out of a tracked message. */
    TrackedPublishes.@Nullable Attempt tracking;

    /** Receives the progress of a publication. All results have been confirmed by the backups. */
    public interface Owner {

        /** The publisher's bucket has assigned the message a number. */
        void numbered(Publication publication, Result.Qos2Received number);

        /** The topic's bucket has stored or rejected the retained message. */
        void retained(Publication publication);

        /** Returns what happens to the topic's old retained value if a limit rejects this one. */
        default OnRejection onRetainedRejection(Publication publication) {
            return OnRejection.KEEP_OLD;
        }

        /** A bucket has queued the message. */
        void appended(Publication publication, Result.Appended appended);

        /** All buckets have confirmed the message. */
        void finished(Publication publication);

        /** Another connection has taken over the publisher's session. */
        void fenced(Publication publication);

        /** Describes the message and its publisher for the rules of sinks. */
        SinkInput sinkInput(Publication publication);

        /** Returns whether the publisher waits for delivery receipts, whatever the topic. */
        default boolean awaitsOutcomes() {
            return false;
        }

        /** Returns whether a full sink may reject the message. */
        default boolean isRejectable() {
            return true;
        }

        /** Returns whether a full sink rejects a message that is otherwise not rejectable, because it is retried. */
        default boolean waitsForFullSink(Publication publication) {
            return false;
        }

        /**
         * Decides about a message that is not rejectable, when both a sink and the storage are full. Returns true, after
         * reporting the loss, if no sink is to get it.
         */
        default boolean dropForSinks(Publication publication) {
            return false;
        }

        /** The message is being sent to a partition without a route for it: for a sink, or for a part of a group. */
        default void sentTo(Publication publication, int partition) {}

        /** Returns the publication that starts next, followed by the publisher's other waiting packets. */
        default Iterator<? extends QueuedPacket> waitingFrom(Publication first) {
            return List.of(first).iterator();
        }
    }

    Publication(
            Owner owner,
            Message message,
            String publisher,
            long token,
            int packetId,
            @Nullable DeduplicationId origin) {
        this.owner = owner;
        this.message = message;
        this.publisher = publisher;
        this.token = token;
        this.packetId = packetId;
        this.origin = origin;
    }

    /** Whether the topic's bucket must store the message before anyone receives it. */
    public boolean awaitsRetaining() {
        return message.retain()
                && !retained
                && !returned
                && !deferred
                && !discarded
                && violation == null
                && !isDelayed();
    }

    public boolean isDeferrable() {
        return deferrable;
    }

    public boolean isOverQuota() {
        return overQuota;
    }

    /** Counts this accepted message for its tenant. */
    public void bill() {
        if (traffic != null) {
            traffic.count(true, message.payload().length);
        }
    }

    boolean isDelayed() {
        return delaySeconds >= 0;
    }

    /** Returns the number by which buckets detect a duplicate, or null. */
    public @Nullable DeduplicationId origin() {
        return origin;
    }

    /** Returns why admission has rejected the message, or null. */
    public @Nullable Violation violation() {
        return violation;
    }

    /** Returns the limit for which the message was rejected, or null. */
    public @Nullable QuotaReason rejection() {
        return refused;
    }

    /** Returns whether a session, a group or a sink has taken the message. A bucket does not report a duplicate. */
    public boolean hasReceivers() {
        return matched > 0;
    }

    /** Returns whether the message was also sent to other shards. */
    public boolean isChannelled() {
        return channelled;
    }

    public void reject(QuotaReason reason) {
        refused = reason;
    }

    /** Clears the rejection before another attempt. */
    public void clearRejection() {
        refused = null;
    }

    /** Makes the next attempt store the retained message again. */
    public void retainAgain() {
        retained = false;
    }

    /** Counts a matching destination, whose result is passed to {@link #confirmed}. */
    public void addDestination() {
        outstanding++;
        matched++;
    }

    /** Records that a bucket has confirmed an append, which the given quota has rejected unless it is null. */
    public void confirmed(@Nullable QuotaReason rejection) {
        refused = refused == null ? rejection : refused;
        outstanding--;
        if (outstanding != 0 || postponesCompletion()) {
            return;
        }

        BroadcastThrottle.Window counting = window;
        window = null;
        try {
            owner.finished(this); // first, so that the owner can hold back the messages behind a rejected one
        } finally {
            if (counting != null) {
                counting.confirmed(this);
            }
        }
    }

    /** Takes the steps that follow the last response of a bucket. Returns whether the publication waits for one. */
    boolean postponesCompletion() {
        return (tracking != null && tracking.postponesCompletion())
                || (deferral != null && deferral.postponesCompletion());
    }

    /** Returns the {@link DeferralFence} for its appends. */
    int fence() {
        return deferral == null ? DeferralFence.NONE : deferral.fence();
    }

    @Override
    public void accept(Result result) {
        if (result instanceof Result.Appended appended) {
            matched += appended.matched();
            receivers += appended.isDuplicate() ? 0 : appended.matched() - Math.max(0, appended.logged() - 1);
            if (tracking != null) {
                tracking.lags(appended.receiptLagMillis());
            }
            owner.appended(this, appended);
            confirmed(appended.refused());
        } else if (result instanceof Result.RetainedStored stored) {
            retaining = false;
            retained = true;
            refused = stored.refused();
            if (deferrable
                    && (refused == QuotaReason.TENANT
                            || refused == QuotaReason.RETAINED_BYTES
                            || refused == QuotaReason.RETAINED_MESSAGES)) {
                deferred = true;
                refused = null;
            }
            owner.retained(this);
        } else if (result instanceof Result.Qos2Received number) {
            numbering = false;
            owner.numbered(this, number);
        } else if (result instanceof Result.Fenced) {
            owner.fenced(this);
        } else {
            throw new IllegalStateException("unexpected result for a publish: " + result);
        }
    }
}
