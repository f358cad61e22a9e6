package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import io.covey.rules.Template;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** A template whose values are inserted as text, either unchanged or percent-encoded. Binary values keep their bytes. */
record TextTemplate(List<Template.Part> parts) {
    private static final char[] HEX = "0123456789ABCDEF".toCharArray();

    /** RFC 3986, section 2.3. */
    static final IntPredicate UNRESERVED =
            c -> c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || "-._~".indexOf(c) >= 0;

    /** The visible ASCII characters, without the escape character. */
    static final IntPredicate VISIBLE = c -> c > ' ' && c < 0x7F && c != '%';

    TextTemplate(Template template) {
        this(template.parts());
    }

    boolean isConstant() {
        return parts.stream().allMatch(Template.Literal.class::isInstance);
    }

    /** Returns the template with a fixed text for each placeholder, for validation. */
    String sample(String value) {
        StringBuilder out = new StringBuilder();
        parts.forEach(part -> out.append(part instanceof Template.Literal literal ? literal.text() : value));
        return out.toString();
    }

    /** Returns whether a placeholder has no value in this record. */
    boolean hasMissingValue(SinkRecord record) {
        for (Template.Part part : parts) {
            if (part instanceof Template.Placeholder placeholder && record.value(placeholder) == null) {
                return true;
            }
        }
        return false;
    }

    byte[] bytes(SinkRecord record) {
        if (parts.size() == 1 && parts.get(0) instanceof Template.Placeholder only) {
            return bytesOf(record.value(only));
        }
        ByteWriter out = new ByteWriter(64);
        for (Template.Part part : parts) {
            out.raw(
                    part instanceof Template.Literal literal
                            ? literal.text().getBytes(UTF_8)
                            : bytesOf(record.value((Template.Placeholder) part)));
        }
        return out.toByteArray();
    }

    /** Renders the template, and percent-encodes each byte of a value that is not {@code safe}. */
    String percentEncoded(SinkRecord record, IntPredicate safe) {
        StringBuilder out = new StringBuilder();
        for (Template.Part part : parts) {
            if (part instanceof Template.Literal literal) {
                out.append(literal.text());
                continue;
            }
            for (byte b : bytesOf(record.value((Template.Placeholder) part))) {
                if (safe.test(b & 0xFF)) {
                    out.append((char) b);
                } else {
                    out.append('%').append(HEX[b >> 4 & 0xF]).append(HEX[b & 0xF]);
                }
            }
        }
        return out.toString();
    }

    static byte[] bytesOf(@Nullable Object value) {
        return value instanceof byte[] bytes ? bytes : Template.textOf(value).getBytes(UTF_8);
    }

    /** Returns a number such as 21.0 or 1e3 as an integer, and null for a fraction or another type. */
    static @Nullable BigInteger wholeNumber(@Nullable Object value) {
        if (!(value instanceof Number)) {
            return null;
        }
        BigDecimal decimal = new BigDecimal(Template.textOf(value)).stripTrailingZeros();
        return decimal.scale() <= 0 ? decimal.toBigInteger() : null;
    }
}
