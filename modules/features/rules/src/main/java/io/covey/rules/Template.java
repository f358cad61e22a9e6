package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import io.covey.rules.value.Budget;
import io.covey.rules.value.JsonText;
import io.covey.rules.value.JsonWriter;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Text with placeholders for the values of a {@link Row}, such as {@code plant/${clientid}/${payload.probes[1].name}}.
 * {@code ${.}} is the whole row and {@code ${$}} a dollar sign. Immutable and thread-safe.
 */
public final class Template {
    /** Ends a placeholder of an MQTT topic whose value may have several levels. */
    public static final String LEVELS = "/#";

    /** A piece of a template. A target that escapes or binds values goes through the parts itself. */
    public sealed interface Part {}

    /** Text between placeholders. It is never empty, and two literals are never adjacent. */
    public record Literal(String text) implements Part {}

    /**
     * A reference to a value of a row. A path leads into a string that holds JSON, such as an unchanged payload. The
     * methods throw a {@link RuleException} if that column is not JSON, or exceeds the step or depth limit of rules.
     * {@code ${a|b}} is the first of several paths that has a value, and {@code ${a|null}} accepts a row without the
     * column.
     */
    public static final class Placeholder implements Part {
        private final String path;
        private final List<List<Object>> alternatives;

        /** A row must have one of these columns, unless the list is empty. */
        private final List<List<Object>> required;

        private final boolean mayAddLevels;

        Placeholder(String path, List<List<Object>> alternatives, List<List<Object>> required, boolean mayAddLevels) {
            this.path = path;
            this.mayAddLevels = mayAddLevels;
            this.alternatives = alternatives;
            this.required = required;
        }

        boolean isSuppliedBy(OutputColumns output) {
            return alternatives.stream().anyMatch(steps -> output.guaranteedPrefix(steps) != null);
        }

        Placeholder requiring(OutputColumns output) {
            List<List<Object>> columns = alternatives.stream()
                    .map(steps -> Objects.requireNonNullElse(output.guaranteedPrefix(steps), steps))
                    .toList();
            boolean isOptional = path.endsWith("|null") || columns.contains(List.of()) || !isSuppliedBy(output);
            return isOptional ? this : new Placeholder(path, alternatives, columns, mayAddLevels);
        }

        /** Returns the text between the braces. */
        public String path() {
            return path;
        }

        /**
         * Returns null for a null or missing value, or else a {@code Boolean}, {@code Long}, {@code BigInteger}, {@code
         * Double}, {@code BigDecimal}, {@code String}, {@link JsonText} for an array or object, or {@code byte[]} for
         * {@linkplain #isDecodedBytes decoded bytes} and data that is not UTF-8.
         */
        public @Nullable Object value(Row row) {
            for (int i = 0; i < alternatives.size(); i++) {
                Object value = row.get(alternatives.get(i));
                if (value != null) {
                    return value;
                }
            }
            if (!required.isEmpty() && required.stream().noneMatch(row::hasColumn)) {
                throw RuleException.invalid(
                        "the row is from an earlier rule without the column " + OutputColumns.nameOf(required.get(0))
                                + "; write ${" + path + "|OLD_NAME} or ${" + path + "|null}, and replay it");
            }
            return null;
        }

        /** Returns whether the value is one that its payload format declares to be bytes, whatever their content. */
        public boolean isDecodedBytes(Row row) {
            return alternatives.stream()
                    .filter(each -> row.get(each) != null)
                    .limit(1)
                    .anyMatch(row::isBinary);
        }

        /** Returns a string as it is, binary data in Base64, and any other value as JSON. */
        public String text(Row row) {
            return textOf(value(row));
        }

        /**
         * Checks the text of a value for an MQTT topic. Only {@code ${topic}} and a placeholder that ends in {@link
         * #LEVELS} may add levels, so that the sender of a value cannot choose another device's topic.
         *
         * @throws IllegalArgumentException if it would add one
         */
        public void checkLevels(String text) {
            if (text.indexOf('/') >= 0 && !mayAddLevels && !path.equals("topic")) {
                throw new IllegalArgumentException(
                        "the value of " + this + " contains /, which would add a topic level;"
                                + " to allow that, write ${" + path + LEVELS + "} and replay it");
            }
        }

        /** Like {@link #text} in UTF-8, but returns binary data as it is. Do not modify the result. */
        public byte[] bytes(Row row) {
            Object value = value(row);
            return value instanceof byte[] bytes ? bytes : textOf(value).getBytes(UTF_8);
        }

        /** Returns the value as JSON: unlike {@link #text}, it quotes and escapes a string. */
        public String json(Row row) {
            Object value = value(row);
            return value != null && Values.isString(value)
                    ? new String(JsonWriter.toBytes(textOf(value), Budget.unlimited()), UTF_8)
                    : textOf(value);
        }

        @Override
        public String toString() {
            return "${" + path + "}";
        }
    }

    private final String source;
    private final List<Part> parts;

    private Template(String source, List<Part> parts) {
        this.source = source;
        this.parts = parts;
    }

    /**
     * Parses a template.
     *
     * @throws RuleSyntaxException if a placeholder is not closed or its path is invalid
     */
    public static Template parse(String source) {
        return new Template(source, new TemplateParser(source).parts(false));
    }

    /** Like {@link #parse}, for an MQTT topic, whose placeholders may end in {@link #LEVELS}. */
    public static Template parseTopic(String source) {
        return new Template(source, new TemplateParser(source).parts(true));
    }

    /** Formats a result of {@link Placeholder#value} like {@link Placeholder#text}. */
    public static String textOf(@Nullable Object value) {
        if (value instanceof byte[] bytes) {
            return Base64.getEncoder().encodeToString(bytes);
        }
        return value instanceof Double number ? Values.format(number) : String.valueOf(value);
    }

    public List<Part> parts() {
        return parts;
    }

    /** Returns a copy with each placeholder replaced. */
    public Template mapPlaceholders(UnaryOperator<Placeholder> replace) {
        return new Template(
                source,
                parts.stream()
                        .map(part -> part instanceof Placeholder placeholder ? replace.apply(placeholder) : part)
                        .toList());
    }

    /** Returns whether the template has no placeholder. */
    public boolean isConstant() {
        return parts.stream().allMatch(Literal.class::isInstance);
    }

    /** Replaces each placeholder with its {@link Placeholder#text}, without escaping. */
    public String render(Row row) {
        return render(row, UnaryOperator.identity());
    }

    /** Replaces each placeholder with its {@link Placeholder#text}, passed through {@code escape}. */
    public String render(Row row, UnaryOperator<String> escape) {
        StringBuilder out = new StringBuilder();
        for (Part part : parts) {
            out.append(part instanceof Literal literal ? literal.text() : escape.apply(((Placeholder) part).text(row)));
        }
        return out.toString();
    }

    /** Replaces each placeholder with its {@link Placeholder#bytes}, so that binary data stays unchanged. */
    public byte[] renderBytes(Row row) {
        ByteWriter out = new ByteWriter(128);
        for (Part part : parts) {
            out.raw(part instanceof Literal literal ? literal.text().getBytes(UTF_8) : ((Placeholder) part).bytes(row));
        }
        return out.toByteArray();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Template template && source.equals(template.source);
    }

    @Override
    public int hashCode() {
        return source.hashCode();
    }

    /** Returns the text that was parsed. */
    @Override
    public String toString() {
        return source;
    }
}
