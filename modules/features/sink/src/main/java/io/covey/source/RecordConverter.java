package io.covey.source;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.publish.SinkInput;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.protocol.Utf8;
import io.covey.rules.Row;
import io.covey.rules.Rule;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.RuleException;
import io.covey.source.log.SourceRecord;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Applies the rule and the templates of a source to its records. Immutable. */
final class RecordConverter {

    /** A Kafka sink lists in this header the sources through which the message has passed. */
    private static final String VIA_HEADER = MessageTemplate.HEADER_PREFIX + "via";

    /** A record that has passed this many sources counts as a loop. */
    private static final int VIA_MAX = 16;

    private static final int SCHEMA_PREFIX_BYTES = 5;
    private static final JsonFactory JSON = new JsonFactory();
    private static final byte[] EMPTY = {};

    final MessageTemplate template;

    private final String clientId;
    private final Rule rule;

    /** The {@link SinkInput#republishedBy} of a message without a history, by Kafka topic. */
    private final Map<String, List<String>> paths = new HashMap<>();

    /**
     * The surroundings of a conversion.
     *
     * @param nowMillis the cluster time
     * @param wallMillis the system time, with which the timestamps of records compare
     */
    record Context(String node, long nowMillis, long wallMillis, LongSupplier random) {}

    /** @param sinks for each topic, the sinks that write to it, and therefore must not get its messages */
    RecordConverter(String source, Rule rule, MessageTemplate template, Map<String, List<String>> sinks) {
        this.clientId = SinkInput.SOURCE_PREFIX + source;
        this.rule = rule;
        this.template = template;
        for (String topic : rule.topicFilters()) {
            paths.put(
                    topic,
                    Stream.concat(sinks.getOrDefault(topic, List.of()).stream(), Stream.of(clientId + "/" + topic))
                            .toList());
        }
    }

    /**
     * Adds the steps of a record. If the conversion fails, that is one dead letter and no message.
     *
     * @param position numbers the steps
     * @return why the record has no steps, or null
     */
    @Nullable
    SkipReason convert(SourceRecord record, long position, Context context, List<Step> steps) {
        int before = steps.size();
        long number = position << Step.ROW_BITS;
        try {
            return addMessages(record, number, context, steps);
        } catch (RuleException | IllegalArgumentException failure) {
            steps.subList(before, steps.size()).clear();
            String reason =
                    (failure instanceof RuleException ? "the rule or a template failed: " : "") + failure.getMessage();
            steps.add(new Step(number, record, Step.WHOLE_RECORD, null, reason));
            return null;
        }
    }

    private @Nullable SkipReason addMessages(SourceRecord record, long number, Context context, List<Step> steps) {
        List<String> path = pathOf(record);
        if (path == null) {
            return SkipReason.LOOP;
        }
        if (record.value() == null && !template.retain()) {
            return SkipReason.TOMBSTONE;
        }
        long lifetime = template.lifetimeMillis(record);
        long age = record.timestamp() < 0 ? 0 : Math.max(0, context.wallMillis() - record.timestamp());
        if (age >= lifetime) {
            return SkipReason.EXPIRED;
        }
        long expiresAtMillis = lifetime == Message.NEVER ? lifetime : context.nowMillis() + lifetime - age;
        RuleInput input = inputOf(record, context);
        Row original = Row.ofRecord(input);
        List<Row> rows = evaluate(record, input, original);
        for (int i = 0; i < rows.size(); i++) {
            Message message = template.render(record, original, rows.get(i), context.nowMillis(), expiresAtMillis);
            SinkInput output = new SinkInput(message, clientId, Identity.NONE, "", path);
            steps.add(new Step(number + i, record, rows.size() == 1 ? Step.WHOLE_RECORD : i, output, ""));
        }
        return rows.isEmpty() ? SkipReason.FILTERED : null;
    }

    private List<Row> evaluate(SourceRecord record, RuleInput input, Row original) {
        try {
            return rule.evaluate(input);
        } catch (RuleException failure) {
            if (record.value() != null) {
                throw failure;
            }
            return List.of(original); // a tombstone has no value to read, but its key may still give the topic
        }
    }

    /** Returns the sinks and sources that the record's messages must not pass again, or null if it has passed this one. */
    private @Nullable List<String> pathOf(SourceRecord record) {
        List<String> own = paths.get(record.topic());
        if (own == null) { // the record is a dead letter
            throw new IllegalArgumentException("the source no longer reads the topic " + record.topic());
        }
        for (SourceRecord.Header header : record.headers()) {
            if (header.name().equals(VIA_HEADER)) {
                List<String> via = Stream.of(new String(header.value(), UTF_8).split(",", VIA_MAX))
                        .filter(step -> step.startsWith(SinkInput.SOURCE_PREFIX) && Utf8.fits(step))
                        .toList();
                boolean loops = via.size() == VIA_MAX || via.contains(own.get(own.size() - 1));
                return loops ? null : Stream.concat(via.stream(), own.stream()).toList();
            }
        }
        return own;
    }

    /** Returns whether a Kafka sink has written the record. */
    static boolean isFromSink(SourceRecord record) {
        for (int i = 0; i < record.headers().size(); i++) {
            if (record.headers().get(i).name().equals(MessageTemplate.HEADER_PREFIX + "topic")) {
                return true;
            }
        }
        return false;
    }

    /** Removes the magic byte and the schema id of a Schema Registry serializer, if a JSON object or array follows. */
    private static byte[] withoutSchemaId(byte[] value) {
        if (value.length <= SCHEMA_PREFIX_BYTES
                || value[0] != 0
                || (value[SCHEMA_PREFIX_BYTES] != '{' && value[SCHEMA_PREFIX_BYTES] != '[')) {
            return value;
        }
        byte[] document = Arrays.copyOfRange(value, SCHEMA_PREFIX_BYTES, value.length);
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), document)) {
            parser.nextToken();
            return parser.skipChildren().nextToken() == null ? document : value;
        } catch (JacksonException binary) {
            return value; // Avro has the same prefix
        }
    }

    private static RuleInput inputOf(SourceRecord record, Context context) {
        Map<String, Object> headers = record.headers().isEmpty() ? Map.of() : new LinkedHashMap<>();
        record.headers().forEach(header -> headers.put(header.name(), header.value()));
        Message content = new Message(
                record.topic(),
                withoutSchemaId(Objects.requireNonNullElse(record.value(), EMPTY)),
                QoS.AT_LEAST_ONCE,
                false,
                Properties.EMPTY,
                record.timestamp(),
                Message.NEVER);
        return RuleInput.ofRecord(
                content,
                new RuleInput.RecordFields(record.partition(), record.offset(), record.key(), headers),
                context.node(),
                context.wallMillis(),
                context.random());
    }
}
