package io.covey.validation;

import io.covey.protocol.Utf8;
import io.covey.validation.ValidationFailure.Reason;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses one JSON value as in RFC 8259, without duplicate keys, so that every subscriber reads what was validated. Equal
 * numbers, such as 1 and 1.0, become equal nodes.
 */
final class StrictJson {
    static final int DEPTH_MAX = 128;
    static final int NUMBER_LENGTH_MAX = 100;
    static final int EXPONENT_MAX = 400;

    private static final int STEPS_PER_VALUE = 4;
    private static final int BYTES_PER_STEP = 16;
    private static final int REPLACEMENT_CHARACTER = 0xFFFD;
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** What follows the first words of Jackson's messages: quoted input, and the names of its own options. */
    private static final Pattern PARSER_DETAIL = Pattern.compile("(?s)(:| ['(]).*");

    /** Without a shared table of field names, which publishers could fill. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final JsonParser parser;
    private final Evaluation budget;

    private StrictJson(JsonParser parser, Evaluation budget) {
        this.parser = parser;
        this.budget = budget;
    }

    /** Parses UTF-8, or throws a {@link ValidationFailure}. */
    static JsonNode parse(byte[] json, Evaluation budget) {
        budget.charge(json.length / BYTES_PER_STEP);
        String text = new String(json, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0 && !Utf8.isWellFormed(json)) {
            throw invalid("not UTF-8", null);
        }
        return parse(text, budget);
    }

    /** Parses text, or throws a {@link ValidationFailure}. */
    static JsonNode parse(String text, Evaluation budget) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                throw invalid("it is empty", null);
            }
            JsonNode value = new StrictJson(parser, budget).value(first, 1);
            if (parser.nextToken() != null) {
                throw invalid("it continues after the first value", parser.currentTokenLocation());
            }
            return value;
        } catch (JacksonException e) {
            throw invalid(PARSER_DETAIL.matcher(e.getOriginalMessage()).replaceFirst(""), e.getLocation());
        }
    }

    private static ValidationFailure invalid(String problem, @Nullable TokenStreamLocation at) {
        String position = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
        return new ValidationFailure(Reason.INVALID_JSON, "invalid JSON" + position + ": " + problem);
    }

    private JsonNode value(JsonToken token, int depth) {
        budget.charge(STEPS_PER_VALUE);
        if (depth > DEPTH_MAX && token.isStructStart()) {
            throw new ValidationFailure(
                    Reason.DEPTH_LIMIT, "the JSON is nested more than " + DEPTH_MAX + " levels deep");
        }
        return switch (token) {
            case START_OBJECT -> object(depth);
            case START_ARRAY -> array(depth);
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(token);
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
            case VALUE_NULL -> NODES.nullNode();
            default -> throw new IllegalStateException("unexpected token " + token);
        };
    }

    private JsonNode object(int depth) {
        ObjectNode object = NODES.objectNode();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            if (object.replace(name, value(parser.nextToken(), depth + 1)) != null) {
                throw invalid("duplicate key '" + name + "'", parser.currentTokenLocation());
            }
        }
        return object;
    }

    private JsonNode array(int depth) {
        ArrayNode array = NODES.arrayNode();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            array.add(value(token, depth + 1));
        }
        return array;
    }

    private JsonNode number(JsonToken token) {
        if (parser.getStringLength() > NUMBER_LENGTH_MAX) {
            throw numberLimit();
        }
        if (token == JsonToken.VALUE_NUMBER_INT && parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return NODES.numberNode(parser.getLongValue());
        }
        BigDecimal number;
        try {
            number = new BigDecimal(parser.getStringCharacters(), parser.getStringOffset(), parser.getStringLength());
        } catch (NumberFormatException exponentOverflow) {
            throw numberLimit();
        }
        if (Math.abs(number.precision() - 1L - number.scale()) > EXPONENT_MAX) {
            throw numberLimit();
        }
        budget.charge(number.precision() + (long) Math.abs(number.scale()));
        number = number.stripTrailingZeros();
        if (number.scale() > 0) {
            return new DecimalNode(number);
        }
        BigInteger whole = number.toBigInteger();
        return whole.bitLength() < Long.SIZE ? NODES.numberNode(whole.longValue()) : NODES.numberNode(whole);
    }

    private static ValidationFailure numberLimit() {
        return new ValidationFailure(
                Reason.NUMBER_LIMIT,
                "a number has more than " + NUMBER_LENGTH_MAX + " characters, or an exponent beyond " + EXPONENT_MAX);
    }
}
