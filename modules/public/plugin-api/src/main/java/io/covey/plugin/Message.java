package io.covey.plugin;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An MQTT Application Message with its MQTT 5 properties. Immutable.
 *
 * <pre>{@code
 * Message.of("alarms/7", "too hot")
 * Message.builder("state/7", json).retain(true).contentType("application/json").build()
 * }</pre>
 */
public final class Message {
    private final String topic;
    private final byte[] payload;
    private final int qos;
    private final boolean retain;
    private final boolean utf8;
    private final @Nullable String contentType;
    private final @Nullable String responseTopic;
    private final byte @Nullable [] correlationData;
    private final @Nullable Duration expiry;
    private final List<UserProperty> userProperties;

    private Message(Builder builder) {
        topic = builder.topic;
        payload = builder.payload;
        qos = builder.qos;
        retain = builder.retain;
        utf8 = builder.utf8;
        contentType = builder.contentType;
        responseTopic = builder.responseTopic;
        correlationData = builder.correlationData;
        expiry = builder.expiry;
        userProperties = List.copyOf(builder.userProperties);
    }

    /** Returns a QoS 1 message without properties, whose payload is a text in UTF-8. */
    public static Message of(String topic, String payload) {
        return builder(topic, payload.getBytes(StandardCharsets.UTF_8)).build();
    }

    /** Starts a QoS 1 message with a copy of the payload. The topic is validated when the message is published. */
    public static Builder builder(String topic, byte[] payload) {
        return new Builder(topic, payload);
    }

    /** Returns the Topic Name. */
    public String topic() {
        return topic;
    }

    /** Returns a copy of the payload. */
    public byte[] payload() {
        return payload.clone();
    }

    /** Returns the payload decoded as UTF-8, with U+FFFD in place of malformed bytes. */
    public String text() {
        return new String(payload, StandardCharsets.UTF_8);
    }

    /** Returns the QoS: 0, 1 or 2. */
    public int qos() {
        return qos;
    }

    /** Returns the RETAIN flag. */
    public boolean retain() {
        return retain;
    }

    /** Returns whether the Payload Format Indicator declares the payload as UTF-8. */
    public boolean utf8() {
        return utf8;
    }

    /** Returns the Content Type, or null. */
    public @Nullable String contentType() {
        return contentType;
    }

    /** Returns the Response Topic, or null. */
    public @Nullable String responseTopic() {
        return responseTopic;
    }

    /** Returns a copy of the Correlation Data, or null. */
    public byte @Nullable [] correlationData() {
        return correlationData == null ? null : correlationData.clone();
    }

    /** Returns the Message Expiry Interval, counted from the publish, or null. */
    public @Nullable Duration expiry() {
        return expiry;
    }

    /** Returns the User Properties in order. */
    public List<UserProperty> userProperties() {
        return userProperties;
    }

    @Override
    public String toString() {
        return "Message[" + topic + ", " + payload.length + " bytes, QoS " + qos + "]";
    }

    /** Collects the fields of a {@link Message}. Not thread-safe. */
    public static final class Builder {
        private static final long EXPIRY_SECONDS_MAX = 0xFFFF_FFFFL;

        private final String topic;
        private final byte[] payload;
        private final List<UserProperty> userProperties = new ArrayList<>();
        private int qos = 1;
        private boolean retain;
        private boolean utf8;
        private @Nullable String contentType;
        private @Nullable String responseTopic;
        private byte @Nullable [] correlationData;
        private @Nullable Duration expiry;

        private Builder(String topic, byte[] payload) {
            this.topic = Objects.requireNonNull(topic, "topic");
            this.payload = payload.clone();
        }

        /**
         * Sets the QoS.
         *
         * @throws IllegalArgumentException unless it is 0, 1 or 2
         */
        public Builder qos(int value) {
            if (value < 0 || value > 2) {
                throw new IllegalArgumentException("the QoS must be 0, 1 or 2, not " + value);
            }
            qos = value;
            return this;
        }

        /** Sets the RETAIN flag. */
        public Builder retain(boolean value) {
            retain = value;
            return this;
        }

        /** Sets whether the Payload Format Indicator declares the payload as UTF-8. */
        public Builder utf8(boolean value) {
            utf8 = value;
            return this;
        }

        /** Sets the Content Type, or removes it if null. */
        public Builder contentType(@Nullable String value) {
            contentType = value;
            return this;
        }

        /** Sets the Response Topic, or removes it if null. */
        public Builder responseTopic(@Nullable String value) {
            responseTopic = value;
            return this;
        }

        /** Sets a copy of the Correlation Data, or removes it if null. */
        public Builder correlationData(byte @Nullable [] value) {
            correlationData = value == null ? null : value.clone();
            return this;
        }

        /**
         * Sets the Message Expiry Interval, or removes it if null.
         *
         * @throws IllegalArgumentException unless it is a whole number of seconds from 0 to 4,294,967,295
         */
        public Builder expiry(@Nullable Duration value) {
            if (value != null
                    && (value.isNegative() || value.toNanosPart() != 0 || value.toSeconds() > EXPIRY_SECONDS_MAX)) {
                throw new IllegalArgumentException(
                        "the expiry must be 0 to " + EXPIRY_SECONDS_MAX + " whole seconds, not " + value);
            }
            expiry = value;
            return this;
        }

        /** Appends a User Property. */
        public Builder userProperty(String name, String value) {
            userProperties.add(UserProperty.of(name, value));
            return this;
        }

        /** Returns the message. */
        public Message build() {
            return new Message(this);
        }
    }
}
