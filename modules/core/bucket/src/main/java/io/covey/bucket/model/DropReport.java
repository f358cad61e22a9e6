package io.covey.bucket.model;

import io.covey.protocol.Message;
import io.covey.protocol.topic.EventKind;
import java.util.Locale;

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

    /** Why messages were dropped. Broadcast logs store the names, so do not rename the constants. */
    public enum Cause {
        /** A persistent queue was at its limit of messages. */
        QUEUE_MESSAGES,
        /** A persistent queue was at its limit of bytes. */
        QUEUE_BYTES,
        /** The queue of a transient session was at its limit of messages. */
        TRANSIENT_QUEUE_MESSAGES,
        /** The queue of a transient session was at its limit of bytes. */
        TRANSIENT_QUEUE_BYTES,
        /** A slow consumer that subscribed at QoS 0 was at its limit of unread bytes. */
        UNREAD_BYTES,
        /** The slow consumers of the node together were at their limit of unread bytes. */
        NODE_UNREAD_BYTES,
        /** The message expired. The limit is its lifetime in seconds. */
        MESSAGE_EXPIRED,
        /** The message waited for longer than {@link QueueLimits#secondsMax}. */
        QUEUE_EXPIRED,
        /** The message was evicted from an offline session because the bucket was near its limit of bytes. */
        EVICTED_FOR_BUCKET,
        /** The message was evicted from an offline session because the node was near its memory limit. */
        EVICTED_FOR_NODE,
        /** The message was evicted because the queues on a node's disk had reached their limit of bytes. */
        EVICTED_FOR_DISK,
        /** No node could read the message from its disk, and the operator has accepted the loss. */
        UNREADABLE,
        /** A retained message for a new subscription did not fit into the bucket's limit of bytes. */
        BUCKET_FULL,
        /** A retained message for a new subscription did not fit into the node's memory limit. */
        NODE_FULL,
        /** The message exceeds the client's Maximum Packet Size. */
        TOO_LARGE,
        /** The client is not authorized to receive the topic. */
        NOT_AUTHORIZED,
        /** The session expired. The limit is its Session Expiry Interval in seconds. */
        SESSION_EXPIRED,
        /** The session ended with its connection. */
        SESSION_CLOSED,
        /** The client replaced its session by connecting with Clean Start. */
        CLEAN_START,
        /** An operator deleted the session or purged its queue. */
        DELETED,
        /** The queues of all transient members of a Shared Subscription were full. */
        GROUP_FULL,
        /** A Shared Subscription had no member left that could receive the message. */
        GROUP_ENDED,
        /** The node of a member of a Shared Subscription failed, and QoS 2 forbids delivery to another member. */
        MEMBER_LOST,
        /** The bucket's outbox was at its limit of entries, so messages could not return to their group. */
        OUTBOX_FULL,
        /** The message returned over bridges to the cluster that it came from. The receiver is its publisher. */
        BRIDGE_LOOP,
        /** A client event was not recorded, because too many were waiting to be published. */
        EVENTS_FULL,
        /** A client event did not reach the receivers in a bucket, because a quota rejected it there. */
        EVENT_REJECTED,
        /** A quota rejected a due delayed message until its retry timeout, in seconds. The receiver is its publisher. */
        DELAYED_REJECTED,
        /** The message was evicted because its tenant was above its quota of queued bytes. */
        TENANT_QUOTA,
        /** The dead letters of a declared group were at their limit of bytes, and MQTT forbids another delivery. */
        DEAD_LETTERS_FULL,
        /** The message of an MQTT 3 client was delivered, but not retained. The receiver is its publisher. */
        RETAINED_FULL,
        /** A retained message was deleted, because its update was rejected without notice. The receiver is $retained. */
        RETAINED_DELETED;

        /** Returns the {@code reason} in log lines and in client events. */
        public String reason() {
            return switch (this) {
                case QUEUE_MESSAGES, QUEUE_BYTES, TRANSIENT_QUEUE_MESSAGES, TRANSIENT_QUEUE_BYTES -> "queue_full";
                case UNREAD_BYTES, NODE_UNREAD_BYTES -> "slow_reader";
                case MESSAGE_EXPIRED, QUEUE_EXPIRED -> "expired";
                case EVICTED_FOR_BUCKET, EVICTED_FOR_NODE, EVICTED_FOR_DISK -> "evicted";
                case GROUP_FULL -> "shared_no_room";
                case GROUP_ENDED -> "no_member";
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
        // A sink may republish a message after it has expired.
        long lifetimeMillis = Math.max(0, message.expiresAtMillis() - message.publishedAtMillis());
        return of(receiver, Cause.MESSAGE_EXPIRED, lifetimeMillis / MILLIS_PER_SECOND, message);
    }
}
