package io.covey.bucket.command;

import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.DelayedMessage;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.topic.TopicFilters;
import java.util.Comparator;

/**
 * Selects delayed messages, the earliest due first.
 *
 * @param filter a Topic Filter for the target topic, or the empty string for all topics
 * @param clientId the publisher, or the empty string for all publishers
 */
public record DelayedQuery(String filter, String clientId) implements RankedQuery<DelayedQuery.Item> {
    /** A delayed message without its payload. */
    public record Item(
            DelayedKey key,
            String clientId,
            String topic,
            int qos,
            boolean retain,
            int payloadBytes,
            long receivedAtMillis) {
        public static Item of(DelayedKey key, DelayedMessage delayed) {
            Message message = delayed.message();
            return new Item(
                    key,
                    delayed.clientId(),
                    message.topic(),
                    message.qos().value(),
                    message.retain(),
                    message.payload().length,
                    message.publishedAtMillis());
        }

        public void write(ByteWriter out) {
            key.write(out).string(clientId).string(topic).u8(qos).bool(retain);
            out.varInt(payloadBytes).i64(receivedAtMillis);
        }

        public static Item read(ByteReader in) {
            return new Item(DelayedKey.read(in), in.string(), in.string(), in.u8(), in.bool(), in.varInt(), in.i64());
        }
    }

    @Override
    public Class<Item> itemType() {
        return Item.class;
    }

    @Override
    public Comparator<Item> order() {
        return Comparator.comparing(Item::key).thenComparing(Item::clientId);
    }

    @Override
    public boolean scans() {
        return true;
    }

    public boolean includes(DelayedMessage delayed) {
        return (clientId.isEmpty() || clientId.equals(delayed.clientId()))
                && (filter.isEmpty()
                        || TopicFilters.matches(filter, delayed.message().topic()));
    }

    public ByteWriter write(ByteWriter out) {
        return out.string(filter).string(clientId);
    }

    public static DelayedQuery read(ByteReader in) {
        return new DelayedQuery(in.string(), in.string());
    }
}
