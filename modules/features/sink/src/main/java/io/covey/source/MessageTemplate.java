package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.Utf8;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.Row;
import io.covey.rules.Template;
import io.covey.source.log.SourceRecord;
import io.covey.targets.PayloadTemplate;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Builds the message for one row of a source's rule.
 *
 * @param tenant without parts for the global namespace
 * @param payload empty for the row's own body
 * @param expiry zero for none
 */
record MessageTemplate(
        Template tenant, Template topic, PayloadTemplate payload, QoS qos, boolean retain, Duration expiry) {

    /** Headers with this prefix describe the MQTT message, and do not become User Properties. */
    static final String HEADER_PREFIX = "mqtt.";

    private static final String EXPIRY_HEADER = HEADER_PREFIX + "message-expiry-interval";
    private static final Pattern BUILT_IN = Pattern.compile("topic|partition|offset|key|timestamp|headers[.\\[].*");
    private static final Pattern SECONDS = Pattern.compile("\\d{1,10}");
    private static final int EXCERPT_CHARS = 200;
    private static final byte[] EMPTY = {};

    /** Returns whether a placeholder has the record's value even if the rule does not select it. */
    static boolean isBuiltIn(Template.Placeholder placeholder) {
        return BUILT_IN.matcher(placeholder.path()).matches();
    }

    /** Returns why a source must not publish to this topic, or null if it may. */
    static @Nullable String problemOf(String name) {
        if (!TopicFilters.isValidName(name)) {
            return "an MQTT Topic Name of 1 to 65535 bytes without +, # or U+0000";
        }
        return name.startsWith("$") ? "a topic that does not start with $; the key tenant selects a tenant" : null;
    }

    /** Returns whether the records choose their tenants. */
    boolean servesManyTenants() {
        return !tenant.isConstant();
    }

    /**
     * Returns how long a record's messages live after its timestamp, or {@link Message#NEVER}.
     *
     * @throws IllegalArgumentException if the record has an invalid expiry header
     */
    long lifetimeMillis(SourceRecord record) {
        long millis = expiry.isZero() ? Message.NEVER : expiry.toMillis();
        for (SourceRecord.Header header : record.headers()) {
            if (header.name().equals(EXPIRY_HEADER)) {
                String seconds = new String(header.value(), UTF_8);
                if (!SECONDS.matcher(seconds).matches()) {
                    throw new IllegalArgumentException(
                            "the header " + EXPIRY_HEADER + " is not a decimal number of seconds");
                }
                millis = Math.min(millis, 1_000 * Long.parseLong(seconds));
            }
        }
        return millis;
    }

    /**
     * Returns the message for a row.
     *
     * @param original the pass-through row of the record
     * @throws IllegalArgumentException if the row has no valid topic or tenant
     * @throws io.covey.rules.value.RuleException if a placeholder leads into a value that is not JSON
     */
    Message render(SourceRecord record, Row original, Row row, long nowMillis, long expiresAtMillis) {
        String name = text(topic, "topic", original, row);
        String problem = problemOf(name);
        if (problem != null) {
            throw new IllegalArgumentException("cannot publish to '" + excerpt(name) + "'; expected " + problem);
        }
        boolean unchanged = payload.isEmpty() && row.isPassThrough();
        byte[] body = record.value() == null
                ? EMPTY
                : unchanged
                        ? record.value()
                        : payload.isEmpty() ? row.body() : payload.render(each -> value(each, original, row));
        return namespace(original, row)
                .message(new Message(
                        name, body, qos, retain, properties(record, unchanged), nowMillis, expiresAtMillis));
    }

    /** A record never falls back to the global namespace, and its topic cannot leave its own [tenant isolation]. */
    private Namespace namespace(Row original, Row row) {
        if (tenant.parts().isEmpty()) {
            return Namespace.GLOBAL;
        }
        String name = text(tenant, "tenant", original, row);
        if (!Namespace.isValidName(name)) {
            throw new IllegalArgumentException(
                    "cannot publish to the tenant '" + excerpt(name) + "'; expected " + Namespace.NAME_SYNTAX);
        }
        return Namespace.of(name);
    }

    private static String excerpt(String text) {
        return text.substring(0, Math.min(text.length(), EXCERPT_CHARS));
    }

    private static @Nullable Object value(Template.Placeholder placeholder, Row original, Row row) {
        Object value = placeholder.value(row);
        return value == null && isBuiltIn(placeholder) ? placeholder.value(original) : value;
    }

    private static String text(Template template, String key, Row original, Row row) {
        StringBuilder out = new StringBuilder();
        BitSet empty = null;
        for (Template.Part part : template.parts()) {
            Object value = part instanceof Template.Placeholder placeholder
                    ? value(placeholder, original, row)
                    : ((Template.Literal) part).text();
            if (value == null) {
                throw new IllegalArgumentException("the record has no value for " + part + " in the " + key);
            }
            String text = Template.textOf(value);
            if (value instanceof byte[] || (part instanceof Template.Placeholder && hasControlCharacter(text))) {
                throw new IllegalArgumentException("the value of " + part + " in the " + key
                        + " is binary; convert it in the rule, for example with bin2hexstr");
            }
            if (key.equals("topic") && part instanceof Template.Placeholder placeholder) {
                placeholder.checkLevels(text);
            }
            if (text.isEmpty()) {
                empty = empty == null ? new BitSet() : empty;
                empty.set(out.length());
            }
            out.append(text);
        }
        if (empty != null
                && empty.stream()
                        .anyMatch(at -> (at == 0 || out.charAt(at - 1) == '/')
                                && (at == out.length() || out.charAt(at) == '/'))) {
            throw new IllegalArgumentException(
                    "an empty value leaves a level of the " + key + " '" + excerpt(out.toString()) + "' empty");
        }
        return out.toString();
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    /** Converts the headers. Those that MQTT cannot express, such as binary tracing data, are left out. */
    private static Properties properties(SourceRecord record, boolean unchanged) {
        if (record.headers().isEmpty()) {
            return Properties.EMPTY;
        }
        Properties.Builder properties = Properties.builder();
        Map<String, byte[]> special = new HashMap<>();
        for (SourceRecord.Header header : record.headers()) {
            if (header.name().startsWith(HEADER_PREFIX)) {
                special.put(header.name().substring(HEADER_PREFIX.length()), header.value());
            } else if (Utf8.isWellFormed(header.value())) {
                String value = new String(header.value(), UTF_8);
                if (isMqttString(header.name()) && isMqttString(value)) {
                    properties.addUserProperty(header.name(), value);
                }
            }
        }
        addSpecial(special, unchanged, properties);
        return properties.build();
    }

    private static boolean isMqttString(String text) {
        return Utf8.fits(text) && Utf8.isSendable(text);
    }

    private static void addSpecial(Map<String, byte[]> headers, boolean unchanged, Properties.Builder properties) {
        headers.forEach((name, value) -> {
            Property property = switch (name) {
                case "content-type" -> unchanged ? Property.CONTENT_TYPE : null;
                case "response-topic" -> Property.RESPONSE_TOPIC;
                case "correlation-data" -> Property.CORRELATION_DATA;
                default -> null;
            };
            if (property != null && value.length > Utf8.BYTES_MAX) {
                throw new IllegalArgumentException("the header " + HEADER_PREFIX + name + " exceeds 65535 bytes");
            } else if (property == Property.CORRELATION_DATA) {
                properties.add(property, value);
            } else if (property != null) {
                properties.add(property, new String(value, UTF_8));
            }
        });
    }
}
