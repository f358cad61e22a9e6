package io.covey.management.trace;

import io.covey.bucket.model.DropReason;
import io.covey.protocol.ReasonCode;
import java.util.Locale;

/** The English descriptions of reason codes and drop reasons in traces. */
final class TraceReasons {
    private TraceReasons() {}

    static String plain(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Describes why the broker or a client rejected a packet. */
    static String of(ReasonCode reason) {
        return switch (reason) {
            case NOT_AUTHORIZED -> "not authorized";
            case BAD_USER_NAME_OR_PASSWORD -> "wrong user name or password";
            case QUOTA_EXCEEDED -> "a limit is reached";
            case SERVER_BUSY, SERVER_UNAVAILABLE -> "this node is temporarily unavailable";
            default -> plain(reason);
        };
    }

    /** Describes why a connection was closed. */
    static String ofEnd(ReasonCode reason) {
        return switch (reason) {
            case SUCCESS -> "the client disconnected";
            case DISCONNECT_WITH_WILL -> "the client disconnected and requested its Will Message";
            case UNSPECIFIED_ERROR -> "the connection was lost";
            case SESSION_TAKEN_OVER -> "a new connection with the same client id took over the session";
            case KEEP_ALIVE_TIMEOUT -> "no packet arrived within 1.5 times the Keep Alive";
            case ADMINISTRATIVE_ACTION -> "an operator disconnected the client";
            case USE_ANOTHER_SERVER -> "a rebalance closed the connection";
            case SERVER_SHUTTING_DOWN, SERVER_BUSY, SERVER_UNAVAILABLE -> "this node closed its connections";
            default -> "closed: " + plain(reason);
        };
    }

    /** Describes why a message was dropped before it reached a session. */
    static String of(DropReason reason) {
        return switch (reason) {
            case CHANNEL_FULL -> "the channel to another event loop or node is full (QoS 0)";
            case SHARED_NO_ROOM -> "no member of the Shared Subscription has capacity";
            case INVALID -> "the message is invalid";
            case BRIDGE_LOOP -> "the message returned through a bridge loop";
            default -> plain(reason);
        };
    }

    /** Describes why a message was dropped from a session's queue. */
    static String ofQueue(DropReason reason) {
        return switch (reason) {
            case QUEUE_FULL -> "dropped: the queue is full (mqtt.queue)";
            case EXPIRED -> "dropped: expired in the queue";
            case RETAINED_DELETED -> "dropped: the topic's old retained message, because this update was not retained";
            case ABSENT_SESSION -> "dropped: evicted from an offline session to free memory";
            default -> "dropped: " + plain(reason);
        };
    }

    /** Describes why a connection dropped a message instead of sending it. */
    static String ofConnection(DropReason reason) {
        return switch (reason) {
            case SLOW_READER -> "dropped: slow consumer, and the QoS 0 buffer is full";
            case QUEUE_FULL -> "dropped: the client does not acknowledge, and its queue is full (mqtt.queue)";
            case EXPIRED -> "dropped: expired before it could be sent";
            case TOO_LARGE -> "dropped: larger than the client's Maximum Packet Size";
            case NOT_AUTHORIZED -> "dropped: the ACL denies the client this topic";
            default -> plain(reason);
        };
    }
}
