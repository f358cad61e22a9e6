package io.covey.management.messages;

import io.covey.api.MessagesApi.MessageInput;
import io.covey.api.MessagesApi.MessageProperties;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.NamedValue;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.management.http.ApiException;
import io.covey.management.query.ClusterTime;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.UserProperty;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.SparkplugTopics;
import io.covey.protocol.topic.TopicFilters;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Converts MQTT messages to and from the records of the REST API. */
public final class MessageViews {
    private static final int TOPIC_BYTES_MAX = 65_535;

    private MessageViews() {}

    /**
     * Converts a message.
     *
     * @param payloadBytes the payload is truncated to this size
     * @param clusterMillis the current cluster time, the time base of the message's timestamps
     */
    public static MessageView of(Message message, QoS qos, boolean retain, int payloadBytes, long clusterMillis) {
        byte[] payload = message.payload();
        PayloadText shown = PayloadText.of(payload, payload.length, payloadBytes);
        return new MessageView(
                message.topic(),
                shown.text(),
                shown.encoding(),
                payload.length,
                payload.length > payloadBytes,
                qos.value(),
                retain,
                ClusterTime.toInstant(message.publishedAtMillis(), clusterMillis),
                message.expiresAtMillis() == Message.NEVER
                        ? null
                        : ClusterTime.toInstant(message.expiresAtMillis(), clusterMillis),
                properties(message.properties()),
                payload.length <= payloadBytes ? sparkplug(message.topic(), payload) : null,
                null);
    }

    /** Decodes a whole payload. Returns null unless it is a valid Sparkplug payload on a Sparkplug topic. */
    public static @Nullable SparkplugView sparkplug(String topic, byte[] payload) {
        return SparkplugTopics.hasProtobufPayload(topic) ? SparkplugPayload.decode(payload) : null;
    }

    /** Converts the MQTT 5 properties that the REST API shows. */
    public static MessageProperties properties(Properties properties) {
        String contentType = null;
        String responseTopic = null;
        String correlationData = null;
        List<NamedValue> user = new ArrayList<>();
        for (Properties.Entry entry : properties.entries()) {
            switch (entry.property()) {
                case CONTENT_TYPE -> contentType = (String) entry.value();
                case RESPONSE_TOPIC -> responseTopic = (String) entry.value();
                case CORRELATION_DATA -> correlationData = Base64.getEncoder().encodeToString((byte[]) entry.value());
                case USER_PROPERTY -> {
                    UserProperty each = (UserProperty) entry.value();
                    user.add(new NamedValue(each.name(), each.value()));
                }
                default -> {} // other properties are not shown
            }
        }
        return new MessageProperties(contentType, responseTopic, correlationData, user.isEmpty() ? null : user);
    }

    /**
     * Converts the message of a request. Throws {@link ApiException} if it is invalid.
     *
     * @param expirySeconds 0 if the message does not expire
     */
    public static Publish read(MessageInput input, long expirySeconds) {
        String topic = input.topic();
        int topicBytes = topic.getBytes(StandardCharsets.UTF_8).length;
        if (topicBytes > TOPIC_BYTES_MAX) {
            throw new ApiException("topic must be at most " + TOPIC_BYTES_MAX + " bytes long, not " + topicBytes);
        }
        if (topic.isEmpty() || !TopicFilters.isValidName(topic) || TopicFilters.hasWildcard(topic)) {
            throw new ApiException("topic must be a Topic Name without + and #, not '" + topic + "'");
        }
        Properties.Builder properties = Properties.builder();
        if (expirySeconds > 0) {
            properties.add(Property.MESSAGE_EXPIRY_INTERVAL, expirySeconds);
        }
        if (input.properties() != null) {
            add(properties, input.properties());
        }
        byte[] payload = input.encoding().equals("base64")
                ? decoded(input.payload(), "payload")
                : input.payload().getBytes(StandardCharsets.UTF_8);
        try {
            return new Publish(false, QoS.of(input.qos()), input.retain(), topic, 0, properties.build(), payload);
        } catch (IllegalArgumentException oversized) {
            throw new ApiException("properties: " + oversized.getMessage());
        }
    }

    private static void add(Properties.Builder properties, MessageProperties given) {
        String contentType = Objects.requireNonNullElse(given.contentType(), "");
        String responseTopic = Objects.requireNonNullElse(given.responseTopic(), "");
        String correlationData = Objects.requireNonNullElse(given.correlationData(), "");
        if (!contentType.isEmpty()) {
            properties.add(Property.CONTENT_TYPE, contentType);
        }
        if (!responseTopic.isEmpty()) {
            properties.add(Property.RESPONSE_TOPIC, responseTopic);
        }
        if (!correlationData.isEmpty()) {
            properties.add(Property.CORRELATION_DATA, decoded(correlationData, "correlationData"));
        }
        if (given.userProperties() != null) {
            given.userProperties().forEach(each -> properties.addUserProperty(each.name(), each.value()));
        }
    }

    private static byte[] decoded(String text, String name) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new ApiException(name + " is not valid Base64: " + malformed.getMessage());
        }
    }
}
