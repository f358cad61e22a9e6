package io.covey.bucket.model.event;

import io.covey.bucket.model.DropReport;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.EventKind;
import io.covey.protocol.topic.Namespace;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Something that happened to a client, as its bucket recorded it. Nodes render the JSON when they publish the event, so
 * that replicated state does not depend on a release's field names.
 *
 * @param epoch the epoch of the session's latest connection, or 0 if the session no longer exists
 * @param node the name of the node where it happened, or the empty string if that is unknown
 * @param client null if the bucket has no details of the connection
 */
public record ClientEvent(
        long timeMillis,
        String clientId,
        long epoch,
        String node,
        @Nullable ClientDetails client,
        Detail detail) {
    private static final int BYTES = 96;

    /** The part of an event that depends on its kind. */
    public sealed interface Detail
            permits Connected, Disconnected, Subscribed, Unsubscribed, Expired, Dropped, Unrouted, DeliveryOutcome {
        EventKind kind();

        /** Returns the estimated heap size. Snapshots record the total, so the formulas must not change. */
        default long bytes() {
            return 0;
        }
    }

    /** The bucket has opened the session for a connection. */
    public record Connected(boolean sessionPresent) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.CONNECTED;
        }
    }

    /** A connection has closed. The reason is the value of the JSON field. */
    public record Disconnected(String reason) implements Detail {
        /** Another connection has the client id. */
        public static final String TAKEN_OVER = "takenover";

        /** The connection's node has left the cluster without reporting the disconnect. */
        public static final String NODE_LOST = "node_lost";

        /** Names the reason code with which a connection has closed. */
        public static String reasonOf(ReasonCode reason) {
            return switch (reason) { // EMQX's names where it has them
                case SUCCESS -> "normal";
                case UNSPECIFIED_ERROR -> "tcp_closed";
                case KEEP_ALIVE_TIMEOUT -> "keepalive_timeout";
                case SESSION_TAKEN_OVER -> TAKEN_OVER;
                case ADMINISTRATIVE_ACTION -> "kicked";
                default -> reason.name().toLowerCase(Locale.ROOT);
            };
        }

        @Override
        public EventKind kind() {
            return EventKind.DISCONNECTED;
        }
    }

    /** A subscription was added or replaced. */
    public record Subscribed(String filter, QoS qos) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.SUBSCRIBED;
        }

        @Override
        public long bytes() {
            return 2L * filter.length();
        }
    }

    /** A subscription that had this QoS was removed. */
    public record Unsubscribed(String filter, QoS qos) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.UNSUBSCRIBED;
        }

        @Override
        public long bytes() {
            return 2L * filter.length();
        }
    }

    /** An offline session was deleted after its Session Expiry Interval. */
    public record Expired(long expirySeconds, long disconnectedAtMillis) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.EXPIRED;
        }
    }

    /**
     * Messages for the client were dropped.
     *
     * @param reason {@link DropReport.Cause#reason}
     * @param topic the topic of one of the messages, or the empty string if it is not known
     */
    public record Dropped(String reason, String topic, long count) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.DROPPED;
        }

        @Override
        public long bytes() {
            return 2L * topic.length();
        }
    }

    /**
     * The client published a message that matched no subscription and no sink.
     *
     * @param message without its payload if that was too large for an event
     * @param payloadBytes the size of the original payload
     */
    public record Unrouted(Message message, int payloadBytes) implements Detail {
        @Override
        public EventKind kind() {
            return EventKind.DROPPED;
        }

        @Override
        public long bytes() {
            return message.sizeBytes();
        }
    }

    /** Returns the tenant whose subscribers get the event, or the empty string [tenant isolation]. */
    public String tenant() {
        if (detail instanceof DeliveryOutcome outcome && clientId.isEmpty()) {
            return Namespace.tenantOf(
                    outcome.group().isEmpty() ? outcome.message().topic() : outcome.group());
        }
        return Namespace.tenantOf(clientId);
    }

    public long bytes() {
        return BYTES + 2L * clientId.length() + (client == null ? 0 : client.bytes()) + detail.bytes();
    }
}
