package io.covey.management.messages;

import io.covey.api.MessagesApi.DecodedPayload;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.SparkplugView;
import io.covey.api.TopicsApi.ValueSample;
import io.covey.management.query.Rankings;
import io.covey.management.query.RunningBroker;
import io.covey.payload.NamedSchema;
import io.covey.payload.PayloadException;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.SparkplugMetrics;
import io.covey.protocol.topic.SparkplugTopics;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Decodes payloads for display, with the schemas and Sparkplug births. Confined to the management event loop. */
public final class PayloadViews {
    private static final long BIRTH_CACHE_MILLIS = 1_000;

    /** Bounds the certificates that are read per second. Further messages show their aliases. */
    private static final int BIRTHS_MAX = 200;

    private static final Birth UNKNOWN = new Birth(SparkplugMetrics.NONE, 0);

    private final Vertx vertx;
    private final RunningBroker broker;
    private final Supplier<List<NamedSchema>> schemas;
    private final Map<String, Future<Birth>> births = new HashMap<>();

    private record Birth(SparkplugMetrics metrics, long publishedAtMillis) {}

    private record Decoded(
            @Nullable SparkplugView sparkplug, @Nullable DecodedPayload bySchema) {}

    public PayloadViews(Vertx vertx, RunningBroker broker, Supplier<List<NamedSchema>> schemas) {
        this.vertx = vertx;
        this.broker = broker;
        this.schemas = schemas;
    }

    /** Like {@link MessageViews#of}, and decodes a payload that is not truncated. */
    public Future<MessageView> of(Message message, QoS qos, boolean retain, int payloadBytes, long clusterMillis) {
        MessageView plain = MessageViews.of(message, qos, retain, payloadBytes, clusterMillis);
        return message.payload().length > payloadBytes
                ? Future.succeededFuture(plain)
                : decode(message.topic(), message.payload(), message.publishedAtMillis(), plain.sparkplug())
                        .map(decoded -> plain.with(decoded.sparkplug, decoded.bySchema));
    }

    /** Decodes a live value that is not truncated. */
    public Future<ValueSample> of(String topic, ValueSample sample) {
        if (sample.truncated()) {
            return Future.succeededFuture(sample);
        }
        byte[] payload = sample.encoding().equals("base64")
                ? Base64.getDecoder().decode(sample.payload())
                : sample.payload().getBytes(StandardCharsets.UTF_8);
        return decode(topic, payload, sample.clusterMillis(), sample.sparkplug())
                .map(decoded -> sample.with(decoded.sparkplug, decoded.bySchema));
    }

    /** Returns the results of all conversions, in order. */
    public static <T> Future<List<T>> all(Stream<Future<T>> conversions) {
        return Future.all(conversions.toList()).map(done -> done.<T>list());
    }

    private Future<Decoded> decode(
            String topic, byte[] payload, long publishedAtMillis, @Nullable SparkplugView alone) {
        String certificate = alone == null ? null : SparkplugTopics.certificateOf(topic);
        if (certificate == null) {
            return Future.succeededFuture(new Decoded(alone, bySchema(topic, payload)));
        }
        if (SparkplugTopics.isBirth(Namespace.local(topic))) { // a stream can be ahead of the certificate
            if (births.size() < BIRTHS_MAX || births.containsKey(certificate)) {
                cache(
                        certificate,
                        birthOf(certificate)
                                .map(stored -> stored.publishedAtMillis > publishedAtMillis
                                        ? stored
                                        : new Birth(SparkplugMetrics.ofBirth(payload), publishedAtMillis)));
            }
            return Future.succeededFuture(new Decoded(alone, null));
        }
        // A later birth may have given the aliases to other metrics.
        return birthOf(certificate)
                .map(birth -> new Decoded(
                        birth.metrics.isEmpty() || birth.publishedAtMillis > publishedAtMillis
                                ? alone
                                : SparkplugPayload.decode(payload, birth.metrics),
                        null));
    }

    /** Returns a birth, which declares nothing if it is absent or unavailable. */
    private Future<Birth> birthOf(String certificate) {
        if (!births.containsKey(certificate) && births.size() < BIRTHS_MAX && broker.serving() != null) {
            cache(
                    certificate,
                    new Rankings(vertx, broker)
                            .retained(List.of(certificate))
                            .map(read -> read.messages().stream()
                                    .map(birth -> new Birth(
                                            SparkplugMetrics.ofBirth(birth.payload()), birth.publishedAtMillis()))
                                    .findAny()
                                    .orElse(UNKNOWN))
                            .otherwise(UNKNOWN));
        }
        return births.getOrDefault(certificate, Future.succeededFuture(UNKNOWN));
    }

    private void cache(String certificate, Future<Birth> birth) {
        if (births.put(certificate, birth) == null) {
            vertx.setTimer(BIRTH_CACHE_MILLIS, expired -> births.remove(certificate));
        }
    }

    private @Nullable DecodedPayload bySchema(String topic, byte[] payload) {
        NamedSchema schema = schemas.get().stream()
                .filter(each -> each.matches(topic))
                .findFirst()
                .orElse(null);
        if (schema == null || payload.length == 0) {
            return null;
        }
        try {
            Object value = schema.format().decode(payload, new DisplayBudget(payload));
            return new DecodedPayload(
                    schema.name(),
                    value instanceof String text ? text : JsonMapper.shared().writeValueAsString(value),
                    null);
        } catch (PayloadException | JacksonException e) {
            return new DecodedPayload(schema.name(), null, e.getMessage());
        }
    }
}
