package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.rules.expression.RuleInput;
import io.covey.rules.value.Binary;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonReader;
import io.covey.rules.value.JsonText;
import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.Nil;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.RuleException.Reason;
import io.covey.rules.value.Values;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One output of a rule: named values in order. A row of {@link Rule#ofTopics} is a <em>pass-through</em> row, which has
 * the columns of {@code SELECT *} and the unchanged payload as its {@link #body}. Immutable and thread-safe.
 *
 * <p>A row is held in its encoded form, and parsed only when a value is read from it.
 */
public final class Row {
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 2;

    /** The JSON follows the header. */
    private static final int JSON = 0;

    /** The JSON follows the header, then the ordinal of each Base64 string and their count, as 32-bit integers. */
    private static final int JSON_WITH_BINARIES = 1;

    /** A {@link RuleInput} follows the header. */
    private static final int MESSAGE = 2;

    private final byte[] encoded;

    /** A {@link RuleInput} or a map. */
    private @Nullable Object decoded;

    /** The strings that paths have led into, parsed as JSON. */
    private @Nullable IdentityHashMap<Object, Object> parsedStrings;

    private Row(byte[] encoded) {
        this.encoded = encoded;
    }

    /** Returns the pass-through row of a message. */
    public static Row ofMessage(RuleInput input) {
        ByteWriter out = new ByteWriter(input.message().payload().length + 160);
        input.write(out.u8(VERSION).u8(MESSAGE));
        return new Row(out.toByteArray());
    }

    /** Returns the pass-through row of a Kafka record, without copying it. It cannot be {@linkplain #encode encoded}. */
    public static Row ofRecord(RuleInput input) {
        Row row = new Row(new byte[] {VERSION, MESSAGE});
        row.decoded = input;
        return row;
    }

    static Row ofColumns(Map<String, Object> columns, Budget budget, int sizeMax) {
        ByteWriter out = new ByteWriter(64 + 32 * columns.size()).u8(VERSION).u8(JSON);
        JsonWriter json = new JsonWriter(out, budget, sizeMax);
        json.write(columns);
        if (!json.binaries().isEmpty()) {
            json.binaries().forEach(out::i32);
            out.i32(json.binaries().size());
            out.array()[1] = JSON_WITH_BINARIES;
        }
        return new Row(out.toByteArray());
    }

    /**
     * Returns the row with the fields of a JSON object.
     *
     * @throws RuleException if the text is not a JSON object
     */
    public static Row ofJson(String json) {
        Budget budget = new Budget();
        return ofColumns(Values.map(JsonReader.read(json.getBytes(UTF_8), budget)), budget, Budget.OUTPUT_BYTES_MAX);
    }

    /**
     * Wraps the result of {@link #encode} without copying or parsing it.
     *
     * @throws IllegalArgumentException if the bytes do not start with a known version and kind
     */
    public static Row decode(byte[] encoded) {
        if (encoded.length <= HEADER_BYTES || encoded[0] != VERSION || encoded[1] < JSON || encoded[1] > MESSAGE) {
            throw new IllegalArgumentException("not a row of format version " + VERSION);
        }
        return new Row(encoded);
    }

    /** Returns the stored form, which preserves binary values and starts with a version byte. Do not modify it. */
    public byte[] encode() {
        if (encoded.length == HEADER_BYTES) {
            throw new IllegalStateException("the row of a Kafka record has no stored form");
        }
        return encoded;
    }

    /** Returns whether the row is an unchanged message, from {@link Rule#ofTopics}. */
    public boolean isPassThrough() {
        return encoded[1] == MESSAGE;
    }

    /** Returns the message of a pass-through row, as the input for another rule. */
    public RuleInput input(LongSupplier random) {
        if (!isPassThrough()) {
            throw new IllegalStateException("the output of a rule does not contain its message");
        }
        return RuleInput.read(new ByteReader(encoded, HEADER_BYTES, encoded.length - HEADER_BYTES), random);
    }

    /** Returns what to send without a template: the payload of a pass-through row, or else {@link #toJson}. */
    public byte[] body() {
        return isPassThrough() ? ((RuleInput) decoded()).message().payload() : toJson();
    }

    /**
     * Returns the row as one JSON object on one line, in UTF-8. A missing value is {@code null}. A field {@code x}
     * with binary data is written in Base64, followed by {@code "x_encoding":"base64"}.
     */
    public byte[] toJson() {
        if (!isPassThrough()) {
            return Arrays.copyOfRange(encoded, HEADER_BYTES, jsonEnd());
        }
        Map<String, Object> columns = new LinkedHashMap<>();
        ((RuleInput) decoded()).addColumns(columns, Budget.unlimited());
        return JsonWriter.toBytes(columns, Budget.unlimited());
    }

    /**
     * Returns the value at a path such as {@code payload.probes[1].name}. To read many rows, parse a {@link Template}
     * once instead.
     *
     * @see Template.Placeholder#value
     * @throws RuleSyntaxException if the path is invalid
     */
    public @Nullable Object get(String path) {
        return get(new TemplateParser(path).wholePath());
    }

    /** Returns the value at a path of {@code String} keys and {@code Long} positions. */
    @Nullable
    Object get(List<Object> path) {
        if (path.isEmpty()) {
            return new JsonText(toString());
        }
        return JsonText.export(find(path));
    }

    /** Returns whether the value at a path is a {@link Binary}. */
    boolean isBinary(List<Object> path) {
        return find(path) instanceof Binary;
    }

    private synchronized Object find(List<Object> path) {
        Object value = decoded();
        for (int i = 0; i < path.size(); i++) {
            Object container = Values.isString(value) ? parsed(value) : value;
            Object step = path.get(i);
            // A string nested in valid JSON merely lacks fields, but a column such as the payload is malformed.
            if (i == 1 && container instanceof RuleException malformed) {
                throw malformed.in(path.get(0).toString());
            }
            if (container instanceof RuleInput input) {
                value = step instanceof String name ? input.column(name, Budget.unlimited()) : Nil.MISSING;
            } else if (container instanceof Map && step instanceof String name) {
                value = Values.map(container).getOrDefault(name, Nil.MISSING);
            } else if (container instanceof List && step instanceof Long position) {
                value = Values.element(Values.list(container), position);
            } else {
                return Nil.MISSING;
            }
        }
        return value;
    }

    /** Returns whether the row's rule has selected this column, even if it had no value. */
    synchronized boolean hasColumn(List<Object> column) {
        Object value = decoded();
        if (value instanceof RuleInput input) {
            return input.isEvent() || input.columns().contains(column.get(0).toString());
        }
        for (int i = 0; i < column.size() && value instanceof Map; i++) {
            value = Values.map(value).getOrDefault(column.get(i).toString(), Nil.MISSING);
        }
        return value != Nil.MISSING;
    }

    private Object parsed(Object string) {
        if (parsedStrings == null) {
            parsedStrings = new IdentityHashMap<>(2);
        }
        return parsedStrings.computeIfAbsent(string, Row::parseOrError);
    }

    private static Object parseOrError(Object string) {
        try {
            return JsonReader.read(Values.bytes(string), new Budget());
        } catch (RuleException e) {
            if (e.reason() != Reason.INVALID_JSON) {
                throw e;
            }
            return e;
        }
    }

    private synchronized Object decoded() {
        if (decoded == null) {
            decoded = isPassThrough()
                    ? input(() -> 0)
                    : JsonReader.read(encoded, HEADER_BYTES, jsonEnd() - HEADER_BYTES, binaries(), Budget.unlimited());
        }
        return decoded;
    }

    private int binaryCount() {
        return encoded[1] == JSON ? 0 : new ByteReader(encoded, encoded.length - Integer.BYTES, Integer.BYTES).i32();
    }

    private int jsonEnd() {
        return encoded[1] == JSON ? encoded.length : encoded.length - Integer.BYTES * (binaryCount() + 1);
    }

    private int[] binaries() {
        int[] ordinals = new int[binaryCount()];
        ByteReader in = new ByteReader(encoded, jsonEnd(), Integer.BYTES * ordinals.length);
        Arrays.setAll(ordinals, i -> in.i32());
        return ordinals;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row row && Arrays.equals(encoded, row.encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    /** Returns {@link #toJson} as text. */
    @Override
    public String toString() {
        return new String(toJson(), UTF_8);
    }
}
