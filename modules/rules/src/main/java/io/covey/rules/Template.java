package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.ByteWriter;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Text with placeholders for the values of a {@link Row}, such as {@code plant/${clientid}/${payload.probes[1].name}}.
 * {@code ${.}} is the whole row and {@code ${$}} a dollar sign. Immutable and thread-safe.
 */
public final class Template {
    /** A piece of a template. A target that escapes or binds values goes through the parts itself. */
    public sealed interface Part {}

    /** Text between placeholders. It is never empty, and two literals are never adjacent. */
    public record Literal(String text) implements Part {}

    /**
     * A reference to a value of a row. A path leads into a string that holds JSON, such as an unchanged payload; if
     * that JSON exceeds the step or depth limit of rules, the methods throw a {@link RuleException}.
     */
    public static final class Placeholder implements Part {
        private final String path;
        private final List<Object> steps;

        Placeholder(String path, List<Object> steps) {
            this.path = path;
            this.steps = steps;
        }

        /** Returns the text between the braces. */
        public String path() {
            return path;
        }

        /**
         * Returns null for a null or missing value, or else a {@code Boolean}, {@code Long}, {@code BigInteger}, {@code
         * Double}, {@code String}, {@link JsonText} for an array or object, or {@code byte[]} for data that is not
         * UTF-8.
         */
        public @Nullable Object value(Row row) {
            return row.get(steps);
        }

        /** Returns a string as it is, binary data in Base64, and any other value as JSON. */
        public String text(Row row) {
            return textOf(value(row));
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
                    ? new String(JsonWriter.toBytes(value, Budget.unlimited()), UTF_8)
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
        return new Template(source, new TemplateParser(source).parts());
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
