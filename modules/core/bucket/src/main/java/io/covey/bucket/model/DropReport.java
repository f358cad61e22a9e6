package io.covey.bucket.model;

import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.EventKind;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reports QoS 1 or 2 messages that the broker accepted and then dropped for one receiver. It is input for the log, and
 * not part of a bucket's state.
 *
 * @param receiver the client id of the session, or the filter of the Shared Subscription
 * @param limit the value of the limit that {@code cause} names, or 0 if the cause names none
 * @param topic the topic of one of the messages, or the empty string if it is not known
 */
public record DropReport(String receiver, Cause cause, long limit, String topic, long count) {
    private static final long MILLIS_PER_SECOND = 1_000;

    /**
     * Why messages were dropped. The metric label, the reason in the log and the remedy follow from it. Broadcast logs
     * store the names, so do not rename the constants.
     */
    public enum Cause {
        /** A persistent queue was at its limit of messages. */
        QUEUE_MESSAGES(DropReason.QUEUE_FULL),
        /** A persistent queue was at its limit of bytes. */
        QUEUE_BYTES(DropReason.QUEUE_FULL),
        /** The queue of a transient session was at its limit of messages. */
        TRANSIENT_QUEUE_MESSAGES(DropReason.QUEUE_FULL),
        /** The queue of a transient session was at its limit of bytes. */
        TRANSIENT_QUEUE_BYTES(DropReason.QUEUE_FULL),
        /** The queues of transient sessions had used up the node's memory for unread bytes. */
        TRANSIENT_QUEUE_MEMORY(DropReason.QUEUE_FULL),
        /** A slow consumer that subscribed at QoS 0 was at its limit of unread bytes. */
        UNREAD_BYTES(DropReason.SLOW_READER),
        /** The slow consumers of the node together were at their limit of unread bytes. */
        NODE_UNREAD_BYTES(DropReason.SLOW_READER),
        /** The message expired. The limit is its lifetime in seconds. */
        MESSAGE_EXPIRED(DropReason.EXPIRED),
        /** The message waited for longer than {@link QueueLimits#secondsMax}. */
        QUEUE_EXPIRED(DropReason.EXPIRED),
        /** The message was evicted from an offline session because the bucket was near its limit of bytes. */
        EVICTED_FOR_BUCKET(DropReason.ABSENT_SESSION),
        /** The message was evicted from an offline session because the node was near its memory limit. */
        EVICTED_FOR_NODE(DropReason.ABSENT_SESSION),
        /** The message was evicted because the queues on a node's disk had reached their limit of bytes. */
        EVICTED_FOR_DISK(DropReason.ABSENT_SESSION),
        /** A withheld message was dropped for lack of space. Only the log has this cause. */
        WITHHELD_FULL(null),
        /** No node could read the message from its disk, and the operator has accepted the loss. */
        UNREADABLE(null),
        /** A retained message for a new subscription did not fit into the bucket's limit of bytes. */
        BUCKET_FULL(DropReason.QUEUE_FULL),
        /** A retained message for a new subscription did not fit into the node's memory limit. */
        NODE_FULL(DropReason.QUEUE_FULL),
        /** The message exceeds the client's Maximum Packet Size. */
        TOO_LARGE(DropReason.TOO_LARGE),
        /** The client is not authorized to receive the topic. */
        NOT_AUTHORIZED(DropReason.NOT_AUTHORIZED),
        /** The session expired. The limit is its Session Expiry Interval in seconds. */
        SESSION_EXPIRED(null),
        /** The session ended with its connection. */
        SESSION_CLOSED(null),
        /** The client replaced its session by connecting with Clean Start. */
        CLEAN_START(null),
        /** An operator deleted the session or purged its queue. */
        DELETED(DropReason.DELETED),
        /** An operator recalled the message. */
        CANCELLED(DropReason.DELETED),
        /** The queues of all transient members of a Shared Subscription were full. */
        GROUP_FULL(DropReason.SHARED_NO_ROOM),
        /** A Shared Subscription had no member left that could receive the message. */
        GROUP_ENDED(null),
        /** The node of a member of a Shared Subscription failed, and QoS 2 forbids delivery to another member. */
        MEMBER_LOST(null),
        /** A member of a Shared Subscription without dead letters rejected the message, which forbids another delivery. */
        MEMBER_REJECTED(null),
        /** The bucket's outbox was at its limit of entries, so messages could not return to their group. */
        OUTBOX_FULL(DropReason.OUTBOX_FULL),
        /** The message returned over bridges to the cluster that it came from. The receiver is its publisher. */
        BRIDGE_LOOP(DropReason.BRIDGE_LOOP),
        /** A client event was not recorded, because too many were waiting to be published. */
        EVENTS_FULL(DropReason.OUTBOX_FULL),
        /** A client event did not reach the receivers in a bucket, because a quota rejected it there. */
        EVENT_REJECTED(null),
        /** A quota rejected a due delayed message until its retries ended. The receiver is its publisher. */
        DELAYED_REJECTED(DropReason.DELAYED_REJECTED),
        /** The message was evicted because its tenant was above its quota of queued bytes. */
        TENANT_QUOTA(DropReason.ABSENT_SESSION),
        /** The dead letters of a declared group were at their limit of bytes, and MQTT forbids another delivery. */
        DEAD_LETTERS_FULL(null),
        /** A will or an MQTT 3 message was delivered, but not retained. The receiver is its publisher. */
        RETAINED_FULL(DropReason.RETAINED_FULL),
        /** A retained message was deleted, because its update was rejected without notice. The receiver is $retained. */
        RETAINED_DELETED(DropReason.RETAINED_DELETED),
        /** A QoS 0 message was for another shard or node that is not keeping up. */
        CHANNEL_FULL(DropReason.CHANNEL_FULL),

        // The causes below concern a publisher that cannot be notified. It is the receiver in the report.

        /** The queue of a session, a group or a sink rejected the message. */
        REJECTED_BY_QUEUE(DropReason.QUEUE_FULL),
        /** A bucket at its limit of bytes rejected the message. */
        REJECTED_BY_BUCKET(DropReason.BUCKET_FULL),
        /** A node at its memory limit rejected the message. */
        REJECTED_BY_NODE(DropReason.NODE_FULL),
        /** A node with a full disk rejected the message. */
        REJECTED_BY_STORAGE(DropReason.STORAGE_FULL),
        /** The limits of retained messages rejected the message. */
        REJECTED_BY_RETAINED(DropReason.RETAINED_FULL),
        /** The message's tenant has reached a quota, or is deleted. */
        REJECTED_BY_TENANT(DropReason.TENANT_QUOTA),
        /** The message was delivered, but not retained, because its tenant has reached its quota of retained bytes. */
        TENANT_NOT_RETAINED(DropReason.TENANT_QUOTA),
        /** A due delayed message was delivered, but a quota kept it from being retained until its retries ended. */
        DELAYED_NOT_RETAINED(DropReason.DELAYED_REJECTED),
        /** The ACL denies a will that is due. */
        WILL_DENIED(DropReason.NOT_AUTHORIZED),
        /** The ACL denies a delayed message that is due. */
        DELAYED_DENIED(DropReason.NOT_AUTHORIZED),
        /** A topic that the broker has derived from another name is too long. */
        TOPIC_TOO_LONG(DropReason.TOO_LARGE),
        /** The message has failed admission or a validation. */
        INVALID(DropReason.INVALID),
        /** The ACL denies an MQTT 3 message, and its user's dead letters have reached their share. */
        DENIED_LETTERS_FULL(DropReason.NOT_AUTHORIZED),
        /** The user of a will or a delayed message that is due has been deleted. */
        USER_DELETED(DropReason.DELETED);

        private final @Nullable DropReason label;

        Cause(@Nullable DropReason label) {
            this.label = label;
        }

        /** Returns the cause for a message that a quota has rejected, and whose publisher cannot be notified. */
        public static Cause of(QuotaReason quota) {
            return switch (quota) {
                case QUEUE, BACKLOG, SESSIONS, RECEIPTS -> REJECTED_BY_QUEUE;
                case BUCKET, QOS2 -> REJECTED_BY_BUCKET;
                case NODE -> REJECTED_BY_NODE;
                case TENANT -> REJECTED_BY_TENANT;
                case STORAGE -> REJECTED_BY_STORAGE;
                case DELAYED_MESSAGES, RETIRED -> DELAYED_REJECTED;
                case RETAINED_MESSAGES, RETAINED_BYTES -> REJECTED_BY_RETAINED;
            };
        }

        /** Returns the metric label, or null if no label follows from the cause alone. Such a drop is only logged. */
        public @Nullable DropReason label() {
            return label;
        }

        /** Returns whether only the retained store has lost the message, and its subscribers get it. */
        public boolean isDelivered() {
            return this == RETAINED_FULL || this == TENANT_NOT_RETAINED || this == DELAYED_NOT_RETAINED;
        }

        /** Returns whether the drop of this message is logged. QoS 0 promises no delivery, and may be dropped in floods. */
        public boolean isLogged(Message message) {
            return message.qos() != QoS.AT_MOST_ONCE
                    || this == BRIDGE_LOOP
                    || this == RETAINED_FULL
                    || this == RETAINED_DELETED;
        }

        /** Returns the {@code reason} in log lines and in client events. */
        public String reason() {
            return switch (this) {
                case QUEUE_MESSAGES, QUEUE_BYTES, TRANSIENT_QUEUE_MESSAGES, TRANSIENT_QUEUE_BYTES -> "queue_full";
                case UNREAD_BYTES, NODE_UNREAD_BYTES, TRANSIENT_QUEUE_MEMORY -> "slow_reader";
                case MESSAGE_EXPIRED, QUEUE_EXPIRED -> "expired";
                case EVICTED_FOR_BUCKET, EVICTED_FOR_NODE, EVICTED_FOR_DISK -> "evicted";
                case GROUP_FULL -> "shared_no_room";
                case GROUP_ENDED -> "no_member";
                case REJECTED_BY_QUEUE,
                        REJECTED_BY_BUCKET,
                        REJECTED_BY_NODE,
                        REJECTED_BY_STORAGE,
                        REJECTED_BY_RETAINED,
                        REJECTED_BY_TENANT,
                        TENANT_NOT_RETAINED,
                        DELAYED_NOT_RETAINED,
                        WILL_DENIED,
                        DELAYED_DENIED,
                        TOPIC_TOO_LONG -> Objects.requireNonNull(label).name().toLowerCase(Locale.ROOT);
                default -> name().toLowerCase(Locale.ROOT);
            };
        }
    }

    public boolean isExpiry() {
        return cause == Cause.MESSAGE_EXPIRED || cause == Cause.QUEUE_EXPIRED;
    }

    public boolean isOverflow() {
        return cause == Cause.QUEUE_MESSAGES || cause == Cause.QUEUE_BYTES;
    }

    /** Returns whether a full node has evicted the messages. */
    public boolean isEviction() {
        return cause == Cause.EVICTED_FOR_BUCKET || cause == Cause.EVICTED_FOR_NODE || cause == Cause.EVICTED_FOR_DISK;
    }

    /** Returns a report with the same cause for another receiver and count. */
    public DropReport forReceiver(String other, long messages) {
        return new DropReport(other, cause, limit, topic, messages);
    }

    /** Returns the report for one message. */
    public static DropReport of(String receiver, Cause cause, long limit, Message message) {
        return new DropReport(receiver, cause, limit, message.topic(), 1);
    }

    /** Returns the report for one lost client event, which has no single receiver. */
    public static DropReport ofEvent(Cause cause, EventKind kind) {
        return new DropReport("$events", cause, 0, kind.topic(), 1);
    }

    /** Returns the report for a message whose Message Expiry Interval has passed. */
    public static DropReport expired(String receiver, Message message) {
        return of(receiver, Cause.MESSAGE_EXPIRED, lifetimeSeconds(message), message);
    }

    /** Returns the limit for {@link Cause#MESSAGE_EXPIRED}. */
    public static long lifetimeSeconds(Message message) {
        // A sink may republish a message after it has expired.
        long lifetimeMillis = Math.max(0, message.expiresAtMillis() - message.publishedAtMillis());
        return lifetimeMillis / MILLIS_PER_SECOND;
    }
}
