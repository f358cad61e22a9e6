package io.covey.access;

import java.text.ParseException;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Converts between maps and the JSON objects of tokens, databases and services. */
public final class JsonObjects {
    /** Rejects duplicate names, with which the issuer and this node could read different values. */
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private static final TypeReference<Map<String, Object>> OBJECT = new TypeReference<>() {};

    private JsonObjects() {}

    /** Parses an object. An error does not quote the text, which may hold a secret. */
    public static Map<String, Object> parse(String json) throws ParseException {
        int offset = 0;
        try {
            Map<String, Object> fields = JSON.readValue(json, OBJECT);
            if (fields != null) {
                return fields;
            }
        } catch (JacksonException invalid) {
            TokenStreamLocation location = invalid.getLocation();
            offset = location == null ? 0 : (int) Math.max(0, location.getCharOffset());
        }
        throw new ParseException(
                "invalid JSON near character " + offset + "; expected an object with unique names", offset);
    }

    public static String encode(Map<String, ?> fields) {
        try {
            return JSON.writeValueAsString(fields);
        } catch (JacksonException invalid) {
            throw new IllegalArgumentException("the fields are not JSON values", invalid);
        }
    }
}
