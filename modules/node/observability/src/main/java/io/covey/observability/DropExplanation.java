package io.covey.observability;

import io.covey.bucket.model.DropReport;
import io.covey.bucket.model.SessionKind;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.function.ToLongFunction;

/**
 * Explains a {@link DropReport} to the operator.
 *
 * @param reason the value of {@code reason=} in the log line
 * @param limit the configuration key or MQTT property that caused the drop, or the empty string if there is none
 * @param value the value of that limit
 */
record DropExplanation(String reason, String limit, long value, String remedy) {
    static final String EVICTED = "evicted";

    private static final String SESSION_EXPIRY = "mqtt.session.expiry.max";
    private static final String MESSAGE_EXPIRY = "mqtt.message-expiry.max";
    private static final String MEMORY = "mqtt.memory-limit";
    private static final String BUCKET = "mqtt.bucket.bytes";
    private static final String TRANSIENT_MESSAGES = "mqtt.queue.transient-messages";
    private static final String OUTPUT = "mqtt.output-bytes";

    private static final String RAISE = "Raise the limit";
    private static final String CONSUME = "Raise the limit, or check why the subscriber is offline or slow";
    private static final String OFFLINE = "Raise the limit, or delete abandoned sessions with `covey sessions`";

    /** @param limits returns the active value of a configuration key */
    static DropExplanation of(DropReport drop, ToLongFunction<String> limits) {
        long value = drop.limit();
        String reason = drop.cause().reason();
        return switch (drop.cause()) {
            case QUEUE_MESSAGES -> ofQueue(reason, drop, "messages");
            case QUEUE_BYTES -> ofQueue(reason, drop, "bytes");
            case QUEUE_EXPIRED -> ofQueue(reason, drop, "expiry");
            case TRANSIENT_QUEUE_MESSAGES -> new DropExplanation(reason, TRANSIENT_MESSAGES, value, CONSUME);
            case TRANSIENT_QUEUE_BYTES -> new DropExplanation(reason, "mqtt.queue.transient-bytes", value, CONSUME);
            case UNREAD_BYTES -> new DropExplanation(reason, "mqtt.queue.unread-bytes", value, CONSUME);
            case NODE_UNREAD_BYTES, TRANSIENT_QUEUE_MEMORY ->
                new DropExplanation(
                        reason,
                        OUTPUT,
                        limits.applyAsLong(OUTPUT),
                        CONSUME + ". If it is not set, memory was full; see `covey status`");
            case MESSAGE_EXPIRED ->
                ofExpiry(reason, value, limits, MESSAGE_EXPIRY, "MessageExpiryInterval", "publisher");
            case SESSION_EXPIRED -> ofExpiry(reason, value, limits, SESSION_EXPIRY, "SessionExpiryInterval", "client");
            case EVICTED_FOR_BUCKET -> new DropExplanation(reason, BUCKET, value, OFFLINE);
            case EVICTED_FOR_NODE -> new DropExplanation(reason, MEMORY, limits.applyAsLong(MEMORY), OFFLINE);
            case EVICTED_FOR_DISK -> new DropExplanation(reason, "storage.max-size", value, OFFLINE);
            case WITHHELD_FULL ->
                withoutLimit(
                        reason,
                        "The oldest withheld messages are dropped so that they block no publisher. Correct the ACL,"
                                + " or renew the subscription if the change was intended");
            case TENANT_QUOTA ->
                new DropExplanation(
                        reason,
                        "tenants." + Namespace.tenantOf(drop.receiver()) + ".queued-bytes",
                        value,
                        "Raise the tenant's quota; see `covey tenants`");
            case DEAD_LETTERS_FULL ->
                new DropExplanation(
                        reason,
                        "groups.NAME.dead-letter-bytes",
                        value,
                        "Replay or purge the group's dead letters with `covey groups`");
            case RETAINED_FULL ->
                withoutLimit(
                        reason,
                        "They were delivered, but not retained; delete retained messages, or raise mqtt.memory-limit,"
                                + " or mqtt.retained.* if set");
            case RETAINED_DELETED ->
                withoutLimit(
                        reason,
                        "These retained messages were outdated by updates that did not fit; delete other retained"
                                + " messages, or raise mqtt.memory-limit, mqtt.retained.bytes or the tenant's quota");
            case UNREADABLE ->
                withoutLimit(reason, "No replica had them, and storage.recovery=salvage is set; check the disks");
            case BUCKET_FULL -> new DropExplanation(reason, BUCKET, value, RAISE);
            case NODE_FULL -> new DropExplanation(reason, MEMORY, limits.applyAsLong(MEMORY), RAISE);
            case TOO_LARGE ->
                new DropExplanation(reason, "MaximumPacketSize", value, "Raise it in the client's CONNECT");
            case GROUP_FULL -> withoutLimit(reason, "Add members, or make them consume faster");
            case OUTBOX_FULL ->
                new DropExplanation(reason, "OutboxEntries", value, "The limit is fixed; check for overloaded nodes");
            case DELAYED_REJECTED ->
                withoutLimit(reason, "A subscriber's queue or a partition stayed full; free space, or raise its limit");
            case DELAYED_NOT_RETAINED ->
                withoutLimit(
                        reason,
                        "They were delivered, but not retained; delete retained messages, or raise mqtt.memory-limit,"
                                + " mqtt.retained.* if set, or the tenant's retained-bytes");
            case TENANT_NOT_RETAINED ->
                withoutLimit(
                        reason,
                        "They were delivered, but not retained; delete retained messages, or raise the tenant's"
                                + " retained-bytes");
            case EVENTS_FULL ->
                withoutLimit(
                        reason,
                        "Client events arise faster than they are published; check for stalled nodes, or select fewer");
            case EVENT_REJECTED ->
                withoutLimit(
                        reason,
                        "A subscriber's queue is full or above its fair share; resume or delete that subscriber");
            case NOT_AUTHORIZED -> withoutLimit(reason, "Allow the topic in the ACL, or narrow the subscription");
            case SESSION_CLOSED -> withoutLimit(reason, "Use a persistent session to keep messages after a disconnect");
            case CLEAN_START -> withoutLimit(reason, "Connect without Clean Start to resume the session");
            case DELETED -> withoutLimit(reason, "An operator deleted the session or purged its queue");
            case CANCELLED -> withoutLimit(reason, "An operator recalled the messages");
            case GROUP_ENDED ->
                withoutLimit(reason, "Declare the group to keep its messages without members; see `covey groups`");
            case MEMBER_LOST ->
                withoutLimit(
                        reason,
                        "Give the members persistent sessions, or make space for dead letters; see `covey dead-letters`");
            case MEMBER_REJECTED ->
                withoutLimit(reason, "Declare the group with max-deliveries to keep rejected messages as dead letters");
            case CHANNEL_FULL -> withoutLimit(reason, "Check the CPU and the network of the nodes");
            case REJECTED_BY_QUEUE ->
                withoutLimit(reason, "The queue of a subscriber or a sink rejected them; raise its limit");
            case REJECTED_BY_BUCKET ->
                withoutLimit(reason, "A full partition rejected them; raise " + BUCKET + " if set");
            case REJECTED_BY_NODE -> new DropExplanation(reason, MEMORY, limits.applyAsLong(MEMORY), RAISE);
            case REJECTED_BY_STORAGE -> withoutLimit(reason, "Free disk space, or raise storage.max-size");
            case REJECTED_BY_RETAINED ->
                withoutLimit(
                        reason,
                        "They were not retained; delete retained messages, or raise mqtt.memory-limit,"
                                + " or mqtt.retained.* if set");
            case REJECTED_BY_TENANT ->
                withoutLimit(reason, "Their tenant has reached a quota, or is deleted; see `covey tenants`");
            case WILL_DENIED -> withoutLimit(reason, "Allow the will's topic in the ACL");
            case DELAYED_DENIED -> withoutLimit(reason, "They were delayed, and the ACL no longer allows their topic");
            case DENIED_LETTERS_FULL ->
                withoutLimit(
                        reason,
                        "The ACL denies them, and their user has no space for more dead letters; allow the topic, and replay or purge the queue with `covey dead-letters`");
            case USER_DELETED ->
                withoutLimit(reason, "An operator deleted the user of these wills or delayed messages");
            case TOPIC_TOO_LONG -> withoutLimit(reason, "Shorten the client id or the topic");
            case INVALID ->
                withoutLimit(reason, "They are invalid, or their tenant is deleted; see `covey validations`");
            case BRIDGE_LOOP -> withoutLimit(reason, "They came from this cluster; check the bridges' topic rules");
        };
    }

    private static DropExplanation ofQueue(String reason, DropReport drop, String unit) {
        if (TopicFilters.isShared(drop.receiver())) {
            return ofGroup(reason, drop, unit);
        }
        SessionKind kind = SessionKind.of(drop.receiver());
        if (!kind.belongsToBridge()) {
            return new DropExplanation(reason, "mqtt.queue." + unit, drop.limit(), CONSUME);
        }
        String name = kind.nameOf(drop.receiver());
        String key = "bridges." + ClientLog.printable(name) + ".queue-" + unit;
        return new DropExplanation(
                reason, key, drop.limit(), "Raise the limit, or check why the bridge is down or slow");
    }

    /** The report does not say whether a declaration has set the limit, except for the age, which only that can limit. */
    private static DropExplanation ofGroup(String reason, DropReport drop, String unit) {
        return drop.isExpiry()
                ? new DropExplanation(reason, "groups.NAME.max-age", drop.limit(), CONSUME)
                : new DropExplanation(
                        reason,
                        "mqtt.queue." + unit,
                        drop.limit(),
                        CONSUME + ". A declared group may have its own, groups.NAME.max-" + unit);
    }

    /** Names the operator's cap if the interval has reached it, and otherwise the interval that the client asked for. */
    private static DropExplanation ofExpiry(
            String reason, long seconds, ToLongFunction<String> limits, String key, String property, String chosenBy) {
        long cap = limits.applyAsLong(key);
        return seconds >= cap
                ? new DropExplanation(reason, key, cap, RAISE)
                : new DropExplanation(reason, property, seconds, "Raise it in the " + chosenBy);
    }

    private static DropExplanation withoutLimit(String reason, String remedy) {
        return new DropExplanation(reason, "", 0, remedy);
    }

    /** Returns the reason and the limit as {@code key=value} pairs. */
    String fields() {
        return "reason=" + reason + (limit.isEmpty() ? "" : " limit=" + limit + " value=" + value);
    }
}
