package io.covey.broker.publish;

import io.covey.broker.registry.SessionHandle;
import io.covey.broker.runtime.DropReporter;
import io.covey.broker.runtime.ShardLimits;
import io.covey.broker.spi.MessageSource;
import io.covey.broker.tenant.LocalTenant;
import io.covey.broker.tenant.ShardTenants;
import io.covey.bucket.model.DropReport.Cause;
import io.covey.bucket.model.QuotaReason;
import io.covey.connection.publish.DelayedTopic;
import io.covey.protocol.Message;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.Namespace;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@link Admission} for the topics of tenants. A publisher that serves many tenants in order is not rejected
 * for one of them: its message moves to that tenant's deferred queue [tenant isolation]. Confined to the shard's event loop.
 */
public final class TenantAdmission {
    static final Violation DELETED = new Violation(ReasonCode.NOT_AUTHORIZED, "the topic's tenant is deleted", false);

    private static final Violation FOREIGN_RESPONSE =
            new Violation(ReasonCode.NOT_AUTHORIZED, "the Response Topic is in another tenant than the Topic Name");

    private final ShardTenants tenants;
    private final ShardLimits limits;
    private final DropReporter drops;
    private final PublishFeatures.Deferral deferral;

    /** How its tenant's quotas apply to a publication. */
    static final class Terms {
        final LocalTenant tenant;
        /** Whether the message comes from outside the broker, so that it counts in the tenant's traffic. */
        boolean billed;
        /** Whether the tenant's rates must still allow the message. */
        boolean uncharged;
        /** Whether the message is deferred instead of being rejected. */
        boolean deferrable;
        /** Whether a matching queue is above its fair share, so that the message must be deferred. */
        boolean deferred;
        /** Whether sinks must not queue this QoS 0 message. */
        boolean overQuota;

        private Terms(LocalTenant tenant) {
            this.tenant = tenant;
        }
    }

    public TenantAdmission(
            ShardTenants tenants, ShardLimits limits, DropReporter drops, PublishFeatures.Deferral deferral) {
        this.deferral = deferral;
        this.tenants = tenants;
        this.limits = limits;
        this.drops = drops;
    }

    /** A backend that replies would otherwise publish into a tenant on behalf of a client outside it. */
    static @Nullable Violation checkResponseTopic(Message message) {
        String response =
                message.properties().isEmpty() ? null : message.properties().string(Property.RESPONSE_TOPIC);
        if (response == null) {
            return null;
        }
        DelayedTopic delayed = response.startsWith("$delayed/") ? DelayedTopic.parse(response) : null;
        String target = delayed == null ? response : delayed.target();
        return Namespace.isScoped(target)
                        && !Namespace.containing(message.topic()).owns(target)
                ? FOREIGN_RESPONSE
                : null;
    }

    /** Rejects or defers a connection's publish, if its tenant requires that. */
    void admit(Publication publication, SessionHandle connection) {
        LocalTenant tenant = tenants.of(publication.message.topic());
        if (tenant == null) {
            return;
        }
        boolean isMember = Namespace.isScoped(publication.publisher);
        Terms terms = new Terms(tenant);
        publication.tenancy = terms;
        terms.uncharged = isMember;
        terms.billed = true;
        // These publishers resend a rejected message ahead of all their others.
        boolean resends = !isMember
                && publication.message.qos() != QoS.AT_MOST_ONCE
                && (publication.source == MessageSource.BRIDGE
                        || connection.name().version() != ProtocolVersion.V5);
        if (tenant.isDeleted()) {
            publication.violation = DELETED;
        } else if (!resends || publication.isDelayed() || !tenants.isEnabled()) {
            rejectIfFull(terms, publication);
        } else if (tenant.isDeferredFull()) {
            publication.refused = QuotaReason.TENANT;
        } else {
            deferIfFull(terms, publication);
        }
    }

    /**
     * Charges or rejects an invalid message that is to become a dead letter. A publisher for many tenants is not rejected,
     * because a dead letter cannot be deferred.
     */
    void admitDeadLetter(Publication publication) {
        LocalTenant tenant = tenants.of(publication.message.topic());
        if (tenant != null && tenant.isDeleted()) {
            publication.violation = DELETED;
        } else if (tenant != null && Namespace.isScoped(publication.publisher)) {
            Terms terms = new Terms(tenant);
            publication.tenancy = terms;
            terms.uncharged = true;
            rejectIfFull(terms, publication);
        }
    }

    /** Returns the quota of queued bytes of a client's tenant, or {@link Long#MAX_VALUE} if there is none. */
    long queuedBytesMax(String clientId) {
        LocalTenant tenant = tenants.of(clientId);
        return tenant == null ? Long.MAX_VALUE : tenant.queuedBytesMax();
    }

    /** Returns whether a topic belongs to a deleted tenant. */
    boolean isDeleted(String topic) {
        LocalTenant tenant = tenants.of(topic);
        return tenant != null && tenant.isDeleted();
    }

    /** Rejects, defers or discards a message that the broker publishes by itself, if its tenant requires that. */
    void admit(Publication publication) {
        LocalTenant tenant = tenants.of(publication.message.topic());
        if (tenant == null) {
            return;
        }
        MessageSource source = publication.source;
        Terms terms = new Terms(tenant);
        publication.tenancy = terms;
        if (tenant.isDeleted() && source == MessageSource.REPUBLISH) {
            discard(publication); // a dead letter would outlast the deletion
        } else if (tenant.isDeleted()) {
            publication.violation = DELETED;
        } else if (source == MessageSource.KAFKA) {
            terms.billed = true;
            rejectIfFull(terms, publication);
        } else if (tenants.isEnabled()
                && (source == MessageSource.REPUBLISH
                        || (source == MessageSource.DELAYED && publication.message.qos() != QoS.AT_MOST_ONCE))) {
            deferIfFull(terms, publication); // the message only moves, so it needs no further space
        }
    }

    /** Decides about a message from a deferred queue. One that has expired is queued nowhere, so it need not wait. */
    void admitDeferred(Publication publication, long nowMillis) {
        LocalTenant tenant = tenantOf(publication);
        if (tenant.isDeleted()) {
            discard(publication);
        } else if (!publication.message.isExpired(nowMillis) && tenant.rejectsAccepted()) {
            publication.refused = QuotaReason.TENANT;
        }
    }

    private LocalTenant tenantOf(Publication publication) {
        return Objects.requireNonNull(tenants.of(publication.message.topic()));
    }

    private void rejectIfFull(Terms terms, Publication publication) {
        if (!mayBeQueued(publication)) {
            keepFromSinksIfFull(terms, publication);
        } else if (terms.tenant.rejectsQueued(publication.isDelayed())) {
            publication.refused = QuotaReason.TENANT;
        }
    }

    private static void keepFromSinksIfFull(Terms terms, Publication publication) {
        terms.overQuota = publication.message.qos() == QoS.AT_MOST_ONCE && terms.tenant.isQueueFull();
    }

    private void deferIfFull(Terms terms, Publication publication) {
        terms.deferrable = true;
        deferral.attach(
                publication,
                terms.tenant.isDeferring() || (mayBeQueued(publication) && terms.tenant.rejectsAccepted()));
        keepFromSinksIfFull(terms, publication);
    }

    private void discard(Publication publication) {
        publication.dropped = true;
        drops.report(Cause.REJECTED_BY_TENANT, MessageSource.REPUBLISH, publication.publisher, publication.message);
    }

    /** Returns whether a message counts towards its tenant's queued bytes. Deleting a retained message always works. */
    private boolean mayBeQueued(Publication publication) {
        Message message = publication.message;
        return publication.isDelayed()
                || (!(message.retain() && message.payload().length == 0)
                        && (message.qos() != QoS.AT_MOST_ONCE
                                || limits.sessionSettings().extensions().queuesQos0()));
    }
}
