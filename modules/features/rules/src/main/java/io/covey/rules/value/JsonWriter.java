package io.covey.rules.value;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import io.covey.protocol.Utf8;
import io.covey.rules.value.RuleException.Reason;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Writes values as compact JSON within a budget and a size limit. A {@link Binary}, and data that is not UTF-8, become
 * a Base64 string; if that is the field {@code x} of an object, the field {@code "x_encoding":"base64"} follows it.
 */
public final class JsonWriter {
    private static final String HEX = "0123456789abcdef";
    private static final int STEPS_PER_VALUE = 2;

    private static final boolean[] NEEDS_ESCAPE = new boolean[256];

    static {
        Arrays.fill(NEEDS_ESCAPE, 0, ' ', true);
        NEEDS_ESCAPE['"'] = true;
        NEEDS_ESCAPE['\\'] = true;
    }

    private final ByteWriter out;
    private final Budget budget;
    private final int sizeMax;
    private List<Integer> binaries = List.of();
    private int strings;

    /** Creates a writer that appends to {@code out}, and fails when that holds more than {@code sizeMax} bytes. */
    public JsonWriter(ByteWriter out, Budget budget, int sizeMax) {
        this.out = out;
        this.budget = budget;
        this.sizeMax = sizeMax;
    }

    /** Returns a value as JSON. The budget alone bounds the size. */
    public static byte[] toBytes(Object value, Budget budget) {
        ByteWriter out = new ByteWriter(128);
        new JsonWriter(out, budget, Integer.MAX_VALUE).write(value);
        return out.toByteArray();
    }

    public void write(Object value) {
        value(value, 0);
        checkCapacity(0);
    }

    /**
     * Returns the ordinals, among all string values written, of those that hold Base64 of binary data. That of a
     * {@link Binary} is listed twice, which earlier releases read like once.
     */
    public List<Integer> binaries() {
        return binaries;
    }

    private void value(Object value, int depth) {
        budget.charge(STEPS_PER_VALUE);
        if (value instanceof String text) {
            stringValue(text);
        } else if (value instanceof Long || value instanceof Boolean) {
            ascii(value.toString());
        } else if (value instanceof Double number) {
            String text = Values.format(number);
            budget.charge(text.length() / 2);
            ascii(text);
        } else if (value instanceof byte[] bytes) {
            bytes(bytes);
        } else if (value instanceof Binary binary) {
            base64(binary.bytes(), 2);
        } else if (value instanceof Nil) {
            ascii("null");
        } else if (value instanceof BigInteger number) {
            budget.charge(number.bitLength());
            ascii(number.toString());
        } else if (value instanceof BigDecimal number) {
            budget.charge(number.precision());
            ascii(number.toString());
        } else if (value instanceof Map) {
            object(Values.map(value), depth + 1);
        } else {
            array(Values.list(value), depth + 1);
        }
    }

    private void object(Map<String, Object> fields, int depth) {
        Budget.checkDepth(depth);
        out.u8('{');
        int start = out.size();
        for (Map.Entry<String, Object> field : fields.entrySet()) {
            if (out.size() > start) {
                out.u8(',');
            }
            quoted(field.getKey().getBytes(UTF_8));
            out.u8(':');
            int binariesBefore = binaries.size();
            value(field.getValue(), depth);
            if (binaries.size() > binariesBefore && Values.isString(field.getValue())) {
                encodingField(field.getKey() + "_encoding", fields);
            }
        }
        out.u8('}');
    }

    private void encodingField(String name, Map<String, Object> fields) {
        if (!fields.containsKey(name)) {
            out.u8(',');
            quoted(name.getBytes(UTF_8));
            out.u8(':');
            stringValue("base64");
        }
    }

    private void array(List<Object> items, int depth) {
        Budget.checkDepth(depth);
        out.u8('[');
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) {
                out.u8(',');
            }
            value(items.get(i), depth);
        }
        out.u8(']');
    }

    private void stringValue(String text) {
        quoted(text.getBytes(UTF_8));
        strings++;
    }

    private void bytes(byte[] bytes) {
        checkCapacity(bytes.length);
        if (Utf8.isWellFormed(bytes)) {
            quoted(bytes);
            strings++;
        } else {
            base64(bytes, 1);
        }
    }

    private void base64(byte[] bytes, int listings) {
        checkCapacity(bytes.length);
        quoted(Base64.getEncoder().encode(bytes));
        if (binaries.isEmpty()) {
            binaries = new ArrayList<>();
        }
        binaries.addAll(Collections.nCopies(listings, strings++));
    }

    /** Does not use Jackson's encoder, because each escape is charged to the rule's step budget. */
    private void quoted(byte[] utf8) {
        checkCapacity(utf8.length);
        budget.chargeBytes(utf8.length);
        out.ensure(utf8.length + 2);
        out.u8('"');
        int from = 0;
        for (int i = 0; i < utf8.length; i++) {
            int c = utf8[i] & 0xFF;
            if (NEEDS_ESCAPE[c]) {
                out.raw(utf8, from, i - from);
                escape(c);
                from = i + 1;
            }
        }
        out.raw(utf8, from, utf8.length - from).u8('"');
    }

    private void escape(int c) {
        budget.charge(1);
        out.u8('\\');
        switch (c) {
            case '"', '\\' -> out.u8(c);
            case '\n' -> out.u8('n');
            case '\r' -> out.u8('r');
            case '\t' -> out.u8('t');
            default -> out.u8('u').u8('0').u8('0').u8(HEX.charAt(c >> 4)).u8(HEX.charAt(c & 15));
        }
    }

    private void ascii(String text) {
        out.raw(text.getBytes(UTF_8));
    }

    private void checkCapacity(int extra) {
        if ((long) out.size() + extra > sizeMax) {
            throw new RuleException(
                    Reason.OUTPUT_LIMIT,
                    "the limit of " + (Budget.OUTPUT_BYTES_MAX >> 20) + " MiB of output per message is exceeded");
        }
    }
}
