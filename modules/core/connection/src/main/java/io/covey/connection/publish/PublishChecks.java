package io.covey.connection.publish;

import io.covey.bucket.model.SelfTestClient;
import io.covey.connection.settings.SessionSettings;
import io.covey.connection.settings.TextLength;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.Utf8;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.BridgeStateTopics;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugTopics;
import io.covey.protocol.topic.TopicFilters;
import org.jspecify.annotations.Nullable;

/**
 * Checks a client's well-formed publishes against the topic limits, its permissions and the payload format. One
 * instance per connection.
 */
public final class PublishChecks {
    /** Longer Topic Names are not cached, to keep idle connections small. The decoder has the same limit. */
    private static final int KEPT_TOPIC_CHARACTERS_MAX = 512;

    /** Bridges store their state in retained messages under this prefix. */
    public static final String BRIDGE_DATA = "$bridge/";

    /** States the valid form of a tenant's topic, for logs and Reason Strings. */
    public static final String EXPECTED_OF_TENANT =
            "expected $tenants/TENANT/TOPIC, or $tenants$/TENANT/TOPIC for a topic that starts with $";

    private final SessionSettings settings;
    private final String clientId;
    private Permissions permissions;

    // The previous topic of a tenant's client. Reusing its string also reuses its hash code for routing.
    private String localTopic = "";
    private String scopedTopic = "";

    private String acceptedTopic = "";

    PublishChecks(SessionSettings settings, String clientId, Permissions permissions) {
        this.clientId = clientId;
        this.settings = settings;
        this.permissions = permissions;
    }

    void setPermissions(Permissions granted) {
        permissions = granted;
    }

    /**
     * Returns the reason for rejecting a PUBLISH, or null. The decoder and the alias table reuse their strings, so a
     * repeated topic is validated only once.
     *
     * @param topic the Topic Name, with any alias resolved
     */
    @SuppressWarnings("ReferenceEquality") // an identical string was already validated
    @Nullable
    ReasonCode rejection(Publish packet, String topic) {
        if (topic != acceptedTopic) {
            ReasonCode rejection = rejection(topic, clientId, settings);
            if (rejection != null) {
                return rejection;
            }
            acceptedTopic = topic.length() <= KEPT_TOPIC_CHARACTERS_MAX ? topic : "";
        }
        if (!permissions.mayPublish(topic, packet.qos(), packet.retain())) {
            return ReasonCode.NOT_AUTHORIZED;
        }
        if (!permissions.namespace().fits(topic, packet.properties())) {
            return ReasonCode.TOPIC_NAME_INVALID;
        }
        return rejection(packet.properties(), packet.payload(), settings);
    }

    /** Returns an accepted message with the topic under which the broker routes it. */
    Message scoped(Message message) {
        Namespace namespace = permissions.namespace();
        if (!namespace.isTenant()) {
            return message;
        }
        if (message.properties().contains(Property.RESPONSE_TOPIC)) {
            return namespace.message(message);
        }
        if (message.topic().equals(localTopic)) {
            return message.withTopic(scopedTopic, message.properties());
        }
        Message scoped = namespace.message(message);
        if (message.topic().length() <= IsolatedPermissions.CACHED_CHARS_MAX) {
            localTopic = message.topic();
            scopedTopic = scoped.topic();
        }
        return scoped;
    }

    boolean mayPublish(WillAuthorization will) {
        return will.isAllowedBy(permissions);
    }

    /** Describes why these checks rejected a PUBLISH, for logs and Reason Strings. */
    String describe(ReasonCode reason, String topic) {
        return describe(reason, topic, settings);
    }

    /** Describes why a PUBLISH or Will was rejected under these settings. */
    public static String describe(ReasonCode reason, String topic, SessionSettings settings) {
        return switch (reason) {
            case TOPIC_NAME_INVALID -> describeTopic(topic, settings.packets());
            case PAYLOAD_FORMAT_INVALID -> "payload is marked as UTF-8 but is not valid UTF-8";
            case NOT_AUTHORIZED -> "the topic is reserved for the broker";
            default -> reason.name();
        };
    }

    private static String describeTopic(String topic, SessionSettings.PacketLimits limits) {
        if (Namespace.isScoped(topic) && !Namespace.isWellFormed(topic)) {
            return EXPECTED_OF_TENANT;
        }
        if (TextLength.exceeds(topic, limits.topicBytesMax())) {
            return "Topic Name is longer than " + limits.topicBytesMax() + " bytes";
        }
        return TopicFilters.levels(topic) > limits.topicLevelsMax()
                ? "Topic Name has more than " + limits.topicLevelsMax() + " levels"
                : "Topic Name is empty or contains a wildcard";
    }

    /**
     * Returns whether an unauthorized publish to this topic closes the connection. Publishing to a reserved topic never
     * does, because no correction of the ACL would let its retry succeed.
     *
     * @param looksAccepted whether the client would otherwise get a positive acknowledgement
     */
    boolean disconnectsPublisher(String topic, boolean looksAccepted) {
        return switch (permissions.denialPolicy().publish()) {
                    // Mosquitto's bridges report their state at QoS 1, and few ACLs allow that.
                    case REJECT -> looksAccepted && !topic.equals(BridgeStateTopics.of(clientId));
                    case DEAD_LETTER -> looksAccepted && isCorrectable(topic);
                    case DROP -> false;
                    case DISCONNECT -> true;
                }
                && rejection(topic, clientId, settings) == null;
    }

    /** Returns whether an unauthorized MQTT 3 publish to this topic becomes a dead letter. */
    boolean keepsDenied(String topic) {
        Namespace namespace = permissions.namespace();
        return permissions.denialPolicy().publish() == DenialPolicy.Publish.DEAD_LETTER
                && isCorrectable(topic)
                // [tenant isolation] The letter would count for a tenant that the client has no access to.
                && (!Namespace.isScoped(topic) || namespace.equals(Namespace.ALL))
                && namespace.fits(topic, Properties.EMPTY);
    }

    /** Returns whether an operator could allow a denied topic, and would want its messages then. */
    private boolean isCorrectable(String topic) {
        return rejection(topic, clientId, settings) == null
                && !topic.equals(BridgeStateTopics.of(clientId))
                && !(Namespace.isScoped(topic) && permissions.namespace().isTenant());
    }

    /** Returns the reason for rejecting a Will, or null. */
    public static @Nullable ReasonCode rejection(Connect.Will will, String clientId, SessionSettings settings) {
        ReasonCode rejection = TopicFilters.isValidName(will.topic())
                ? rejection(will.topic(), clientId, settings)
                : ReasonCode.TOPIC_NAME_INVALID;
        return rejection != null ? rejection : rejection(will.properties(), will.payload(), settings);
    }

    /** Returns the reason for rejecting a message that no network client has sent, or null. No ACL applies. */
    public static @Nullable ReasonCode rejection(Message message, SessionSettings settings) {
        ReasonCode rejection = rejection(message.topic(), "", settings);
        return rejection != null ? rejection : rejection(message.properties(), message.payload(), settings);
    }

    private static @Nullable ReasonCode rejection(String topic, String clientId, SessionSettings settings) {
        if (!Namespace.isScoped(topic)) {
            return rejectionOfLocal(topic, clientId, settings);
        }
        // A backend is bound by the same limits and reserved topics as the tenant's own clients.
        return Namespace.isWellFormed(topic)
                ? rejectionOfLocal(Namespace.local(topic), "", settings)
                : ReasonCode.TOPIC_NAME_INVALID;
    }

    private static @Nullable ReasonCode rejectionOfLocal(String topic, String clientId, SessionSettings settings) {
        if (TopicFilters.levels(topic) > settings.packets().topicLevelsMax()
                || TextLength.exceeds(topic, settings.packets().topicBytesMax())) {
            return ReasonCode.TOPIC_NAME_INVALID;
        }
        if (!topic.startsWith("$")) {
            return null;
        }
        // Only these topics are reserved; clients of other brokers use other topics that start with $
        // [MQTT 5.0, 4.7.2].
        boolean reserved = topic.startsWith("$SYS/")
                || topic.equals("$SYS")
                || EventTopics.isUnderEvents(topic)
                || TopicFilters.isShared(topic);
        reserved |= settings.extensions().sparkplugAware() && topic.startsWith(SparkplugTopics.CERTIFICATES);
        // An operator may delete the state of a removed bridge.
        reserved |= topic.startsWith(BRIDGE_DATA) && !SelfTestClient.matches(clientId);
        // A bridge reports its own state under $SYS.
        return reserved && (clientId.isEmpty() || !topic.equals(BridgeStateTopics.of(clientId)))
                ? ReasonCode.NOT_AUTHORIZED
                : null;
    }

    private static @Nullable ReasonCode rejection(Properties properties, byte[] payload, SessionSettings settings) {
        boolean checked = !properties.isEmpty()
                && settings.packets().payloadFormatChecked()
                && properties.number(Property.PAYLOAD_FORMAT_INDICATOR, 0) == 1;
        return checked && !Utf8.isWellFormed(payload) ? ReasonCode.PAYLOAD_FORMAT_INVALID : null;
    }
}
