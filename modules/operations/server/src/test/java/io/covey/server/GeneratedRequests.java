package io.covey.server;

import io.covey.api.binding.ApiField;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.vertx.core.json.Json;
import java.lang.reflect.Type;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Generates requests from the declaration of a route. Most values have the right type, so that they reach the handler. */
@NullMarked
final class GeneratedRequests {
    private static final String SURROGATE = "<surrogate>";
    private static final List<String> PLAUSIBLE =
            List.of("ann", "ann", "ann", "a/b", "#", "status/+", "1", "allow all", "SELECT * FROM \"#\"");
    private static final List<String> UNUSUAL = List.of(
            "",
            " ",
            "\0",
            "a\0b",
            SURROGATE,
            "温😀",
            "a\r\nb",
            "%",
            "*",
            "[",
            "\\",
            "'\"",
            "/",
            "a/#/b",
            "+",
            "${",
            "-1",
            "$SYS/x",
            "$share/g/#",
            "$share/",
            "$share/g/a",
            "$queue/",
            "$delayed/1/a",
            "$delayed/x",
            "$bridge/ann",
            "$sink/ann/0",
            "$events/#",
            "a/".repeat(200),
            "x".repeat(1_500));
    private static final List<String> OVERSIZED = List.of(
            "v".repeat(65_535),
            "v".repeat(65_536),
            "温".repeat(22_000),
            "AAAA".repeat(22_000),
            "/".repeat(30_000),
            "(".repeat(30_000));
    private static final List<Object> MISTYPED =
            List.of(true, -1, 1.5, 1e300, Long.MAX_VALUE, "x", List.of(List.of()), Map.of("a", Map.of()));

    /** None of these names a file or an address, so no request makes the node leave its directory or its host. */
    private static final List<String> KEYS = List.of(
            "mqtt.queue.messages",
            "access.rules",
            "sinks.ann.topic",
            "sinks.ann.payload",
            "sinks.other.sql",
            "bridges.ann.topics",
            "sinks.",
            "sinks..sql",
            "ann",
            "",
            "\0");

    private final Random random;

    GeneratedRequests(long seed) {
        random = new Random(seed);
    }

    String uri(Endpoint<?, ?> endpoint) {
        String path = endpoint.path();
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (ApiField field : endpoint.parameters()) {
            String value = URLEncoder.encode(value(field.type(), field, false).toString(), StandardCharsets.UTF_8)
                    .replace("+", "%20");
            if (endpoint.isInPath(field)) {
                path = path.replace("{" + field.name() + "}", value);
            } else if (includes(field)) {
                query.add(field.name() + "=" + value);
            }
        }
        return path + query;
    }

    String body(Endpoint<?, ?> endpoint) {
        Type type = endpoint.bodyType();
        String json = type == null ? "" : Json.encode(value(type, null, true)).replace(SURROGATE, "\\ud800");
        return random.nextInt(30) == 0 ? json.substring(0, json.length() / 2) : json;
    }

    private boolean includes(ApiField field) {
        return field.isRequired() ? random.nextInt(30) > 0 : random.nextInt(5) < 2;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private Object value(Type type, @Nullable ApiField field, boolean inBody) {
        Class<?> raw = ApiField.rawType(type);
        if (random.nextInt(40) == 0) {
            return pick(MISTYPED);
        } else if (raw.isRecord()) {
            Map<String, Object> fields = new LinkedHashMap<>();
            ApiField.allOf(type).stream()
                    .filter(this::includes)
                    .forEach(each -> fields.put(each.name(), value(each.type(), each, inBody)));
            return fields;
        } else if (raw == List.class) {
            return Stream.generate(() -> value(ApiField.elementType(type), null, inBody))
                    .limit(random.nextInt(3))
                    .toList();
        } else if (raw == Map.class) {
            return Map.of(pick(KEYS), value(ApiField.elementType(type), null, inBody));
        } else if (raw == String.class) {
            return text(field, inBody);
        } else if (raw == Instant.class) {
            return pick(List.of(Instant.MIN, Instant.EPOCH, Instant.parse("2100-01-01T00:00:00Z"), Instant.MAX))
                    .toString();
        } else if (raw == boolean.class || raw == Boolean.class) {
            return random.nextBoolean();
        }
        Range range = field == null ? null : field.annotation(Range.class).orElse(null);
        return pick(
                range == null
                        ? List.of(0L, 1L, (long) Integer.MAX_VALUE, Long.MAX_VALUE)
                        : List.of(range.min(), range.min() + 1, range.max()));
    }

    private String text(@Nullable ApiField field, boolean inBody) {
        OneOf words = field == null ? null : field.annotation(OneOf.class).orElse(null);
        if (words != null) {
            return pick(List.of(words.value()));
        }
        int kind = random.nextInt(10);
        return pick(kind < 6 ? PLAUSIBLE : kind == 9 && inBody ? OVERSIZED : UNUSUAL);
    }
}
