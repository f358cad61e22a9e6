package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.rules.Template;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * A template that always renders one JSON value on one line. A placeholder inside a string is escaped, and any other
 * becomes a JSON value, so that no value can change the structure.
 */
final class JsonTemplate {
    /** Without canonicalization, a parser does not keep the field names that clients send. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .recyclerPool(JsonRecyclerPools.threadLocalPool())
            .build();

    private final List<Template.Part> parts;
    private final boolean[] insideString;

    /** @throws IllegalArgumentException if the template is not JSON; the message says what is expected */
    JsonTemplate(Template template) {
        parts = template.parts();
        insideString = new boolean[parts.size()];
        StringBuilder sample = new StringBuilder();
        boolean inside = false;
        for (int i = 0; i < parts.size(); i++) {
            insideString[i] = inside;
            if (parts.get(i) instanceof Template.Literal literal) {
                inside = endsInsideString(literal.text(), inside);
                sample.append(literal.text());
            } else {
                sample.append(inside ? "x" : "null");
            }
        }
        if (!isJson(sample.toString())) {
            throw new IllegalArgumentException("JSON with placeholders as values or inside strings");
        }
    }

    private static boolean endsInsideString(String text, boolean startsInside) {
        boolean inside = startsInside;
        for (int i = 0; i < text.length(); i += text.charAt(i) == '\\' ? 2 : 1) {
            inside ^= text.charAt(i) == '"';
        }
        return inside;
    }

    /** Returns whether a text is exactly one JSON value. */
    static boolean isJson(String text) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
            if (parser.nextToken() == null) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (JacksonException invalid) {
            return false;
        }
    }

    byte[] render(SinkRecord record) {
        return render(record::value);
    }

    byte[] render(Function<Template.Placeholder, @Nullable Object> values) {
        StringBuilder out = new StringBuilder(128);
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i) instanceof Template.Placeholder placeholder) {
                append(out, placeholder, values.apply(placeholder), insideString[i]);
            } else {
                out.append(oneLine(((Template.Literal) parts.get(i)).text()));
            }
        }
        return out.toString().getBytes(UTF_8);
    }

    private static void append(
            StringBuilder out, Template.Placeholder placeholder, @Nullable Object value, boolean insideString) {
        String text = Template.textOf(value);
        if (insideString) {
            JsonStringEncoder.getInstance().quoteAsString(text, out);
        } else if (value instanceof String && placeholder.path().equals("payload") && isJson(text)) {
            out.append(oneLine(text)); // only the payload: a client id such as 123 must stay a string
        } else if (value instanceof String || value instanceof byte[]) {
            JsonStringEncoder.getInstance().quoteAsString(text, out.append('"'));
            out.append('"');
        } else {
            out.append(text);
        }
    }

    /** In valid JSON, a line break is always white space between tokens. */
    private static String oneLine(String json) {
        return json.replace('\n', ' ').replace('\r', ' ');
    }
}
