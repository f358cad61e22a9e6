package io.covey.rules.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Utf8;
import io.covey.rules.value.RuleException.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Parses UTF-8 JSON into the values that {@link Values} describes. It also accepts the unambiguous deviations of device
 * firmware: a byte order mark, trailing NULs, and the numbers {@code 21.}, {@code .5} and {@code +5}.
 */
public final class JsonReader {
    /** A parsed value takes up to about 100 bytes of heap, so this also bounds the memory of a document. */
    private static final int STEPS_PER_VALUE = 4;

    /** A longer float can need arbitrary-precision arithmetic. */
    private static final int FAST_FLOAT_LENGTH = 24;

    private static final int REPLACEMENT_CHARACTER = 0xFFFD;
    private static final int BYTE_ORDER_MARK = 0xFEFF;
    private static final int[] NO_BINARIES = {};

    /** Without a shared table of field names: publishers could fill it, and each new name would copy it. */
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .enable(JsonReadFeature.ALLOW_TRAILING_DECIMAL_POINT_FOR_NUMBERS)
            .enable(JsonReadFeature.ALLOW_LEADING_DECIMAL_POINT_FOR_NUMBERS)
            .enable(JsonReadFeature.ALLOW_LEADING_PLUS_SIGN_FOR_NUMBERS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Values.DIGITS_MAX)
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final JsonParser parser;
    private final Budget budget;
    private final int[] binaries;
    private int strings;
    private int binariesRead;

    private JsonReader(JsonParser parser, Budget budget, int[] binaries) {
        this.parser = parser;
        this.budget = budget;
        this.binaries = binaries;
    }

    /** Parses one JSON document, or throws a {@link RuleException}. */
    public static Object read(byte[] json, Budget budget) {
        return read(json, 0, json.length, NO_BINARIES, budget);
    }

    /** Parses a document whose string values include Base64 at the ordinals of {@link JsonWriter#binaries}. */
    public static Object read(byte[] json, int offset, int length, int[] binaries, Budget budget) {
        budget.charge(4 * STEPS_PER_VALUE);
        budget.chargeBytes(length);
        String text = new String(json, offset, length, UTF_8);
        if (text.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !Utf8.isWellFormed(Arrays.copyOfRange(json, offset, offset + length))) {
            throw invalid("it is not UTF-8");
        }
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), withoutFraming(text))) {
            Object value = new JsonReader(parser, budget, binaries).value(parser.nextToken(), 0);
            if (parser.nextToken() != null) {
                throw invalid("it continues after the first value");
            }
            return value;
        } catch (JacksonException e) {
            throw invalid(summary(e.getOriginalMessage()));
        }
    }

    private static String withoutFraming(String text) {
        int start = !text.isEmpty() && text.charAt(0) == BYTE_ORDER_MARK ? 1 : 0;
        int end = text.length();
        while (end > start && "\0\r\n ".indexOf(text.charAt(end - 1)) >= 0) {
            end--;
        }
        return text.substring(start, end);
    }

    /** Cuts off Jackson's advice for programmers, and control characters that came from the input. */
    private static String summary(String message) {
        int end = 0;
        while (end < Math.min(message.length(), 120)
                && message.charAt(end) >= ' '
                && !message.startsWith(": ", end)
                && !message.startsWith(", from `", end)) {
            end++;
        }
        return message.substring(0, end);
    }

    private static RuleException invalid(String problem) {
        return new RuleException(Reason.INVALID_JSON, "invalid JSON: " + problem);
    }

    private Object value(@Nullable JsonToken token, int depth) {
        if (token == null) {
            throw invalid("it is empty");
        }
        budget.charge(STEPS_PER_VALUE);
        return switch (token) {
            case START_OBJECT -> object(depth + 1);
            case START_ARRAY -> array(depth + 1);
            case VALUE_STRING -> string();
            case VALUE_NUMBER_INT -> integer();
            case VALUE_NUMBER_FLOAT -> fraction();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NULL -> Nil.NULL;
            default -> throw invalid("unexpected " + token);
        };
    }

    private Object string() {
        int before = binariesRead;
        while (binariesRead < binaries.length && binaries[binariesRead] == strings) {
            binariesRead++;
        }
        strings++;
        return switch (binariesRead - before) {
            case 0 -> parser.getString();
            case 1 -> parser.getBinaryValue();
            default -> new Binary(parser.getBinaryValue());
        };
    }

    private Object integer() {
        if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return parser.getLongValue();
        }
        budget.charge(parser.getStringLength());
        return parser.getBigIntegerValue();
    }

    private Object fraction() {
        if (parser.getStringLength() > FAST_FLOAT_LENGTH) {
            budget.charge(parser.getStringLength());
        }
        double value = parser.getDoubleValue();
        if (!Double.isFinite(value)) {
            throw invalid("a number is out of range");
        }
        return parser.getStringLength() <= Numbers.EXACT_LENGTH
                ? (Object) value
                : Numbers.decimal(parser.getString(), value, budget);
    }

    private Map<String, Object> object(int depth) {
        Budget.checkDepth(depth);
        Map<String, Object> fields = new LinkedHashMap<>();
        for (String name = parser.nextName(); name != null; name = parser.nextName()) {
            fields.put(name, value(parser.nextToken(), depth));
        }
        return fields;
    }

    private List<Object> array(int depth) {
        Budget.checkDepth(depth);
        List<Object> items = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            items.add(value(token, depth));
        }
        return items;
    }
}
