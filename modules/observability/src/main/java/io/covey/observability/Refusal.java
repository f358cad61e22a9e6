package io.covey.observability;

import io.covey.connection.ConnectionEvent;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Explains why a connection was refused or closed, for the log and the REST API. */
record Refusal(String why, String remedy) {
    /** Explains a failure. Returns null for an event that is not logged, such as a normal disconnect. */
    static @Nullable Refusal of(ConnectionEvent event, ReasonCode reason, String detail) {
        return switch (event) {
            case VIOLATION -> violation(reason, detail);
            case CONNECT_REFUSED -> detail.isEmpty() ? refused(reason) : new Refusal(detail, "");
            case DISCONNECTED ->
                reason == ReasonCode.KEEP_ALIVE_TIMEOUT
                        ? new Refusal(
                                "it sent nothing for one and a half times its Keep Alive",
                                "look at its network, or raise its Keep Alive")
                        : reason == ReasonCode.NOT_AUTHORIZED && !detail.isEmpty() ? new Refusal(detail, "") : null;
            case SUBSCRIPTION_REFUSED -> subscription(reason, ClientLog.shown(detail));
            default -> null;
        };
    }

    private static Refusal subscription(ReasonCode reason, String filter) {
        return switch (reason) {
            case TOPIC_FILTER_INVALID ->
                new Refusal(
                        "it asked for a Topic Filter that is not valid, or too long: " + filter,
                        "+ and # stand for whole levels, # for the last ones; a share is $share/NAME/FILTER; mqtt.topic-levels and mqtt.topic-length are the limits");
            case NOT_AUTHORIZED ->
                new Refusal(
                        "access rules do not allow the Topic Filter that it asked for: " + filter,
                        "allow it in the access rules, and have the client subscribe again");
            default ->
                new Refusal(
                        "it asked for more subscriptions than it may have: " + filter,
                        "mqtt.subscriptions-per-client is the limit");
        };
    }

    /** Explains any event. Unlike {@link #of}, this also covers normal disconnects and never returns null. */
    static Refusal inWords(ConnectionEvent event, ReasonCode reason, String detail) {
        Refusal refusal = of(event, reason, detail);
        if (refusal != null) {
            return refusal;
        }
        if (event == ConnectionEvent.CONNECT_REFUSED) {
            return otherwiseRefused(reason);
        }
        return switch (reason) {
            case SUCCESS -> new Refusal("it disconnected", "");
            case DISCONNECT_WITH_WILL -> new Refusal("it disconnected and had its will published", "");
            case UNSPECIFIED_ERROR ->
                new Refusal("its network connection broke without a DISCONNECT", "look at its network if this repeats");
            case SESSION_TAKEN_OVER ->
                new Refusal(
                        "a newer connection has the same client id",
                        "give each device a client id of its own, unless it was the device itself that connected again");
            case SERVER_SHUTTING_DOWN, USE_ANOTHER_SERVER -> new Refusal("the node stopped", "");
            case SERVER_BUSY, SERVER_UNAVAILABLE ->
                new Refusal("the node lost touch with the cluster", "/health/ready tells what is missing");
            case ADMINISTRATIVE_ACTION -> new Refusal("an operator disconnected it", "");
            case MAXIMUM_CONNECT_TIME -> new Refusal("its log-in has expired", "it can connect with a new token");
            default -> new Refusal("it ended with the reason " + words(reason), "");
        };
    }

    private static Refusal otherwiseRefused(ReasonCode reason) {
        return switch (reason) {
            case CLIENT_IDENTIFIER_NOT_VALID ->
                new Refusal(
                        "its client id is not allowed",
                        "MQTT 3.1.1 clients without a client id must ask for a clean session; mqtt.client-id-length is the limit");
            case SERVER_SHUTTING_DOWN, USE_ANOTHER_SERVER -> new Refusal("the node was stopping", "");
            default -> new Refusal("its CONNECT was refused with the reason " + words(reason), "");
        };
    }

    private static String words(ReasonCode reason) {
        return reason.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static Refusal violation(ReasonCode reason, String detail) {
        return switch (reason) {
            case PACKET_TOO_LARGE ->
                new Refusal(
                        "it sent a packet that is too large",
                        "mqtt.max-packet-size (for a CONNECT mqtt.max-connect-size) is the limit");
            case UNSUPPORTED_PROTOCOL_VERSION ->
                new Refusal("it speaks no protocol version that is known here", "MQTT 3.1, 3.1.1 and 5.0 are");
            case NOT_AUTHORIZED -> new Refusal(detail, "access.refused-publish=drop would keep the connection");
            case MESSAGE_RATE_TOO_HIGH ->
                new Refusal(detail, "mqtt.client.message-rate and mqtt.client.byte-rate are the limits");
            case RECEIVE_MAXIMUM_EXCEEDED -> new Refusal(detail, "mqtt.receive-maximum is the limit");
            default -> brokeProtocol(detail);
        };
    }

    private static Refusal brokeProtocol(String detail) {
        return switch (detail) {
            case ProtocolViolation.TLS ->
                new Refusal(
                        "it speaks TLS, and this listener does not",
                        "turn TLS off at the client, or connect to a listener of type tls");
            case ProtocolViolation.HTTP ->
                new Refusal(
                        "it speaks HTTP, as clients over WebSocket do",
                        "those connect to a listener of type websocket; this one takes MQTT over TCP");
            case ProtocolViolation.SLOW_PACKET ->
                new Refusal(
                        "its large packet came too slowly, and such packets filled their memory",
                        "mqtt.input-bytes is the limit");
            default -> new Refusal("it broke the protocol: " + detail, "report it to whoever makes the client");
        };
    }

    private static @Nullable Refusal refused(ReasonCode reason) {
        return switch (reason) {
            case BAD_USER_NAME_OR_PASSWORD ->
                new Refusal("wrong user name or password", "`covey passwd` sets a password; users are case-sensitive");
            case NOT_AUTHORIZED ->
                new Refusal(
                        "it gave no user name and password, or may not publish its will",
                        "configure them at the client, or allow it with auth.allow-anonymous; access rules decide about wills");
            case BAD_AUTHENTICATION_METHOD ->
                new Refusal("it asks for an Authentication Method that is not offered", "use user name and password");
            case QUOTA_EXCEEDED ->
                new Refusal(
                        "there is no room for its session", "see mqtt.sessions, mqtt.memory-limit, `covey sessions`");
            case SERVER_BUSY, SERVER_UNAVAILABLE ->
                new Refusal("this node could not serve it", "/health/ready tells what is missing");
            case KEEP_ALIVE_TIMEOUT ->
                new Refusal("it connected and sent no CONNECT in time", "mqtt.connect-timeout is the limit");
            // Protocol violations are logged separately, and a node's shutdown is not logged per client.
            default -> null;
        };
    }
}
