package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.covey.rules.value.Binary;
import io.covey.rules.value.Budget;
import io.covey.rules.value.Nil;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Encodes random values in all the ways that RFC 8949 allows, and expects {@code cbor_decode} to return them. */
@NullMarked
class CborGeneratedTest {
    private static final int SEEDS = 3_000;
    private static final Rule RULE = Rule.parse("SELECT cbor_decode(payload) AS c FROM \"t/#\"");

    private static final int BYTES = 2;
    private static final int TEXT = 3;
    private static final int ARRAY = 4;
    private static final int MAP = 5;
    private static final int TAG = 6;
    private static final int INDEFINITE = 31;
    private static final int BREAK = 0xFF;

    private static Row decode(Rule rule, String hex) {
        return Row.decode(
                rule.evaluate(Inputs.of(HexFormat.of().parseHex(hex))).get(0).encode());
    }

    @Test
    void everyEncodingOfAValueIsDecodedAsThatValue() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Encoder encoder = new Encoder(new RandomValues(seed));
            Row expected = Row.ofColumns(Map.of("c", encoder.item(0)), new Budget(), Integer.MAX_VALUE);
            String hex = HexFormat.of().formatHex(encoder.out.toByteArray());
            assertThat(decode(RULE, hex)).as("seed %d: %s", seed, hex).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a11bffffffffffffffff01 | {"18446744073709551615":1}
            a13bffffffffffffffff01 | {"-18446744073709551616":1}
            8241ff442f773d3d       | ["/w==","L3c9PQ=="]
            c48221196ab3           | 273.15
            83f93e00f90001f9fc00   | [1.5,5.9604645e-8,"-Infinity"]
            d9010082a16361626301a1d8190002 | [{"abc":1},{"abc":2}]
            """)
    void decodesKnownItems(String hex, String json) {
        assertThat(decode(RULE, hex)).hasToString("{\"c\":" + json + "}");
    }

    @Test
    void keysWithTheSameTextAreRejected() {
        assertThatThrownBy(() -> decode(RULE, "a20101613102")).hasMessageContaining("duplicate key");
    }

    @Test
    void bytesAreBase64InJsonAndBytesForFunctionsAndTemplates() {
        Rule rule = Rule.parse("SELECT cbor_decode(payload) AS c, bin2hexstr(c.m) AS hex, str(c.m) AS text,"
                + " c.m = 'hi' AS same, subbits(c.m, 8) AS first FROM \"t/#\"");
        Row row = decode(rule, "a1616d426869");
        assertThat(row.toString().replace('"', '\''))
                .isEqualTo("{'c':{'m':'aGk=','m_encoding':'base64'},'hex':'6869','text':'hi','same':true,'first':104}");
        assertThat(Template.parse("${c} ${c.m} ${text}").render(row))
                .isEqualTo("{\"m\":\"aGk=\",\"m_encoding\":\"base64\"} aGk= hi");
        assertThat(row.get("c.m")).isEqualTo("hi".getBytes(UTF_8));
    }

    /** Writes one random item, and returns it as a value of rules. */
    private static final class Encoder {
        private final RandomValues random;
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Encoder(RandomValues random) {
            this.random = random;
        }

        Object item(int depth) {
            if (random.oneIn(10)) {
                head(TAG, random.of(List.of(1, 32, 55_799)));
            }
            return switch (random.below(depth < 3 ? 10 : 6)) {
                case 0 -> narrowed(integer());
                case 1 -> narrowed(bignum());
                case 2 -> text();
                case 3 -> {
                    byte[] bytes = string(BYTES, random.bytes());
                    yield bytes.length == 0 ? "" : new Binary(bytes);
                }
                case 4 -> real();
                case 5 -> {
                    int simple = random.below(4);
                    out.write(0xF4 + simple);
                    yield List.of(false, true, Nil.NULL, Nil.NULL).get(simple);
                }
                case 6 -> array(depth);
                default -> map(depth);
            };
        }

        private static Object narrowed(BigInteger number) {
            return number.bitLength() < Long.SIZE ? (Object) number.longValue() : number;
        }

        /** Writes an argument in any width that holds it. */
        private void head(int type, long argument) {
            int bits = Long.SIZE - Long.numberOfLeadingZeros(argument);
            if (argument >= 0 && argument < 24 && !random.oneIn(4)) {
                out.write(type << 5 | (int) argument);
                return;
            }
            int exponent = random.oneIn(4) ? random.below(4) : 0;
            while (8 << exponent < bits) {
                exponent++;
            }
            out.write(type << 5 | (24 + exponent));
            fixed(argument, 1 << exponent);
        }

        private void fixed(long bits, int bytes) {
            for (int i = bytes - 1; i >= 0; i--) {
                out.write((int) (bits >>> (8 * i)));
            }
        }

        private BigInteger integer() {
            long bits = random.oneIn(3) ? random.bits() & 0xFFFF_FFFFL : random.bits();
            int sign = random.below(2);
            head(sign, bits);
            BigInteger unsigned = new BigInteger(Long.toUnsignedString(bits));
            return sign == 0 ? unsigned : unsigned.not();
        }

        private BigInteger bignum() {
            int sign = random.below(2);
            head(TAG, 2 + sign);
            BigInteger unsigned = new BigInteger(1, string(BYTES, random.bytes()));
            return sign == 0 ? unsigned : unsigned.not();
        }

        private Object real() {
            double value = random.real();
            out.write(0xFB);
            fixed(Double.doubleToLongBits(value), Double.BYTES);
            return Double.isFinite(value) ? (Object) value : Double.toString(value);
        }

        private String text() {
            return new String(string(TEXT, random.text().getBytes(UTF_8)), UTF_8);
        }

        /** Writes the content once, or twice as the chunks of one string. Returns the string. */
        private byte[] string(int type, byte[] content) {
            ByteArrayOutputStream whole = new ByteArrayOutputStream();
            boolean chunked = random.oneIn(4);
            if (chunked) {
                out.write(type << 5 | INDEFINITE);
            }
            for (int i = chunked ? 2 : 1; i > 0; i--) {
                head(type, content.length);
                out.writeBytes(content);
                whole.writeBytes(content);
            }
            finish(chunked);
            return whole.toByteArray();
        }

        /** Begins an array or map, and returns whether it needs a break. */
        private boolean begin(int type, int size) {
            boolean indefinite = random.oneIn(3);
            if (indefinite) {
                out.write(type << 5 | INDEFINITE);
            } else {
                head(type, size);
            }
            return indefinite;
        }

        private void finish(boolean indefinite) {
            if (indefinite) {
                out.write(BREAK);
            }
        }

        private Object array(int depth) {
            List<Object> items = new ArrayList<>();
            int size = random.below(4);
            boolean indefinite = begin(ARRAY, size);
            while (items.size() < size) {
                items.add(item(depth + 1));
            }
            finish(indefinite);
            return items;
        }

        private Object map(int depth) {
            Map<String, Object> fields = new LinkedHashMap<>();
            int size = random.below(4);
            boolean indefinite = begin(MAP, size);
            while (fields.size() < size) {
                Encoder key = new Encoder(random);
                String name = key.key();
                if (!fields.containsKey(name)) {
                    out.writeBytes(key.out.toByteArray());
                    fields.put(name, item(depth + 1));
                }
            }
            finish(indefinite);
            return fields;
        }

        private String key() {
            if (random.oneIn(10)) {
                head(TAG, 32);
            }
            return switch (random.below(6)) {
                case 0, 1 -> integer().toString();
                case 2 -> bignum().toString();
                case 3 -> Base64.getEncoder().encodeToString(string(BYTES, random.bytes()));
                default -> text();
            };
        }
    }
}
