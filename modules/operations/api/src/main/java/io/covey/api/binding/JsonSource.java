package io.covey.api.binding;

import io.vertx.core.json.Json;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Implements {@link AnyJson} on the text of a body, because parsing would round numbers and change their spelling. */
final class JsonSource {
    private static final JsonFactory FACTORY = new JsonFactory();

    private static final Map<Type, Set<String>> NAMES = new ConcurrentHashMap<>();

    private JsonSource() {}

    /** Returns the body with the values of its {@link AnyJson} fields as strings. Invalid JSON stays as it is. */
    static String quoteFields(String body, Type type) {
        Set<String> names = NAMES.computeIfAbsent(type, first -> namesIn(type).collect(Collectors.toSet()));
        if (names.isEmpty()) {
            return body;
        }
        StringBuilder quoted = new StringBuilder();
        int copied = 0;
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), body.toCharArray())) {
            while (parser.nextToken() != null) {
                if (parser.hasToken(JsonToken.PROPERTY_NAME)
                        && names.contains(parser.currentName())
                        && nextIsQuoted(parser)) {
                    int start = (int) parser.currentTokenLocation().getCharOffset();
                    int end = parser.currentToken().isScalarValue()
                            ? start + parser.getStringLength()
                            : (int) parser.skipChildren().currentTokenLocation().getCharOffset() + 1;
                    quoted.append(body, copied, start).append(Json.encode(body.substring(start, end)));
                    copied = end;
                }
            }
        } catch (JacksonException malformed) {
            return body; // the caller's parser reports the position
        }
        return copied == 0 ? body : quoted.append(body, copied, body.length()).toString();
    }

    private static boolean nextIsQuoted(JsonParser parser) {
        JsonToken value = parser.nextToken();
        return value != JsonToken.VALUE_STRING && value != JsonToken.VALUE_NULL;
    }

    private static Stream<String> namesIn(Type type) {
        return ApiField.rawType(type) == List.class
                ? namesIn(ApiField.elementType(type))
                : ApiField.allOf(type).stream()
                        .flatMap(field -> field.has(AnyJson.class) ? Stream.of(field.name()) : namesIn(field.type()));
    }
}
