package io.covey.management;

import io.covey.broker.DropReason;
import io.covey.bucket.QueueObserver;
import io.covey.connection.ConnectionEvent;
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
            case NOT_AUTHORIZED -> "access rules or missing credentials forbid it";
            case BAD_USER_NAME_OR_PASSWORD -> "wrong user name or password";
            case QUOTA_EXCEEDED -> "a limit is reached";
            case SERVER_BUSY, SERVER_UNAVAILABLE -> "this node cannot serve it at the moment";
            default -> plain(reason);
        };
    }

    /** Describes why a connection was closed. */
    static String ofEnd(ReasonCode reason) {
        return switch (reason) {
            case SUCCESS -> "the client has disconnected";
            case DISCONNECT_WITH_WILL -> "the client has disconnected, and wants its Will published";
            case UNSPECIFIED_ERROR -> "the network connection broke off";
            case SESSION_TAKEN_OVER -> "another connection with the same client id has taken its place";
            case KEEP_ALIVE_TIMEOUT -> "it sent nothing for one and a half times its Keep Alive";
            case ADMINISTRATIVE_ACTION -> "an operator has disconnected it";
            case SERVER_SHUTTING_DOWN, SERVER_BUSY, SERVER_UNAVAILABLE, USE_ANOTHER_SERVER ->
                "this node has ended its connections";
            default -> "ended: " + plain(reason);
        };
    }

    /** Describes why a message was dropped before it reached a session. */
    static String of(DropReason reason) {
        return switch (reason) {
            case CHANNEL_FULL -> "another event loop or node does not keep up, and it is of QoS 0";
            case SHARED_NO_ROOM -> "no member of the Shared Subscription has room";
            case BRIDGE_LOOP -> "it had left the cluster by a bridge, and came back";
            default -> plain(reason);
        };
    }

    /** Describes why a message was dropped from a session's queue. */
    static String of(QueueObserver.Loss loss) {
        return switch (loss) {
            case QUEUE_FULL -> "dropped: the queue is full (mqtt.queue)";
            case EXPIRED -> "dropped: it expired while it waited";
            case ROOM_NEEDED -> "dropped: the client is away, and memory was needed for newer messages";
        };
    }

    /** Describes why a connection dropped a message instead of sending it. */
    static String of(ConnectionEvent event) {
        return switch (event) {
            case DROPPED_SLOW_READER -> "dropped: the client does not read, and QoS 0 waits only within bounds";
            case DROPPED_QUEUE_FULL -> "dropped: the client does not acknowledge, and its queue is full (mqtt.queue)";
            case DROPPED_EXPIRED -> "dropped: it expired before it could be sent";
            case DROPPED_TOO_LARGE -> "dropped: it is larger than the client's Maximum Packet Size";
            case DROPPED_NOT_AUTHORIZED -> "dropped: access rules do not let the client receive it";
            default -> plain(event);
        };
    }
}
