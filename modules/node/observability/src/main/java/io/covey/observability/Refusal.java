package io.covey.observability;

import io.covey.connection.spi.ConnectionEvent;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a connection was refused or closed, for the log and the REST API.
 *
 * @param why the cause
 * @param remedy how the operator of the broker or the client can fix it, or the empty string
 */
record Refusal(String why, String remedy) {
    /** The causes that arrive as text, and have a remedy. */
    private static final List<ClientMessage> REPORTED = List.of(
            ClientMessage.USER_DELETED,
            ClientMessage.MEMORY_FULL,
            ClientMessage.TRANSIENT_QUEUE_FULL,
            ClientMessage.WILL_DENIED,
            ClientMessage.AUTHENTICATION_TIMEOUT,
            ClientMessage.SESSION_OF_OTHER_USER,
            ClientMessage.NO_RULES,
            ClientMessage.UNKNOWN_USER,
            ClientMessage.NO_SUPPLIED_RULES);

    /** The start of the cause that names what is banned, and the operator's reason. */
    private static final Pattern BAN = Pattern.compile("the [a-z ]+ is banned");

    /** Explains a failure. Returns null for an event that is not logged, such as a normal disconnect. */
    static @Nullable Refusal of(ConnectionEvent event, ReasonCode reason, String detail) {
        return switch (event) {
            case VIOLATION -> violation(reason, detail);
            case CONNECT_REFUSED -> detail.isEmpty() ? refused(reason) : reported(detail);
            case DISCONNECTED -> {
                if (reason == ReasonCode.KEEP_ALIVE_TIMEOUT) {
                    yield ClientMessage.KEEP_ALIVE_TIMEOUT.refusal();
                }
                yield detail.isEmpty() ? null : reported(detail);
            }
            case SUBSCRIPTION_REFUSED -> subscription(reason, detail).refusal(ClientLog.quoted(detail));
            default -> null;
        };
    }

    /** Wraps a cause that the broker or an authenticator reported as text, and adds the remedy if one is known. */
    private static Refusal reported(String cause) {
        return REPORTED.stream()
                .filter(known -> known.cause().equals(cause))
                .findFirst()
                .map(known -> known.refusal())
                .orElseGet(() -> new Refusal(
                        cause,
                        BAN.matcher(cause).lookingAt()
                                ? ClientMessage.BANNED.refusal().remedy()
                                : ""));
    }

    private static ClientMessage subscription(ReasonCode reason, String filter) {
        return switch (reason) {
            case TOPIC_FILTER_INVALID ->
                TopicFilters.isValid(filter) ? ClientMessage.FILTER_TOO_LONG : ClientMessage.INVALID_FILTER;
            case NOT_AUTHORIZED ->
                TopicFilters.isShared(filter) ? ClientMessage.GROUP_DENIED : ClientMessage.SUBSCRIBE_DENIED;
            default -> ClientMessage.SUBSCRIPTION_QUOTA;
        };
    }

    /** Explains any event. Unlike {@link #of}, this also covers normal disconnects and never returns null. */
    static Refusal explain(ConnectionEvent event, ReasonCode reason, String detail) {
        Refusal refusal = of(event, reason, detail);
        if (refusal != null) {
            return refusal;
        }
        if (event == ConnectionEvent.CONNECT_REFUSED) {
            return otherwiseRefused(reason);
        }
        return switch (reason) {
            case SUCCESS -> ClientMessage.DISCONNECTED.refusal();
            case DISCONNECT_WITH_WILL -> ClientMessage.DISCONNECTED_WITH_WILL.refusal();
            case UNSPECIFIED_ERROR -> ClientMessage.CONNECTION_LOST.refusal();
            case SESSION_TAKEN_OVER -> ClientMessage.TAKEN_OVER.refusal();
            case SERVER_SHUTTING_DOWN -> ClientMessage.NODE_STOPPED.refusal();
            case USE_ANOTHER_SERVER -> ClientMessage.REBALANCED.refusal();
            case SERVER_BUSY, SERVER_UNAVAILABLE -> ClientMessage.NODE_ISOLATED.refusal();
            case ADMINISTRATIVE_ACTION -> ClientMessage.KICKED.refusal();
            case BANNED -> ClientMessage.BANNED.refusal();
            case NOT_AUTHORIZED -> ClientMessage.ACCESS_REVOKED.refusal();
            case MAXIMUM_CONNECT_TIME -> ClientMessage.CREDENTIALS_EXPIRED.refusal();
            default -> ClientMessage.CLOSED.refusal(code(reason));
        };
    }

    private static Refusal otherwiseRefused(ReasonCode reason) {
        return switch (reason) {
            case SERVER_SHUTTING_DOWN, USE_ANOTHER_SERVER -> ClientMessage.NODE_STOPPING.refusal();
            default -> ClientMessage.CONNECT_REFUSED.refusal(code(reason));
        };
    }

    /** Returns the name of a reason code as it appears in logs and metric labels. */
    static String code(ReasonCode reason) {
        return reason.name().toLowerCase(Locale.ROOT);
    }

    private static Refusal violation(ReasonCode reason, String detail) {
        return switch (reason) {
            case PACKET_TOO_LARGE -> ClientMessage.PACKET_TOO_LARGE.refusal();
            case UNSUPPORTED_PROTOCOL_VERSION -> ClientMessage.UNSUPPORTED_VERSION.refusal();
            case NOT_AUTHORIZED -> ClientMessage.PUBLISH_DENIED.refusal();
            case MESSAGE_RATE_TOO_HIGH -> ClientMessage.PUBLISH_RATE.refusal();
            case RECEIVE_MAXIMUM_EXCEEDED -> ClientMessage.RECEIVE_MAXIMUM.refusal();
            default -> protocolViolation(detail);
        };
    }

    private static Refusal protocolViolation(String detail) {
        return switch (detail) {
            case ProtocolViolation.TLS -> ClientMessage.UNEXPECTED_TLS.refusal();
            case ProtocolViolation.HTTP -> ClientMessage.UNEXPECTED_HTTP.refusal();
            case ProtocolViolation.SLOW_PACKET -> ClientMessage.SLOW_PACKET.refusal();
            case ProtocolViolation.UNPROCESSED_INPUT -> ClientMessage.UNPROCESSED_INPUT.refusal();
            default ->
                detail.startsWith(ProtocolViolation.TOO_MANY_FILTERS)
                        ? ClientMessage.TOO_MANY_FILTERS.refusal()
                        : ClientMessage.PROTOCOL_VIOLATION.refusal(detail);
        };
    }

    private static @Nullable Refusal refused(ReasonCode reason) {
        return switch (reason) {
            case BAD_USER_NAME_OR_PASSWORD -> ClientMessage.BAD_CREDENTIALS.refusal();
            case NOT_AUTHORIZED -> ClientMessage.NO_CREDENTIALS.refusal();
            case BAD_AUTHENTICATION_METHOD -> ClientMessage.BAD_AUTHENTICATION_METHOD.refusal();
            case CLIENT_IDENTIFIER_NOT_VALID -> ClientMessage.INVALID_CLIENT_ID.refusal();
            case QUOTA_EXCEEDED -> ClientMessage.SESSION_QUOTA.refusal();
            case SERVER_BUSY -> ClientMessage.NODE_BUSY.refusal();
            case SERVER_UNAVAILABLE -> ClientMessage.NODE_UNAVAILABLE.refusal();
            case KEEP_ALIVE_TIMEOUT -> ClientMessage.CONNECT_TIMEOUT.refusal();
            // Protocol violations are logged separately, and a node's shutdown is not logged per client.
            default -> null;
        };
    }
}
