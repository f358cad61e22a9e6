package io.covey.rules.expression;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.UserProperty;
import io.covey.protocol.topic.EventTopics;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonReader;
import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One message as rules see it. Columns are computed when a rule reads them. Pass the same instance to all rules that
 * match the message, so that its payload is parsed once. Not thread-safe.
 */
public final class RuleInput {
    /** The columns of {@code SELECT *}, in order. */
    public static final List<String> COLUMNS = List.of(
            "id",
            "tenant",
            "clientid",
            "username",
            "claimed_username",
            "topic",
            "qos",
            "payload",
            "flags",
            "pub_props",
            "peerhost",
            "peername",
            "client_attrs",
            "publish_received_at",
            "timestamp",
            "node",
            "event");

    /** The columns of a Kafka record, in order. */
    public static final List<String> RECORD_COLUMNS =
            List.of("topic", "partition", "offset", "key", "payload", "headers", "timestamp", "node");

    private static final Map<String, Object> NO_PROPERTIES = Map.of("User-Property", Map.of());

    private final Message message;
    private final String clientId;
    private final Identity identity;
    private final @Nullable String peerAddress;
    private final String node;
    private final long timestampMillis;
    private final long messageId;
    private final LongSupplier random;
    private final boolean isEvent;

    /** The parsed payload, or the {@link RuleException} that says why it is not JSON. */
    private @Nullable Object parsedPayload;

    private long parseSteps;
    private @Nullable Map<String, Object> eventFields;
    private @Nullable RecordFields record;
    private SparkplugMetrics sparkplugMetrics = SparkplugMetrics.NONE;

    /**
     * The columns that a Kafka record has in addition to those of a message.
     *
     * @param key null if the record has none
     * @param headers the last value of each header, as {@code byte[]}
     */
    @SuppressWarnings("ArrayRecordComponent") // the key is never changed or compared
    public record RecordFields(int partition, long offset, byte @Nullable [] key, Map<String, Object> headers) {}

    /**
     * Creates the input without copying or parsing anything.
     *
     * @param peerAddress the publisher's {@code host:port}, or null if it has none
     * @param timestampMillis the system's time when the message arrived, for the columns and the time functions
     * @param messageId a number that no other message in the cluster has in the same millisecond; the column {@code
     *     id} combines it with the message's cluster time, which never repeats
     * @param random the source of 64 random bits for {@code uuid_v4()} and {@code random()}
     */
    public RuleInput(
            Message message,
            String clientId,
            Identity identity,
            @Nullable String peerAddress,
            String node,
            long timestampMillis,
            long messageId,
            LongSupplier random) {
        this.message = message;
        this.clientId = clientId;
        this.identity = identity;
        this.peerAddress = peerAddress;
        this.node = node;
        this.timestampMillis = timestampMillis;
        this.messageId = messageId;
        this.random = random;
        this.isEvent = EventTopics.isUnderEvents(Namespace.local(message.topic()));
    }

    /**
     * Creates the input for a Kafka record.
     *
     * @param content the record's topic, value and timestamp
     * @param nowMillis the clock of the time functions
     */
    public static RuleInput ofRecord(
            Message content, RecordFields fields, String node, long nowMillis, LongSupplier random) {
        RuleInput input = new RuleInput(content, "", Identity.NONE, null, node, nowMillis, 0, random);
        input.record = fields;
        return input;
    }

    /** Returns the names of this input's columns, unless it is a client event. */
    public List<String> columns() {
        return record == null ? COLUMNS : RECORD_COLUMNS;
    }

    /** Sets what the message's Sparkplug birth has declared, and returns this input. */
    public RuleInput declaring(SparkplugMetrics metrics) {
        sparkplugMetrics = metrics;
        return this;
    }

    SparkplugMetrics sparkplugMetrics() {
        return sparkplugMetrics;
    }

    public RuleInput withPayload(byte[] payload) {
        Message other = new Message(
                message.topic(),
                payload,
                message.qos(),
                message.retain(),
                message.properties(),
                message.publishedAtMillis(),
                message.expiresAtMillis());
        return new RuleInput(
                        other.withTracking(message.isTracked()),
                        clientId,
                        identity,
                        peerAddress,
                        node,
                        timestampMillis,
                        messageId,
                        random)
                .declaring(sparkplugMetrics);
    }

    public Message message() {
        return message;
    }

    public String clientId() {
        return clientId;
    }

    public long timestampMillis() {
        return timestampMillis;
    }

    long nextRandom() {
        return random.getAsLong();
    }

    /** Returns whether the message is a client event, whose columns are the fields of its JSON. */
    public boolean isEvent() {
        return isEvent;
    }

    private Map<String, Object> eventFields(Budget budget) {
        if (eventFields == null) {
            Map<String, Object> fields = new LinkedHashMap<>(Values.map(parsedPayload(budget)));
            fields.replaceAll((name, value) -> value instanceof Nil ? Nil.MISSING : value);
            if ("base64".equals(fields.remove("payload_encoding")) && fields.get("payload") instanceof String text) {
                fields.put("payload", Base64.getDecoder().decode(text));
            }
            eventFields = fields;
        }
        return eventFields;
    }

    /** Returns a column or {@link Nil#MISSING}. */
    public Object column(String name, Budget budget) {
        if (isEvent) {
            return eventFields(budget).getOrDefault(name, Nil.MISSING);
        }
        if (record != null) {
            return recordColumn(record, name, budget);
        }
        return switch (name) {
            case "payload" -> message.payload();
            case "tenant" -> textOrMissing(Namespace.tenantOf(message.topic()));
            case "clientid" -> Namespace.local(clientId);
            case "topic" -> Namespace.local(message.topic());
            case "username" -> textOrMissing(identity.user());
            case "claimed_username" -> textOrMissing(identity.claimedUser());
            case "qos" -> (long) message.qos().value();
            case "timestamp", "publish_received_at" -> timestampMillis;
            case "id" -> id(budget);
            case "flags" -> flags();
            case "pub_props" -> properties(budget);
            case "peername" -> peerAddress == null ? Nil.MISSING : peerAddress;
            case "peerhost" -> peerAddress == null ? Nil.MISSING : host(peerAddress);
            case "client_attrs" -> attributes(budget);
            case "node" -> node;
            case "event" -> "message.publish";
            default -> Nil.MISSING;
        };
    }

    private Object recordColumn(RecordFields fields, String name, Budget budget) {
        return switch (name) {
            case "topic" -> message.topic();
            case "partition" -> (long) fields.partition();
            case "offset" -> fields.offset();
            case "key" -> Objects.requireNonNullElse(fields.key(), Nil.MISSING);
            case "payload" -> message.payload();
            case "headers" -> {
                budget.charge(2L * fields.headers().size());
                yield fields.headers();
            }
            case "timestamp" -> message.publishedAtMillis();
            case "node" -> node;
            default -> Nil.MISSING;
        };
    }

    /** Adds the columns of {@code SELECT *} to a map. */
    public void addColumns(Map<String, Object> columns, Budget budget) {
        budget.charge(2L * COLUMNS.size());
        if (isEvent) {
            columns.putAll(eventFields(budget));
            return;
        }
        for (String name : columns()) {
            if (isInformative(name)) {
                columns.put(name, column(name, budget));
            }
        }
    }

    /** Targets with a fixed schema reject unknown columns, so these two appear only in the rows that need them. */
    private boolean isInformative(String column) {
        return switch (column) {
            case "claimed_username" -> !identity.claimedUser().equals(identity.user());
            case "tenant" -> Namespace.isScoped(message.topic());
            default -> true;
        };
    }

    /** Returns the parsed payload. Every rule pays for the parse, so that its outcome does not depend on the others. */
    Object parsedPayload(Budget budget) {
        Object parsed = parsedPayload;
        if (parsed == null) {
            Budget own = new Budget();
            try {
                parsed = JsonReader.read(message.payload(), own);
            } catch (RuleException e) {
                parsed = e.in("payload");
            }
            parsedPayload = parsed;
            parseSteps = own.used();
        }
        budget.charge(parseSteps);
        if (parsed instanceof RuleException failure) {
            throw failure;
        }
        return parsed;
    }

    private static Object textOrMissing(String text) {
        return text.isEmpty() ? Nil.MISSING : text;
    }

    private Map<String, Object> attributes(Budget budget) {
        budget.charge(2L * identity.attributes().size());
        return identity.attributes().isEmpty() ? Map.of() : new TreeMap<>(identity.attributes());
    }

    private String id(Budget budget) {
        if (message.isTracked()) { // so that a table of commands joins with one of their receipts
            budget.charge(message.properties().entries().size());
            return Objects.requireNonNullElse(Message.idOf(message.properties()), "");
        }
        HexFormat hex = HexFormat.of().withUpperCase();
        return hex.toHexDigits(message.publishedAtMillis() * 1000) + hex.toHexDigits(messageId);
    }

    private static String host(String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? address : address.substring(0, colon);
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    private Map<String, Object> flags() {
        Map<String, Object> flags = new LinkedHashMap<>(4);
        flags.put("dup", false); // A broker does not propagate the publisher's DUP flag [MQTT 5.0, 3.3.1.1].
        flags.put("retain", message.retain());
        return flags;
    }

    private Map<String, Object> properties(Budget budget) {
        budget.charge(4 + 6L * message.properties().entries().size());
        if (message.properties().isEmpty() && message.expiresAtMillis() == Message.NEVER) {
            return NO_PROPERTIES;
        }
        Map<String, Object> named = new LinkedHashMap<>();
        Map<String, Object> user = new LinkedHashMap<>();
        List<Object> pairs = new ArrayList<>();
        named.put("User-Property", user);
        Message local = Namespace.isScoped(message.topic()) ? Namespace.local(message) : message;
        for (Properties.Entry entry : local.properties().entries()) {
            if (entry.value() instanceof UserProperty property) {
                pairs.add(CollectionFunctions.entry(property.name(), property.value()));
                user.put(property.name(), property.value());
                named.put("User-Property-Pairs", pairs);
            } else {
                named.put(propertyName(entry.property()), entry.value());
            }
        }
        if (message.expiresAtMillis() != Message.NEVER) {
            named.put("Message-Expiry-Interval", (message.expiresAtMillis() - message.publishedAtMillis()) / 1000);
        }
        return named;
    }

    private static String propertyName(Property property) {
        return switch (property) {
            case PAYLOAD_FORMAT_INDICATOR -> "Payload-Format-Indicator";
            case CONTENT_TYPE -> "Content-Type";
            case RESPONSE_TOPIC -> "Response-Topic";
            case CORRELATION_DATA -> "Correlation-Data";
            default -> property.name();
        };
    }

    public void write(ByteWriter out) {
        message.write(out);
        out.string(clientId).string(node).varLong(timestampMillis).i64(messageId);
        writeOptional(identity.user().isEmpty() ? null : identity.user(), out);
        writeOptional(peerAddress, out);
        if (!identity.isPlain() || !sparkplugMetrics.isEmpty()) {
            out.string(identity.encode()); // earlier releases stop reading before it
            sparkplugMetrics.writeUsedBy(message.payload(), out);
        }
    }

    private static void writeOptional(@Nullable String value, ByteWriter out) {
        out.bool(value != null);
        if (value != null) {
            out.string(value);
        }
    }

    public static RuleInput read(ByteReader in, LongSupplier random) {
        Message message = Message.read(in);
        String clientId = in.string();
        String node = in.string();
        long timestamp = in.varLong();
        long id = in.i64();
        String user = in.bool() ? in.string() : "";
        String peerAddress = in.bool() ? in.string() : null;
        Identity identity = in.remaining() > 0 ? Identity.decode(in.string()) : Identity.unverified(user);
        return new RuleInput(message, clientId, identity, peerAddress, node, timestamp, id, random)
                .declaring(SparkplugMetrics.read(in));
    }
}
