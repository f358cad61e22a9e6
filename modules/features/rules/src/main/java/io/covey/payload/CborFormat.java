package io.covey.payload;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.dataformat.cbor.CBORFactory;
import tools.jackson.dataformat.cbor.CBORReadFeature;

/**
 * One CBOR data item (RFC 8949). Tags other than those of numbers are ignored, an integer key becomes its
 * digits, and a byte string key its Base64.
 */
public final class CborFormat implements PayloadFormat {
    /** Printing a number takes quadratic time. */
    private static final int NUMBER_BITS_MAX = 1024;

    /** Without a shared table of field names, which publishers could fill. */
    private static final CBORFactory FACTORY = CBORFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .disable(CBORReadFeature.READ_UNDEFINED_AS_EMBEDDED_OBJECT)
            .build();

    private static final int UNSIGNED = 0;
    private static final int NEGATIVE = 1;
    private static final int BYTE_STRING = 2;
    private static final int TEXT_STRING = 3;
    private static final int TAG = 6;
    private static final int NEGATIVE_BIGNUM = 3;
    private static final int STRING_REFERENCE = 25;
    private static final int FIRST_LONG_ARGUMENT = 24;
    private static final int LAST_LONG_ARGUMENT = 27;

    @Override
    public @Nullable Object decode(byte[] payload, DecodeBudget budget) {
        chargeItems(payload, budget);
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), payload)) {
            Object value = value(parser, parser.nextToken(), payload, budget, 1);
            if (parser.nextToken() != null) {
                throw invalid("it continues after the first item");
            }
            return value;
        } catch (JacksonException
                | IllegalArgumentException
                | IllegalStateException
                | ArithmeticException
                | IndexOutOfBoundsException e) {
            throw invalid(e instanceof JacksonException known ? known.getOriginalMessage() : e.toString());
        }
    }

    /** Charges for all item heads in advance, because the parser reads any number of tags or chunks for one token. */
    private static void chargeItems(byte[] payload, DecodeBudget budget) {
        int tags = 0;
        for (int at = 0; at < payload.length; ) {
            Head head = Head.at(payload, at);
            at = head.next;
            tags = head.type == TAG ? tags + 1 : 0;
            budget.enter(tags);
            budget.charge(2);
            budget.chargeBytes(head.next - head.end);
        }
    }

    /**
     * The head of a data item.
     *
     * @param end the offset after the head
     * @param next the offset of the next head, which for a string follows its content
     */
    private record Head(int type, long argument, int end, int next) {
        static Head at(byte[] payload, int offset) {
            int at = offset;
            int type = (payload[at] & 0xFF) >> 5;
            int info = payload[at++] & 0x1F;
            long argument = info < FIRST_LONG_ARGUMENT ? info : 0;
            int width = info < FIRST_LONG_ARGUMENT || info > LAST_LONG_ARGUMENT ? 0 : 1 << (info - FIRST_LONG_ARGUMENT);
            for (; width > 0 && at < payload.length; width--) {
                argument = argument << 8 | (payload[at++] & 0xFF);
            }
            long content = type == BYTE_STRING || type == TEXT_STRING ? argument : 0;
            if (width > 0 || content < 0 || content > payload.length - at) {
                throw invalid("it ends within an item");
            }
            return new Head(type, argument, at, at + (int) content);
        }
    }

    private static @Nullable Object value(
            JsonParser parser, @Nullable JsonToken token, byte[] payload, DecodeBudget budget, int depth) {
        if (token == null) {
            throw invalid("it is empty");
        }
        budget.charge(2);
        return switch (token) {
            case START_OBJECT -> map(parser, payload, budget, depth);
            case START_ARRAY -> array(parser, payload, budget, depth);
            case VALUE_STRING -> charged(parser.getString(), budget);
            case VALUE_NUMBER_INT -> integer(parser, payload, offsetOf(parser));
            case VALUE_NUMBER_FLOAT -> number(parser.getNumberValue());
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> {
                if (!(parser.getEmbeddedObject() instanceof byte[] bytes)) {
                    throw invalid("it has an unassigned simple value");
                }
                budget.chargeBytes(bytes.length);
                yield bytes;
            }
        };
    }

    /** Charges for a string again, because references (tag 25) can repeat it. */
    private static String charged(String text, DecodeBudget budget) {
        budget.chargeBytes(text.length());
        return text;
    }

    private static int offsetOf(JsonParser parser) {
        return (int) parser.currentTokenLocation().getByteOffset();
    }

    /** Returns whether the item at an offset has a tag. */
    private static boolean hasTag(byte[] payload, int offset, int tag) {
        Head head = Head.at(payload, offset);
        while (head.type == TAG && head.argument != tag) {
            head = Head.at(payload, head.next);
        }
        return head.type == TAG;
    }

    /** Corrects the negative bignum without digits, which is -1 and not the parser's 0. */
    private static Object integer(JsonParser parser, byte[] payload, int offset) {
        Number number = parser.getNumberValue();
        return number.equals(BigInteger.ZERO) && hasTag(payload, offset, NEGATIVE_BIGNUM) ? -1L : number(number);
    }

    private static Object number(Number number) {
        Number digits = number instanceof BigDecimal decimal ? decimal.unscaledValue() : number;
        if (digits instanceof BigInteger big && big.bitLength() > NUMBER_BITS_MAX) {
            throw invalid("a number has more than " + NUMBER_BITS_MAX + " bits");
        }
        return number instanceof Float single
                ? Scalars.ofFloat(single)
                : number instanceof Double real ? Scalars.ofDouble(real) : number;
    }

    private static Object map(JsonParser parser, byte[] payload, DecodeBudget budget, int depth) {
        budget.enter(depth);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = charged(key(parser, payload), budget);
            if (fields.containsKey(name)) { // a subscriber might read the value that was not validated
                throw invalid("a map has a duplicate key");
            }
            fields.put(name, value(parser, parser.nextToken(), payload, budget, depth + 1));
        }
        return fields;
    }

    /** Reads the current key again, because the parser truncates a large integer and takes bytes for text. */
    private static String key(JsonParser parser, byte[] payload) {
        int start = offsetOf(parser);
        Head head = Head.at(payload, start);
        while (head.type == TAG) {
            head = Head.at(payload, head.next);
        }
        if (hasTag(payload, start, STRING_REFERENCE)
                || (head.type != UNSIGNED && head.type != NEGATIVE && head.type != BYTE_STRING)) {
            return parser.currentName();
        }
        try (JsonParser item =
                FACTORY.createParser(ObjectReadContext.empty(), payload, start, payload.length - start)) {
            return item.nextToken() == JsonToken.VALUE_EMBEDDED_OBJECT
                    ? Base64.getEncoder().encodeToString(item.getBinaryValue())
                    : integer(item, payload, start).toString();
        }
    }

    private static Object array(JsonParser parser, byte[] payload, DecodeBudget budget, int depth) {
        budget.enter(depth);
        List<@Nullable Object> items = new ArrayList<>();
        for (JsonToken token = parser.nextToken(); token != JsonToken.END_ARRAY; token = parser.nextToken()) {
            items.add(value(parser, token, payload, budget, depth + 1));
        }
        return items;
    }

    private static PayloadException invalid(String problem) {
        return new PayloadException("invalid CBOR: " + problem);
    }
}
