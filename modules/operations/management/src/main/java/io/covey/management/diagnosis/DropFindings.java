package io.covey.management.diagnosis;

import io.covey.api.ValidationsApi.InvalidMessage;
import io.covey.api.ValidationsApi.InvalidSample;
import io.covey.api.ValidationsApi.ValidationView;
import io.covey.api.binding.PayloadData;
import io.covey.broker.tenant.TenantQuota;
import io.covey.broker.tenant.TenantReport;
import io.covey.broker.tenant.TenantResource;
import io.covey.broker.tenant.TenantStatus;
import io.covey.bucket.model.DropReason;
import io.covey.observability.ClientHistory;
import io.covey.protocol.topic.Namespace;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;

/** Explains dropped messages by the reasons that the nodes have recorded. */
public final class DropFindings {
    /** Long enough for a device that reports every few minutes, and short enough for a fix to show. */
    static final Duration RECENT = Duration.ofMinutes(15);

    /** Why messages were dropped, and what to do about it. The dashboard has the same texts. */
    public record Cause(String why, String remedy) {}

    private DropFindings() {}

    /** Adds the exhausted quotas of the tenant of the topic or client. */
    static void addTenantQuotas(ClientDiagnostics facts, Findings findings) {
        String tenant = Namespace.tenantOf(facts.topic == null ? facts.client : facts.topic);
        TenantReport report = facts.tenants;
        if (report == null || tenant.isEmpty()) {
            return;
        }
        TenantStatus status = report.of(tenant);
        if (!status.aboveShareOf().isEmpty()) {
            findings.add(Finding.TENANT_SHARE, "tenant", tenant, "queue", status.aboveShareOf());
        }
        if (status.shared().deferredMessages() > 0) {
            findings.add(
                    Finding.TENANT_DEFERRED,
                    "tenant",
                    tenant,
                    "deferred",
                    Long.toString(status.shared().deferredMessages()));
        }
        TenantQuota quota = report.quotas().of(tenant);
        for (TenantResource resource : TenantResource.values()) {
            if (status.isLimited(resource, quota)) {
                findings.add(
                        Finding.TENANT_QUOTA,
                        "tenant",
                        tenant,
                        "quota",
                        resource.label(),
                        "limit",
                        Long.toString(quota.of(resource)));
            }
        }
    }

    /** Adds every full node, since any of them may hold the partition of a session or a topic. */
    static void addFullNodes(ClientDiagnostics facts, Findings findings) {
        facts.rejectedKinds.forEach(
                (node, kinds) -> findings.add(Finding.MEMORY_FULL, "node", node, "kinds", String.join(", ", kinds)));
    }

    public static Cause causeOf(DropReason reason) {
        return switch (reason) {
            case QUEUE_FULL ->
                new Cause(
                        "the queue of a session or a group was full",
                        "Make the clients with dropped messages consume faster, or raise the limit that the log names, such as mqtt.queue.messages");
            case ABSENT_SESSION ->
                new Cause(
                        "they were evicted from offline sessions to free space",
                        "Delete abandoned sessions, or raise the limit that the log names for these drops");
            case EXPIRED ->
                new Cause(
                        "they expired before they could be sent",
                        "Raise the Message Expiry Interval or the limit that the log names, or make the clients connect more often");
            case SLOW_READER ->
                new Cause(
                        "a subscriber read QoS 0 messages too slowly",
                        "Subscribe and publish at QoS 1, or make the client read faster");
            case TOO_LARGE ->
                new Cause(
                        "they exceed the Maximum Packet Size of a subscriber",
                        "Raise that limit in the client, or publish smaller messages");
            case NOT_AUTHORIZED ->
                new Cause(
                        "the ACL denies them to a subscriber, or denies a will",
                        "Narrow the subscription, or allow the topic in the ACL");
            case CHANNEL_FULL ->
                new Cause(
                        "another node or event loop could not keep up with QoS 0 messages",
                        "Check the CPU and the network of the nodes, or publish at QoS 1");
            case SHARED_NO_ROOM ->
                new Cause(
                        "no member of a Shared Subscription had capacity",
                        "Add members, or subscribe and publish at QoS 1");
            case BUCKET_FULL ->
                new Cause("the partition of a will or a retained QoS 0 message was full", "Raise mqtt.bucket.bytes");
            case NODE_FULL ->
                new Cause(
                        "the node of a will or a retained QoS 0 message was at its memory limit",
                        "Raise mqtt.memory-limit, or add nodes");
            case RETAINED_FULL ->
                new Cause(
                        "the limits of retained messages were reached",
                        "Delete stale retained messages, or raise mqtt.memory-limit, or mqtt.retained.* if set");
            case RETAINED_DELETED ->
                new Cause(
                        "outdated retained messages were deleted, because their updates did not fit",
                        "Delete unused retained messages, or raise mqtt.memory-limit, mqtt.retained.bytes or the quota of their tenant");
            case DELETED ->
                new Cause(
                        "an operator recalled them, deleted their session or purged its queue",
                        "The audit log names the operator");
            case STORAGE_FULL -> new Cause("the disk of a node was full", "Free disk space, or enlarge the volume");
            case SESSION_CLOSED ->
                new Cause(
                        "a full node disconnected clients with clean sessions",
                        "Make the clients consume faster, or use persistent sessions");
            case OUTBOX_FULL ->
                new Cause(
                        "a partition had too many pending client events or operations",
                        "Check for stalled or full nodes, or select fewer client events");
            case PUBLISH_RATE ->
                new Cause(
                        "a publisher of QoS 0 messages exceeded its rate limit",
                        "Slow the client down, or raise mqtt.client.message-rate or mqtt.client.byte-rate");
            case BRIDGE_LOOP ->
                new Cause(
                        "they returned through the bridges of other brokers",
                        "Change the topics of the bridges, so that they form no loop");
            case DELAYED_REJECTED ->
                new Cause(
                        "a quota kept delayed messages from being stored, queued or retained",
                        "Cancel delayed messages, empty full queues, or delete retained messages. The log says whether a due QoS 1 or 2 message was delivered");
            case TENANT_QUOTA ->
                new Cause(
                        "their tenant had reached a quota. At retained-bytes, a will is delivered, but not retained",
                        "Raise the quota that covey tenants shows, or reduce the tenant's load");
            case INVALID ->
                new Cause(
                        "a validation rejected them, and the publisher could not be notified",
                        "Correct the payloads; covey validations shows them");
        };
    }

    /** Adds the messages that the client's Clean Start has discarded. Only a recent loss can be the verdict. */
    static void addCleanStart(ClientDiagnostics facts, Findings findings) {
        ClientHistory.Discard discard = facts.discard;
        if (discard != null) {
            boolean preparedAgain =
                    facts.session != null && facts.session.session().prepared();
            findings.add(
                    discard.ageMillis() < RECENT.toMillis() && !preparedAgain
                            ? Finding.CLEAN_START
                            : Finding.CLEAN_START_EARLIER,
                    "at",
                    Instant.ofEpochMilli(System.currentTimeMillis() - discard.ageMillis())
                            .toString(),
                    "dropped",
                    Long.toString(discard.messages()));
        }
    }

    /** Adds the drops of the whole cluster. They are no verdict, because they may concern other clients. */
    static void addRecentDrops(ClientDiagnostics facts, Findings findings) {
        for (DropReason reason : DropReason.values()) {
            String label = reason.name().toLowerCase(Locale.ROOT);
            Long count = facts.recentDrops.get(label);
            if (count != null) {
                Cause cause = causeOf(reason);
                findings.add(
                        Finding.RECENT_DROPS,
                        "dropped",
                        count.toString(),
                        "dropReason",
                        label,
                        "dropCause",
                        cause.why(),
                        "dropRemedy",
                        cause.remedy());
            }
        }
    }

    /** Adds the recently rejected messages that the client has published, or would have received. */
    static void addInvalidMessages(ClientDiagnostics facts, Findings findings) {
        addInvalid(facts.ownInvalid, Finding.PUBLISHES_INVALID, facts, findings);
        addInvalid(facts.expectedInvalid, Finding.INVALID_DROPPED, facts, findings);
    }

    private static void addInvalid(
            List<ValidationView> validations, Finding finding, ClientDiagnostics facts, Findings findings) {
        Instant since = Instant.now().minus(RECENT);
        for (ValidationView validation : validations) {
            validation.failures().stream()
                    .filter(failure ->
                            failure.sample().rejected() && failure.at().isAfter(since))
                    .findFirst()
                    .ifPresent(latest -> add(finding, validation.name(), latest, facts.hidesPayloads, findings));
        }
    }

    private static void add(
            Finding finding, String validation, InvalidMessage latest, boolean hidesPayloads, Findings findings) {
        InvalidSample sample = latest.sample();
        findings.add(
                finding,
                "validation",
                validation,
                "publisher",
                sample.clientId(),
                "invalidTopic",
                sample.topic(),
                "times",
                Long.toString(sample.count()),
                "at",
                latest.at().toString(),
                "detail",
                hidesPayloads ? PayloadData.HIDDEN : sample.detail());
    }
}
