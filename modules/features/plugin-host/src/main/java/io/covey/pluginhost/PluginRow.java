package io.covey.pluginhost;

import io.covey.plugin.Message;
import io.covey.plugin.SinkRow;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.rules.value.JsonText;
import io.covey.rules.value.RuleException;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** A queued record as a plugin sees it. Nothing is decoded before the plugin reads it. */
record PluginRow(QueueIdentity queue, SinkRecord record) implements SinkRow {
    private static final long EXPIRY_SECONDS_MAX = 0xFFFF_FFFFL;

    @Override
    public String id() {
        return queue.id() + "_" + queue.index() + "_" + record.position();
    }

    @Override
    public String topic() {
        return record.topic();
    }

    @Override
    public String clientId() {
        return record.clientId();
    }

    @Override
    public Instant timestamp() {
        return Instant.ofEpochMilli(record.timestamp());
    }

    @Override
    public Message message() {
        Properties properties = record.properties();
        Message.Builder message = Message.builder(record.topic(), record.row().body())
                .utf8(properties.number(Property.PAYLOAD_FORMAT_INDICATOR, 0) == 1)
                .contentType(properties.string(Property.CONTENT_TYPE))
                .responseTopic(properties.string(Property.RESPONSE_TOPIC))
                .correlationData(properties.binary(Property.CORRELATION_DATA));
        properties.userProperties().forEach(each -> message.userProperty(each.name(), each.value()));
        if (record.row().isPassThrough()) {
            var original = record.row().input(() -> 0).message();
            message.qos(original.qos().value()).retain(original.retain());
            long seconds = (original.expiresAtMillis() - original.publishedAtMillis()) / 1_000;
            message.expiry(seconds > EXPIRY_SECONDS_MAX ? null : Duration.ofSeconds(Math.max(0, seconds)));
        }
        return message.build();
    }

    @Override
    public String json() {
        return record.row().toString();
    }

    @Override
    public @Nullable Object value(String path) {
        try {
            Object value = record.row().get(path);
            if (value instanceof byte[] bytes) {
                return bytes.clone();
            }
            return value instanceof JsonText text ? text.json() : value;
        } catch (RuleException unreadable) {
            throw new IllegalArgumentException("cannot read " + path + ": " + unreadable.getMessage(), unreadable);
        }
    }

    @Override
    public String toString() {
        return "SinkRow[" + id() + ", " + topic() + "]";
    }
}
