package io.covey.api.binding;

import io.vertx.core.json.DecodeException;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.TokenStreamLocation;

/**
 * Validates the parameters and the body of one request against its record. Every method throws
 * {@link InvalidRequestException} for invalid input, because an ignored value could make a change do more than was meant.
 */
public final class RequestReader<Q> {
    private final Endpoint<Q, ?> endpoint;
    private final JsonObject values = new JsonObject();

    /** Reported last, because a misspelled name explains a missing one. */
    private @Nullable String firstMissing;

    /**
     * Validates the values that a request has.
     *
     * @param parameters the decoded path and query parameters; an empty value counts as absent
     * @param body the text of the body, which may be empty
     */
    public RequestReader(Endpoint<Q, ?> endpoint, Map<String, String> parameters, String body) {
        this.endpoint = endpoint;
        readBody(body.strip());
        for (ApiField field : endpoint.parameters()) {
            String given = parameters.getOrDefault(field.name(), "");
            values.put(
                    field.name(),
                    given.isEmpty()
                            ? absent(field, "the parameter " + field.name())
                            : value(given, field.type(), field, field.name()));
        }
        for (ApiField field : endpoint.parameters()) {
            if (!parameters.getOrDefault(field.name(), "").isEmpty()) {
                requireApplicable(field, values, field.name());
            }
        }
    }

    private void requireApplicable(ApiField field, JsonObject siblings, String place) {
        if (firstMissing == null && !field.appliesIn(siblings)) {
            throw new InvalidRequestException(
                    place + " applies only with " + field.condition().orElseThrow() + "; nothing was changed");
        }
    }

    /** Returns whether the request asks for a dry run. */
    public boolean isDryRun() {
        return values.getBoolean("dryRun", false);
    }

    /** Returns the request, or throws if a required value is missing. */
    public Q request() {
        if (firstMissing != null) {
            throw new InvalidRequestException(firstMissing);
        }
        return ApiJson.bind(values, endpoint.requestType());
    }

    private void readBody(String text) {
        Type type = endpoint.bodyType();
        if (type != null) {
            JsonObject body =
                    object(text.isEmpty() ? new JsonObject() : parse(JsonSource.quoteFields(text, type)), type, "");
            endpoint.bodyField().ifPresentOrElse(field -> values.put(field.name(), body), () -> values.mergeIn(body));
        } else if (!text.isEmpty() && !text.equals("{}")) {
            throw new InvalidRequestException("this request takes no body; put its parameters into the URL");
        }
    }

    private static JsonObject parse(String text) {
        try {
            if (Json.decodeValue(text) instanceof JsonObject object) {
                return object;
            }
            throw new InvalidRequestException("the body is not a JSON object");
        } catch (DecodeException malformed) {
            throw new InvalidRequestException("the body is not a JSON object: invalid syntax" + position(malformed));
        }
    }

    /** Returns only where parsing failed, since the parser's message names its own classes and options. */
    private static String position(DecodeException malformed) {
        TokenStreamLocation at = malformed.getCause() instanceof JacksonException cause ? cause.getLocation() : null;
        return at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    private @Nullable Object absent(ApiField field, String subject) {
        if (field.isRequired() && firstMissing == null) {
            firstMissing = subject + " is missing; expected " + FieldValues.expected(field.type(), field);
        }
        return field.defaultValue();
    }

    /** @param field has the constraints; null for an element of a list or map that has none */
    private Object value(@Nullable Object given, Type type, @Nullable ApiField field, String place) {
        Class<?> raw = ApiField.rawType(type);
        if (given instanceof JsonObject object && (raw.isRecord() || raw == Map.class)) {
            return object(object, type, place + ".");
        }
        if (given instanceof JsonArray list && raw == List.class) {
            JsonArray elements = new JsonArray();
            ApiField ranged = field != null && field.has(Range.class) ? field : null;
            for (int i = 0; i < list.size(); i++) {
                elements.add(value(list.getValue(i), ApiField.elementType(type), ranged, place + "[" + i + "]"));
            }
            return elements;
        }
        Object converted = given == null ? null : FieldValues.convert(given, raw, field);
        if (converted == null) {
            throw new InvalidRequestException(place + " must be " + FieldValues.expected(type, field) + ", not "
                    + FieldValues.describe(given, raw));
        }
        return converted;
    }

    private JsonObject object(JsonObject given, Type type, String prefix) {
        if (ApiField.rawType(type) == Map.class) {
            return map(given, ApiField.elementType(type), prefix);
        }
        List<String> known = ApiField.allOf(type).stream().map(ApiField::name).toList();
        for (String name : given.fieldNames()) {
            if (!known.contains(name)) {
                throw new InvalidRequestException("unknown field '" + prefix + name + "' in the body; valid fields: "
                        + String.join(", ", known) + (prefix.isEmpty() ? "; parameters go into the URL" : ""));
            }
        }
        JsonObject fields = new JsonObject();
        for (ApiField field : ApiField.allOf(type)) {
            Object value = given.getValue(field.name());
            String place = prefix + field.name();
            fields.put(
                    field.name(),
                    value == null ? absent(field, "the field " + place) : value(value, field.type(), field, place));
        }
        for (ApiField field : ApiField.allOf(type)) {
            if (given.getValue(field.name()) != null) {
                requireApplicable(field, fields, prefix + field.name());
            }
        }
        return fields;
    }

    /** Reads a map. A map of strings holds settings, so it also takes numbers and booleans. */
    private JsonObject map(JsonObject given, Type valueType, String prefix) {
        JsonObject entries = new JsonObject();
        for (String key : given.fieldNames()) {
            Object value = given.getValue(key);
            boolean isSetting = valueType.equals(String.class) && (value instanceof Number || value instanceof Boolean);
            entries.put(key, isSetting ? value.toString() : value(value, valueType, null, prefix + key));
        }
        return entries;
    }
}
