package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.rules.Template;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A template for InfluxDB line protocol, with one point on each line. Each value is escaped for its element. A tag or
 * field without a value is omitted, because the protocol has no null.
 */
final class LineProtocolTemplate {
    private static final String SYNTAX =
            "lines of the form MEASUREMENT[,TAG=VALUE...] FIELD=VALUE[,FIELD=VALUE...] [TIMESTAMP]";

    /** Stands for a placeholder while the template is parsed. */
    private static final char HOLE = '\0';

    private static final Pattern MEASUREMENT = Pattern.compile("(?!#)(?:\\\\[, ]|[^, \\\\])++");
    private static final Pattern NAME = Pattern.compile("(?:\\\\[,= ]|[^,= \\\\])++");
    private static final Pattern FIELD_VALUE =
            Pattern.compile("\"(?:\\\\[\"\\\\]|[^\"\\\\])*+\"|\\x00[iu]?|[\\w.+-]++");
    private static final Pattern TIMESTAMP = Pattern.compile("\\x00?\\d*+");

    private static final String MEASUREMENT_ESCAPES = ", ";
    private static final String NAME_ESCAPES = ",= ";

    private record Pair(List<Template.Part> key, List<Template.Part> value) {}

    private record Point(
            List<Template.Part> measurement, List<Pair> tags, List<Pair> fields, List<Template.Part> timestamp) {}

    private final List<Point> points = new ArrayList<>();

    /** @throws IllegalArgumentException if the template is not line protocol; the message says what is expected */
    LineProtocolTemplate(Template template) {
        List<Template.Part> placeholders = new ArrayList<>(template.parts());
        placeholders.removeIf(Template.Literal.class::isInstance);
        String outline = new TextTemplate(template).sample(String.valueOf(HOLE));
        if (outline.isBlank() || template.toString().indexOf(HOLE) >= 0) {
            throw new IllegalArgumentException(SYNTAX);
        }
        outline.lines()
                .filter(line -> !line.isBlank())
                .forEach(line -> points.add(new LineParser(line.strip(), placeholders).point()));
    }

    /** Returns the lines of one record, without a final line break. */
    byte[] render(SinkRecord record) {
        StringBuilder out = new StringBuilder(128);
        for (Point point : points) {
            int start = out.length();
            if (!appendPoint(out.append(start == 0 ? "" : "\n"), point, record)) {
                out.setLength(start);
            }
        }
        if (out.isEmpty()) {
            throw new UnwritableRecordException("no field of the line protocol template has a value");
        }
        return out.toString().getBytes(UTF_8);
    }

    /** Returns false if no field has a value. */
    private static boolean appendPoint(StringBuilder out, Point point, SinkRecord record) {
        int start = out.length();
        if (!appendName(out, point.measurement, record, MEASUREMENT_ESCAPES) || out.charAt(start) == '#') {
            throw new UnwritableRecordException("the measurement is missing, or starts with # like a comment");
        }
        for (Pair tag : point.tags) {
            int before = out.length();
            if (!appendName(out.append(','), tag.key, record, NAME_ESCAPES)
                    || !appendName(out.append('='), tag.value, record, NAME_ESCAPES)) {
                out.setLength(before);
            }
        }
        int fields = out.length();
        for (Pair field : point.fields) {
            int before = out.length();
            if (!appendField(out.append(before == fields ? ' ' : ','), field, record)) {
                out.setLength(before);
            }
        }
        if (out.length() == fields) {
            return false;
        }
        if (!point.timestamp.isEmpty() && !appendInteger(out.append(' '), point.timestamp, record)) {
            throw new UnwritableRecordException("the timestamp is missing");
        }
        return true;
    }

    /** Returns false if a value is missing or the name is empty. */
    private static boolean appendName(StringBuilder out, List<Template.Part> name, SinkRecord record, String escapes) {
        int start = out.length();
        for (Template.Part part : name) {
            if (!(part instanceof Template.Placeholder placeholder)) {
                out.append(((Template.Literal) part).text());
                continue;
            }
            Object value = record.value(placeholder);
            if (value == null) {
                return false;
            }
            String text = Template.textOf(value);
            checkBackslashes(text, placeholder);
            escape(out, text, escapes, placeholder);
        }
        return out.length() > start;
    }

    /** InfluxDB 1 cannot escape a backslash in a name, and servers disagree about one before a special character. */
    private static void checkBackslashes(String name, Template.Placeholder placeholder) {
        for (int i = name.indexOf('\\'); i >= 0; i = name.indexOf('\\', i + 1)) {
            if (i + 1 == name.length() || ",= \\\"".indexOf(name.charAt(i + 1)) >= 0) {
                throw new UnwritableRecordException(placeholder + " has a backslash that line protocol cannot escape");
            }
        }
    }

    private static void escape(StringBuilder out, String text, String escapes, Template.Placeholder placeholder) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) && (c != '\t' || escapes.indexOf('"') < 0)) {
                throw new UnwritableRecordException(
                        placeholder + " has a line break or control character, which line protocol cannot escape");
            }
            (escapes.indexOf(c) >= 0 ? out.append('\\') : out).append(c);
        }
    }

    private static boolean appendField(StringBuilder out, Pair field, SinkRecord record) {
        int start = out.length();
        if (!appendName(out, field.key, record, NAME_ESCAPES)) {
            return false;
        }
        if (out.indexOf("\"", start) >= 0) {
            throw new UnwritableRecordException("a field key has a quote, which line protocol cannot escape");
        }
        out.append('=');
        if (!(field.value.get(0) instanceof Template.Placeholder placeholder)) {
            return appendQuoted(out, field.value, record);
        }
        if (field.value.size() > 1) {
            return appendInteger(out, field.value, record);
        }
        Object value = record.value(placeholder);
        if (value instanceof Number || value instanceof Boolean) {
            out.append(Template.textOf(value));
        } else if (value != null) {
            escape(out.append('"'), Template.textOf(value), "\"\\", placeholder);
            out.append('"');
        }
        return value != null;
    }

    /** Appends a field value that is a constant, or has its quotes in the template. */
    private static boolean appendQuoted(StringBuilder out, List<Template.Part> parts, SinkRecord record) {
        for (Template.Part part : parts) {
            if (part instanceof Template.Placeholder placeholder) {
                Object value = record.value(placeholder);
                if (value == null) {
                    return false;
                }
                escape(out, Template.textOf(value), "\"\\", placeholder);
            } else {
                out.append(((Template.Literal) part).text());
            }
        }
        return true;
    }

    private static boolean appendInteger(StringBuilder out, List<Template.Part> parts, SinkRecord record) {
        for (Template.Part part : parts) {
            if (part instanceof Template.Placeholder placeholder) {
                Object value = record.value(placeholder);
                if (value == null) {
                    return false;
                }
                out.append(integer(value, placeholder));
            } else {
                out.append(((Template.Literal) part).text());
            }
        }
        return true;
    }

    private static long integer(@Nullable Object value, Template.Placeholder placeholder) {
        if (value instanceof Long whole) {
            return whole;
        }
        BigInteger exact = TextTemplate.wholeNumber(value);
        if (exact != null && exact.bitLength() < Long.SIZE) {
            return exact.longValue();
        }
        throw new UnwritableRecordException(placeholder + " is not a 64-bit integer");
    }

    /** Parses one line of the outline, and takes a placeholder from the front of a list for each hole. */
    private static final class LineParser {
        private final String line;
        private final List<Template.Part> placeholders;
        private int at;

        LineParser(String line, List<Template.Part> placeholders) {
            this.line = line;
            this.placeholders = placeholders;
        }

        Point point() {
            List<Template.Part> measurement = element(MEASUREMENT);
            List<Pair> tags = skip(',') ? pairs(NAME) : List.of();
            expect(skip(' '));
            List<Pair> fields = pairs(FIELD_VALUE);
            List<Template.Part> timestamp = skip(' ') ? element(TIMESTAMP) : List.of();
            expect(at == line.length());
            return new Point(measurement, tags, fields, timestamp);
        }

        private List<Pair> pairs(Pattern value) {
            List<Pair> pairs = new ArrayList<>();
            do {
                List<Template.Part> key = element(NAME);
                expect(skip('='));
                pairs.add(new Pair(key, element(value)));
            } while (skip(','));
            return pairs;
        }

        private List<Template.Part> element(Pattern syntax) {
            Matcher element = syntax.matcher(line).region(at, line.length());
            expect(element.lookingAt());
            at = element.end();
            List<Template.Part> parts = new ArrayList<>();
            String[] literals = element.group().split(String.valueOf(HOLE), -1);
            for (int i = 0; i < literals.length; i++) {
                if (i > 0) {
                    parts.add(placeholders.remove(0));
                }
                if (!literals[i].isEmpty()) {
                    parts.add(new Template.Literal(literals[i]));
                }
            }
            return parts;
        }

        private boolean skip(char separator) {
            boolean found = at < line.length() && line.charAt(at) == separator;
            at += found ? 1 : 0;
            return found;
        }

        private static void expect(boolean valid) {
            if (!valid) {
                throw new IllegalArgumentException(SYNTAX);
            }
        }
    }
}
