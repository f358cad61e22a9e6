package io.covey.connection.publish;

import io.covey.connection.settings.SessionSettings;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import java.util.ArrayList;
import java.util.List;

/** Converts a client's PUBLISH or Will into the {@link Message} that the broker forwards. */
public final class MessageConverter {
    private static final long MILLIS_PER_SECOND = 1000;

    private MessageConverter() {}

    /**
     * Converts a PUBLISH into a message whose Message Expiry Interval starts now.
     *
     * @param expiryMaxSeconds the configured maximum of that interval
     */
    static Message message(Publish packet, String topic, long expiryMaxSeconds, long nowMillis) {
        Properties properties = packet.properties();
        long expirySeconds = expirySeconds(properties, expiryMaxSeconds);
        return new Message(
                topic,
                packet.payload(),
                packet.qos(),
                packet.retain(),
                forwarded(properties),
                nowMillis,
                expirySeconds < 0 ? Message.NEVER : nowMillis + expirySeconds * MILLIS_PER_SECOND);
    }

    /**
     * Returns the Message Expiry Interval capped at the configured maximum, which also applies if none was requested;
     * -1 for no expiry.
     */
    public static long expirySeconds(Properties properties, long maxSeconds) {
        long asked = properties.isEmpty() ? -1 : properties.number(Property.MESSAGE_EXPIRY_INTERVAL, -1);
        if (maxSeconds == SessionSettings.NEVER_EXPIRES_SECONDS) {
            return asked;
        }
        return asked < 0 ? maxSeconds : Math.min(asked, maxSeconds);
    }

    /** Converts a Will into a message without expiry, since its interval starts only when it is published. */
    public static Message message(Connect.Will will, long nowMillis) {
        return new Message(
                will.topic(),
                will.payload(),
                will.qos(),
                will.retain(), // [MQTT-3.1.2-14..15]
                forwarded(will.properties()), // [MQTT-3.1.3-10]
                nowMillis,
                Message.NEVER);
    }

    private static Properties forwarded(Properties properties) {
        if (properties.isEmpty()) {
            return properties;
        }
        List<Properties.Entry> entries = properties.entries();
        int count = 0;
        for (int i = 0; i < entries.size(); i++) {
            if (isForwarded(entries.get(i).property())) {
                count++;
            }
        }
        if (count == entries.size()) {
            return properties;
        }
        if (count == 0) {
            return Properties.EMPTY;
        }
        List<Properties.Entry> kept = new ArrayList<>(count);
        for (int i = 0; i < entries.size(); i++) {
            if (isForwarded(entries.get(i).property())) {
                kept.add(entries.get(i));
            }
        }
        return Properties.of(kept);
    }

    private static boolean isForwarded(Property property) {
        return property == Property.PAYLOAD_FORMAT_INDICATOR // [MQTT-3.3.2-4]
                || property == Property.CONTENT_TYPE // [MQTT-3.3.2-20]
                || property == Property.RESPONSE_TOPIC // [MQTT-3.3.2-15]
                || property == Property.CORRELATION_DATA // [MQTT-3.3.2-16]
                || property == Property.USER_PROPERTY; // [MQTT-3.3.2-17] [MQTT-3.3.2-18]
    }
}
