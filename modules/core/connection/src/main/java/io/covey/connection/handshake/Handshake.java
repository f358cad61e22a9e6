package io.covey.connection.handshake;

import io.covey.bucket.model.Will;
import io.covey.connection.publish.MessageConverter;
import io.covey.connection.publish.PublishChecks;
import io.covey.connection.publish.WillAuthorization;
import io.covey.connection.settings.ConnectionParameters;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.settings.TextLength;
import io.covey.connection.spi.OpenRequest;
import io.covey.connection.transport.ClientOutput;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.ProtocolViolation;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.topic.Namespace;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Validates a CONNECT, negotiates the connection parameters, and builds the CONNACK. */
public final class Handshake {

    /** The maximum size of a CONNACK, excluding its Server Reference. */
    private static final int CONNACK_BYTES_BEFORE_REFERENCE = 13;

    private static final int RECEIVE_MAXIMUM_DEFAULT = 65_535;
    private static final String ASSIGNED_ID_PREFIX = "covey-";

    /** The reasons that CONNACK may carry [MQTT 5.0, 3.2.2.2]. */
    private static final Set<ReasonCode> CONNACK_REASONS = EnumSet.of(
            ReasonCode.UNSPECIFIED_ERROR,
            ReasonCode.MALFORMED_PACKET,
            ReasonCode.PROTOCOL_ERROR,
            ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
            ReasonCode.UNSUPPORTED_PROTOCOL_VERSION,
            ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
            ReasonCode.BAD_USER_NAME_OR_PASSWORD,
            ReasonCode.NOT_AUTHORIZED,
            ReasonCode.SERVER_UNAVAILABLE,
            ReasonCode.SERVER_BUSY,
            ReasonCode.BANNED,
            ReasonCode.BAD_AUTHENTICATION_METHOD,
            ReasonCode.TOPIC_NAME_INVALID,
            ReasonCode.PACKET_TOO_LARGE,
            ReasonCode.QUOTA_EXCEEDED,
            ReasonCode.PAYLOAD_FORMAT_INVALID,
            ReasonCode.RETAIN_NOT_SUPPORTED,
            ReasonCode.QOS_NOT_SUPPORTED,
            ReasonCode.USE_ANOTHER_SERVER,
            ReasonCode.SERVER_MOVED,
            ReasonCode.CONNECTION_RATE_EXCEEDED);

    private Handshake() {}

    /**
     * Validates a CONNECT and negotiates the connection parameters.
     *
     * @throws ProtocolViolation if it must be refused, with the reason code for CONNACK
     */
    static ConnectionParameters parameters(Connect connect, SessionSettings settings, LongSupplier uniqueIds) {
        checkAuthentication(connect);
        checkClientId(connect, settings);
        checkWill(connect, settings);

        boolean assigned = connect.clientId().isEmpty();
        String clientId = assigned
                ? ASSIGNED_ID_PREFIX + Long.toString(uniqueIds.getAsLong(), Character.MAX_RADIX) // [MQTT-3.1.3-7]
                : connect.clientId();
        Properties properties = connect.properties();
        boolean v5 = connect.version().isV5();
        int keepAlive = keepAliveSeconds(connect, settings);
        long expirySeconds = expirySeconds(connect, settings);
        return new ConnectionParameters(
                connect.version(),
                connect.bridge(),
                clientId,
                assigned,
                keepAlive,
                keepAlive != connect.keepAliveSeconds(),
                properties.number(Property.SESSION_EXPIRY_INTERVAL, 0),
                expirySeconds,
                v5
                        ? (int) properties.number(Property.RECEIVE_MAXIMUM, RECEIVE_MAXIMUM_DEFAULT)
                        : settings.inFlight().toClientOfV3Max(),
                maximumPacketBytes(connect),
                (int) properties.number(Property.TOPIC_ALIAS_MAXIMUM, 0), // [MQTT-3.1.2-27]
                properties.number(Property.REQUEST_PROBLEM_INFORMATION, 1) != 0, // [MQTT-3.1.2-29]
                properties.number(Property.REQUEST_RESPONSE_INFORMATION, 0) != 0, // [MQTT-3.1.2-28]
                expirySeconds > 0);
    }

    /** Returns the client's Maximum Packet Size, or {@link ConnectionParameters#NO_PACKET_LIMIT}. */
    public static long maximumPacketBytes(Connect connect) {
        return connect.properties().number(Property.MAXIMUM_PACKET_SIZE, ConnectionParameters.NO_PACKET_LIMIT);
    }

    private static void checkAuthentication(Connect connect) {
        Properties properties = connect.properties();
        if (properties.contains(Property.AUTHENTICATION_DATA) && !properties.contains(Property.AUTHENTICATION_METHOD)) {
            throw new ProtocolViolation(
                    ReasonCode.PROTOCOL_ERROR, "3.1.2.11.10", "Authentication Data without a method");
        }
    }

    private static void checkClientId(Connect connect, SessionSettings settings) {
        String clientId = connect.clientId();
        if (clientId.isEmpty()) {
            boolean mayBeAssigned = switch (connect.version()) {
                case V3_1 -> false; // MQTT 3.1 requires at least one character
                case V3_1_1 -> connect.cleanStart(); // [MQTT311-3.1.3-7] [MQTT311-3.1.3-8] [MQTT311-3.1.3-6]
                case V5 -> true; // [MQTT-3.1.3-6]
            };
            if (!mayBeAssigned) {
                throw invalidClientId("empty client id requires MQTT 5.0, or MQTT 3.1.1 with Clean Session");
            }
        } else if (Namespace.isScoped(clientId)) { // [tenant isolation]
            throw invalidClientId("client ids that start with $tenants/ are reserved for tenants");
        } else if (TextLength.exceeds(
                clientId,
                settings.packets()
                        .clientIdBytesMax())) { // [MQTT-3.1.3-5] MQTT 3.1 allows only 23 characters, but its clients
            // expect brokers to accept more, as 3.1.1 permits.
            throw invalidClientId("client id exceeds " + settings.packets().clientIdBytesMax() + " bytes");
        }
    }

    private static ProtocolViolation invalidClientId(String message) { // [MQTT311-3.1.3-9]
        return new ProtocolViolation(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, "MQTT-3.1.3-8", message);
    }

    private static void checkWill(Connect connect, SessionSettings settings) {
        Connect.Will will = connect.will();
        if (will == null) {
            return;
        }
        ReasonCode refusal = PublishChecks.rejection(will, connect.clientId(), settings);
        if (refusal != null && refusal != ReasonCode.NOT_AUTHORIZED) {
            throw new ProtocolViolation(
                    refusal, "3.1.3", "Will rejected: " + PublishChecks.describe(refusal, will.topic(), settings));
        }
    }

    /** Returns the attributes needed to authorize the Will, or null if there is no Will to store. */
    static @Nullable WillAuthorization guardedWill(Connect connect, SessionSettings settings) {
        Connect.Will will = keptWill(connect, settings);
        return will == null ? null : new WillAuthorization(will.topic(), will.qos(), will.retain());
    }

    /**
     * Returns the effective Keep Alive. The configured maximum overrides a longer value only for MQTT 5.0, because an
     * MQTT 3 CONNACK cannot announce it and those clients would keep timing out. It always overrides a Keep Alive of 0,
     * since nothing else would detect a dead connection.
     */
    private static int keepAliveSeconds(Connect connect, SessionSettings settings) {
        int asked = connect.keepAliveSeconds();
        int max = settings.times().keepAliveSecondsMax();
        boolean replaced =
                max > 0 && (asked == 0 || asked > max && connect.version().isV5());
        return replaced ? max : asked; // [MQTT-3.1.2-21] [MQTT-3.2.2-22]
    }

    private static long expirySeconds(Connect connect, SessionSettings settings) {
        long asked;
        if (!connect.version().isV5()) {
            asked = connect.cleanStart()
                    ? 0
                    : SessionSettings.NEVER_EXPIRES_SECONDS; // [MQTT311-3.1.2-4] [MQTT311-3.1.2-6]
        } else if (connect.properties().contains(Property.SESSION_EXPIRY_INTERVAL) || connect.cleanStart()) {
            asked = connect.properties().number(Property.SESSION_EXPIRY_INTERVAL, 0);
        } else {
            asked = settings.expiry().sessionSecondsDefault();
        }
        return Math.min(asked, settings.expiry().sessionSecondsMax());
    }

    /** Builds the request that opens the client's session. */
    static OpenRequest openRequest(
            Connect connect,
            ConnectionParameters parameters,
            SessionSettings settings,
            Namespace namespace,
            boolean withWill,
            long nowMillis) {
        Connect.Will will = withWill ? keptWill(connect, settings) : null;
        return new OpenRequest(
                connect,
                parameters.clientId(),
                connect.cleanStart(),
                parameters.expirySeconds(),
                parameters.receiveMaximum(),
                will == null ? null : will(will, settings, namespace, nowMillis)); // [MQTT-3.1.2-7]
    }

    /**
     * Returns the Will, or null if its topic is reserved for the broker. Such a client is accepted, because a
     * bridge may have its Will on a state topic under $SYS other than its own.
     */
    private static Connect.@Nullable Will keptWill(Connect connect, SessionSettings settings) {
        Connect.Will will = connect.will();
        return will == null || PublishChecks.rejection(will, connect.clientId(), settings) != null ? null : will;
    }

    private static Will will(Connect.Will will, SessionSettings settings, Namespace namespace, long nowMillis) {
        return new Will(
                namespace.message(MessageConverter.message(will, nowMillis)),
                will.properties().number(Property.WILL_DELAY_INTERVAL, 0),
                MessageConverter.expirySeconds(
                        will.properties(), settings.expiry().messageSecondsMax()));
    }

    /**
     * Returns the CONNACK of an accepted CONNECT.
     *
     * @param exchange the enhanced authentication that has succeeded, or null
     */
    static ConnAck accepted(
            ConnectionParameters parameters,
            SessionSettings settings,
            boolean sessionPresent,
            @Nullable AuthExchange exchange) {
        if (!parameters.isV5()) {
            return new ConnAck(sessionPresent, ReasonCode.SUCCESS, Properties.EMPTY); // [MQTT311-3.2.2-2..3]
        }
        Properties.Builder properties = Properties.builder();
        if (parameters.expirySeconds() != parameters.expiryAskedSeconds()) {
            properties.add(Property.SESSION_EXPIRY_INTERVAL, parameters.expirySeconds()); // [MQTT 5.0, 3.2.2.3.2]
        }
        if (settings.inFlight().receiveMaximum() != RECEIVE_MAXIMUM_DEFAULT) {
            properties.add(Property.RECEIVE_MAXIMUM, settings.inFlight().receiveMaximum());
        }
        properties.add(Property.MAXIMUM_PACKET_SIZE, settings.packets().bytesMax());
        if (parameters.assigned()) {
            properties.add(Property.ASSIGNED_CLIENT_IDENTIFIER, parameters.localId()); // [MQTT-3.2.2-16]
        }
        if (settings.topicAliases().fromClientMax() > 0) {
            properties.add(Property.TOPIC_ALIAS_MAXIMUM, settings.topicAliases().fromClientMax());
        }
        if (parameters.serverKeepAlive()) {
            properties.add(Property.SERVER_KEEP_ALIVE, parameters.keepAliveSeconds()); // [MQTT-3.2.2-21]
        }
        if (parameters.responseInformation()
                && !settings.information().responseInformation().isEmpty()) {
            properties.add(
                    Property.RESPONSE_INFORMATION, settings.information().responseInformation()); // [MQTT-3.1.2-28]
        }
        if (exchange != null) { // [MQTT-4.12.0-5] [MQTT-4.12.0-6]
            exchange.addTo(properties);
        }
        return new ConnAck(sessionPresent, ReasonCode.SUCCESS, properties.build());
    }

    /**
     * Builds the CONNACK for a refused CONNECT. A reason code that CONNACK does not allow is mapped to the closest
     * allowed one.
     */
    public static ConnAck refused(ReasonCode reason) {
        ReasonCode allowed = CONNACK_REASONS.contains(reason)
                ? reason
                : reason == ReasonCode.SERVER_SHUTTING_DOWN || reason == ReasonCode.ADMINISTRATIVE_ACTION
                        ? ReasonCode.SERVER_UNAVAILABLE
                        : ReasonCode.PROTOCOL_ERROR;
        return new ConnAck(false, allowed, Properties.EMPTY); // [MQTT-3.2.2-6]
    }

    /**
     * Builds the CONNACK that redirects a client. Omits the Server Reference if the packet would exceed the client's
     * Maximum Packet Size.
     */
    public static ConnAck redirected(String reference, ConnectionParameters parameters) {
        int bytes = CONNACK_BYTES_BEFORE_REFERENCE + reference.getBytes(StandardCharsets.UTF_8).length;
        return bytes > parameters.maximumPacketBytes() // [MQTT-3.1.2-24]
                ? refused(ReasonCode.USE_ANOTHER_SERVER)
                : new ConnAck(false, ReasonCode.USE_ANOTHER_SERVER, ClientOutput.reference(reference));
    }

    /**
     * Returns the DISCONNECT reason for a failed re-authentication. Codes that only CONNACK allows are mapped to Not
     * authorized.
     */
    public static ReasonCode disconnected(ReasonCode reason) {
        return switch (reason) {
            case UNSUPPORTED_PROTOCOL_VERSION,
                    CLIENT_IDENTIFIER_NOT_VALID,
                    BAD_USER_NAME_OR_PASSWORD,
                    SERVER_UNAVAILABLE,
                    BANNED,
                    BAD_AUTHENTICATION_METHOD -> ReasonCode.NOT_AUTHORIZED; // [MQTT-3.14.2-1]
            default -> reason;
        };
    }

    /**
     * Returns whether an invalid CONNECT gets a CONNACK before the close. MQTT 5.0 always does; MQTT 3 only if it has a
     * matching return code ([MQTT311-3.1.4-1]).
     *
     * @param version the protocol version, or null if unknown
     */
    public static boolean getsConnAck(ReasonCode reason, @Nullable ProtocolVersion version) {
        return version == ProtocolVersion.V5 // [MQTT311-3.2.2-6]
                || reason == ReasonCode.UNSUPPORTED_PROTOCOL_VERSION // [MQTT-3.1.2-2]
                || reason == ReasonCode.CLIENT_IDENTIFIER_NOT_VALID
                || reason == ReasonCode.NOT_AUTHORIZED;
    }
}
