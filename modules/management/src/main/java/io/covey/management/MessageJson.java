package io.covey.management;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.Publish;
import io.covey.protocol.QoS;
import io.covey.protocol.SparkplugTopics;
import io.covey.protocol.TopicFilters;
import io.covey.protocol.UserProperty;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Serializes MQTT messages to JSON, and parses the messages that are published through the REST API. */
final class MessageJson {
    /** The default number of payload bytes included in listings. */
    static final int PAYLOAD_BYTES = 1_024;

    /** The maximum length of a UTF-8 character in bytes. */
    private static final int CHARACTER_BYTES_MAX = 4;

    private MessageJson() {}

    /**
     * Serializes a message.
     *
     * @param payloadBytes the payload is truncated to this size
     * @param clusterMillis the current cluster time, the time base of the message's timestamps
     */
    static JsonObject of(Message message, QoS qos, boolean retain, int payloadBytes, long clusterMillis) {
        JsonObject json = new JsonObject().put("topic", message.topic());
        putPayload(json, message.payload(), payloadBytes);
        if (message.payload().length <= payloadBytes) {
            putSparkplug(json, message.topic(), message.payload());
        }
        return json.put("bytes", message.payload().length)
                .put("qos", qos.value())
                .put("retain", retain)
                .put("publishedAt", time(message.publishedAtMillis(), clusterMillis))
                .put(
                        "expiresAt",
                        message.expiresAtMillis() == Message.NEVER
                                ? null
                                : time(message.expiresAtMillis(), clusterMillis))
                .put("properties", properties(message.properties()));
    }

    /** Adds the field {@code sparkplug} if this is a whole and valid Sparkplug payload. */
    static void putSparkplug(JsonObject json, String topic, byte[] payload) {
        JsonObject decoded = SparkplugTopics.hasProtobufPayload(topic) ? SparkplugPayload.decode(payload) : null;
        if (decoded != null) {
            json.put("sparkplug", decoded);
        }
    }

    /** Formats a cluster timestamp as wall-clock time. */
    static String time(long millis, long clusterMillis) {
        return Instant.ofEpochMilli(millis - clusterMillis + System.currentTimeMillis())
                .toString();
    }

    /** Adds the payload as text if it is UTF-8, even if truncation splits a character, and otherwise as Base64. */
    static void putPayload(JsonObject json, byte[] payload, int bytesMax) {
        putPayload(json, payload, payload.length, bytesMax);
    }

    /** Adds a payload of {@code wholeBytes} bytes, of which the array may have only the start. */
    static void putPayload(JsonObject json, byte[] payload, int wholeBytes, int bytesMax) {
        int length = Math.min(payload.length, bytesMax);
        int cut = length < wholeBytes ? CHARACTER_BYTES_MAX : 1;
        String text = null;
        for (int less = 0; text == null && less < cut && less <= length; less++) {
            text = text(payload, length - less);
        }
        json.put("payload", text == null ? Base64.getEncoder().encodeToString(Arrays.copyOf(payload, length)) : text)
                .put("encoding", text == null ? "base64" : "text");
    }

    private static @Nullable String text(byte[] payload, int length) {
        try {
            CharBuffer text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(payload, 0, length));
            return text.chars().anyMatch(character -> character < ' ' && !Character.isWhitespace(character))
                    ? null
                    : text.toString();
        } catch (CharacterCodingException otherBytes) {
            return null;
        }
    }

    private static JsonObject properties(Properties properties) {
        JsonObject json = new JsonObject();
        JsonArray user = new JsonArray();
        for (Properties.Entry entry : properties.entries()) {
            switch (entry.property()) {
                case CONTENT_TYPE -> json.put("contentType", entry.value());
                case RESPONSE_TOPIC -> json.put("responseTopic", entry.value());
                case CORRELATION_DATA ->
                    json.put("correlationData", Base64.getEncoder().encodeToString((byte[]) entry.value()));
                case USER_PROPERTY -> {
                    UserProperty each = (UserProperty) entry.value();
                    user.add(new JsonObject().put("name", each.name()).put("value", each.value()));
                }
                default -> {} // other properties are not shown
            }
        }
        return user.isEmpty() ? json : json.put("userProperties", user);
    }

    /** Parses the body of a publish request. Throws {@link ApiException} if it is invalid. */
    static Publish read(JsonObject json) {
        String topic = text(json, "topic", "");
        if (topic.isEmpty() || !TopicFilters.isValidName(topic) || TopicFilters.hasWildcard(topic)) {
            throw new ApiException("topic must be a Topic Name without + and #, not '" + topic + "'");
        }
        long qos = number(json, "qos", 1, 2);
        Properties.Builder properties = Properties.builder();
        long expirySeconds = number(json, "expirySeconds", 0, 0xFFFF_FFFFL);
        if (expirySeconds > 0) {
            properties.add(Property.MESSAGE_EXPIRY_INTERVAL, expirySeconds);
        }
        if (json.getValue("properties") instanceof JsonObject given) {
            add(properties, given);
        }
        return new Publish(
                false,
                QoS.of((int) qos),
                Boolean.TRUE.equals(json.getValue("retain")),
                topic,
                0,
                properties.build(),
                payload(json));
    }

    private static void add(Properties.Builder properties, JsonObject given) {
        String contentType = text(given, "contentType", "");
        String responseTopic = text(given, "responseTopic", "");
        String correlationData = text(given, "correlationData", "");
        if (!contentType.isEmpty()) {
            properties.add(Property.CONTENT_TYPE, contentType);
        }
        if (!responseTopic.isEmpty()) {
            properties.add(Property.RESPONSE_TOPIC, responseTopic);
        }
        if (!correlationData.isEmpty()) {
            properties.add(Property.CORRELATION_DATA, decoded(correlationData, "correlationData"));
        }
        if (given.getValue("userProperties") instanceof JsonArray user) {
            for (int i = 0; i < user.size(); i++) {
                JsonObject each = user.getJsonObject(i);
                properties.addUserProperty(text(each, "name", ""), text(each, "value", ""));
            }
        }
    }

    private static byte[] payload(JsonObject json) {
        String payload = text(json, "payload", "");
        String encoding = text(json, "encoding", "text");
        return switch (encoding) {
            case "text" -> payload.getBytes(StandardCharsets.UTF_8);
            case "base64" -> decoded(payload, "payload");
            default -> throw new ApiException("encoding must be text or base64, not '" + encoding + "'");
        };
    }

    private static byte[] decoded(String text, String name) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new ApiException(name + " is not valid Base64: " + malformed.getMessage());
        }
    }

    static String text(JsonObject json, String name, String otherwise) {
        Object value = json.getValue(name);
        if (value == null) {
            return otherwise;
        }
        if (value instanceof String text) {
            return text;
        }
        throw new ApiException(name + " must be a string, not " + value);
    }

    static long number(JsonObject json, String name, long otherwise, long max) {
        Object value = json.getValue(name);
        if (value == null) {
            return otherwise;
        }
        if (value instanceof Number number && number.longValue() >= 0 && number.longValue() <= max) {
            return number.longValue();
        }
        throw new ApiException(name + " must be a number from 0 to " + max + ", not " + value);
    }
}
