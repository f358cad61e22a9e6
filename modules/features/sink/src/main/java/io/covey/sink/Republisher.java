package io.covey.sink;

import io.covey.broker.publish.SinkInput;
import io.covey.broker.sink.SinkPort;
import io.covey.bucket.model.QuotaReason;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import io.covey.rules.Template;
import io.covey.rules.value.RuleException;
import io.covey.targets.PayloadTemplate;
import io.covey.targets.QueueIdentity;
import io.covey.targets.SinkRecord;
import io.covey.targets.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Publishes each row as a new message.
 *
 * @param payload empty for the row's own body
 */
record Republisher(Template topic, PayloadTemplate payload, QoS qos, boolean retain) implements Destination {
    private static final int BATCH_RECORDS = 256;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int EXCERPT_CHARS = 200;
    private static final String NOT_RESERVED = "a topic that does not start with $";

    /** Returns why a sink must not publish to this topic, or null if it may. */
    static @Nullable String problemOf(String name) {
        if (!TopicFilters.isValidName(name)) {
            return "a Topic Name of 1 to 65535 bytes without +, # or U+0000";
        }
        return name.startsWith("$") && !Namespace.isScoped(name) ? NOT_RESERVED : null;
    }

    @Override
    public int maxBatchRecords() {
        return BATCH_RECORDS;
    }

    @Override
    public int maxBatchBytes() {
        return BATCH_BYTES;
    }

    @Override
    public int lingerMicros() {
        return 0;
    }

    @Override
    public Writer open(QueueIdentity queue, SinkPort port) {
        return new Writer() {
            @Override
            public CompletionStage<WriteResult> write(List<QueuedRow> rows) {
                return publish(queue, port, rows);
            }

            @Override
            public void close() {
                // The port belongs to the node.
            }
        };
    }

    @Override
    public void close() {
        // There are no connections or threads.
    }

    private CompletionStage<WriteResult> publish(QueueIdentity queue, SinkPort port, List<QueuedRow> rows) {
        List<SinkPort.Republished> messages = new ArrayList<>(rows.size());
        WriteResult outcome = WriteResult.DELIVERED;
        try {
            long nowMillis = port.loop().clusterMillis();
            for (QueuedRow row : rows) {
                messages.add(convert(queue.sink(), row, nowMillis));
            }
        } catch (IllegalArgumentException | RuleException invalid) {
            outcome = new WriteResult.Rejected(messages.size(), true, String.valueOf(invalid.getMessage()));
        }
        CompletableFuture<WriteResult> result = new CompletableFuture<>();
        if (messages.isEmpty()) {
            result.complete(outcome);
        } else {
            port.republish(
                    new QueueId(queue.sink(), queue.index()) + "/" + queue.id(),
                    messages,
                    new Completion(result, outcome));
        }
        return result;
    }

    private record Completion(CompletableFuture<WriteResult> result, WriteResult outcome)
            implements SinkPort.RepublishCallback {
        @Override
        public void published() {
            result.complete(outcome);
        }

        @Override
        public void unavailable(int published, String reason) {
            result.complete(new WriteResult.Retry(published, reason, WriteResult.Cause.RECORD));
        }

        @Override
        public void invalid(int published, String reason) {
            result.complete(new WriteResult.Rejected(published, true, reason));
        }

        @Override
        public void rejected(int published, QuotaReason reason) {
            result.complete(new WriteResult.Retry(
                    published,
                    "a receiver has exceeded a quota: " + reason.name().toLowerCase(Locale.ROOT)));
        }
    }

    private SinkPort.Republished convert(String sink, QueuedRow row, long nowMillis) {
        SinkRecord record = row.record();
        boolean unchanged = payload.isEmpty() && record.row().isPassThrough();
        String target = topicOf(record);
        Properties properties = Namespace.tenantOf(target).equals(Namespace.tenantOf(record.topic()))
                ? record.properties()
                : Properties.of(record.properties().entries().stream()
                        .filter(entry -> entry.property() != Property.RESPONSE_TOPIC)
                        .toList()); // [tenant isolation]
        Message message = new Message(
                target,
                payload.isEmpty() ? record.row().body() : payload.render(record::value),
                qos,
                retain,
                unchanged ? properties : withoutFormat(properties),
                nowMillis,
                row.expiresAtMillis());
        List<String> republishedBy = new ArrayList<>(row.republishedBy());
        republishedBy.add(sink);
        return new SinkPort.Republished(
                record.position(), new SinkInput(message, record.clientId(), Identity.NONE, "", republishedBy));
    }

    /** @throws IllegalArgumentException if the row has no valid topic */
    String topicOf(SinkRecord record) {
        StringBuilder out = new StringBuilder();
        for (Template.Part part : topic.parts()) {
            if (part instanceof Template.Placeholder placeholder) {
                Object value = record.value(placeholder);
                if (value == null) {
                    throw new IllegalArgumentException("the row has no value for " + placeholder + " in the topic");
                }
                String text = Template.textOf(value);
                placeholder.checkLevels(text);
                out.append(text);
            } else {
                out.append(((Template.Literal) part).text());
            }
        }
        String name = out.toString();
        // Only the configuration can name another tenant, never a value from the message [tenant isolation].
        boolean namesTenant =
                topic.parts().get(0) instanceof Template.Literal first && Namespace.isScoped(first.text());
        String problem = Namespace.isScoped(name) && !namesTenant ? NOT_RESERVED : problemOf(name);
        if (problem == null && namesTenant && !Namespace.isWellFormed(name)) {
            problem = "a tenant's name after $tenants/, and then " + NOT_RESERVED;
        }
        if (problem != null) {
            String excerpt = name.substring(0, Math.min(name.length(), EXCERPT_CHARS));
            throw new IllegalArgumentException("cannot publish to '" + excerpt + "'; expected " + problem);
        }
        return namesTenant ? name : Namespace.containing(record.topic()).topic(name);
    }

    /** Removes the properties that describe the original payload. */
    private static Properties withoutFormat(Properties properties) {
        return Properties.of(properties.entries().stream()
                .filter(entry -> entry.property() != Property.CONTENT_TYPE
                        && entry.property() != Property.PAYLOAD_FORMAT_INDICATOR)
                .toList());
    }
}
