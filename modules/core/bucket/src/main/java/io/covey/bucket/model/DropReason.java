package io.covey.bucket.model;

import java.util.Objects;

/** The metric label of messages that were dropped without their publisher being notified; see {@link DropReport.Cause}. */
public enum DropReason {
    /**
     * A session's queue was full, so the new or the oldest message was dropped. Counted on the node that owns the
     * queue.
     */
    QUEUE_FULL,
    /**
     * The message was evicted from an offline session, to make space for new messages or because limits were lowered.
     */
    ABSENT_SESSION,
    /** The message expired before it was sent. */
    EXPIRED,
    /** A QoS 0 message for a slow consumer. */
    SLOW_READER,
    /** The message exceeds the client's Maximum Packet Size. */
    TOO_LARGE,
    /** The ACL denies the message to the receiving client, or a will to its client. */
    NOT_AUTHORIZED,
    /** A QoS 0 message for another shard or node that is not keeping up. */
    CHANNEL_FULL,
    /** No member of a Shared Subscription had capacity for the message. */
    SHARED_NO_ROOM,
    /** A will, or a retained QoS 0 message, whose bucket was full. */
    BUCKET_FULL,
    /** A will, or a retained QoS 0 message, whose bucket's node had reached its memory limit. */
    NODE_FULL,
    /** A retained will, or a retained QoS 0 message, that exceeded the retained message limits. */
    RETAINED_FULL,
    /** A retained message was deleted, because a limit rejected its update and the publisher was not notified. */
    RETAINED_DELETED,
    /** A node's disk is full. */
    STORAGE_FULL,
    /** A will that exceeded the limit of pending wills. */
    OUTBOX_FULL,
    /** A QoS 0 message that exceeded its publisher's rate limit. */
    PUBLISH_RATE,
    /** The message left the cluster through a bridge and returned through other brokers' bridges. */
    BRIDGE_LOOP,
    /** A delayed QoS 0 message that could not be stored, or a due one that a quota rejected until its retry timeout. */
    DELAYED_REJECTED,
    /** A message failed validation, and has no publisher that could be notified. */
    INVALID,
    /** A will or a QoS 0 message exceeded a quota of its tenant. */
    TENANT_QUOTA,
    /** A transient session ended, because a full node disconnected its client. Other disconnects are only logged. */
    SESSION_CLOSED,
    /** An operator deleted a session or a tenant, purged a queue, or recalled a message. */
    DELETED;

    /** Returns the label for a message that a quota has rejected, and whose publisher cannot be notified. */
    public static DropReason of(QuotaReason quota) {
        return Objects.requireNonNull(DropReport.Cause.of(quota).label());
    }
}
