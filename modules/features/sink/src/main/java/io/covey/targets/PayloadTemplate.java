package io.covey.targets;

import io.covey.rules.Template;
import java.io.ByteArrayOutputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * The template of an MQTT payload, for republish sinks and sources. In a JSON object or array, values are escaped so
 * that they cannot change its structure. In any other text, they are inserted as they are. Immutable.
 */
public final class PayloadTemplate {
    private final Template template;
    private final @Nullable JsonTemplate json;

    /** Whether the template only resembles JSON, such as {@code {"t": ${seconds}000}}. Its values cannot end or start a string. */
    private final boolean escapes;

    public PayloadTemplate(Template template) {
        this.template = template;
        String text = template.toString().stripLeading();
        boolean startsLikeJson = !template.isConstant() && (text.startsWith("{") || text.startsWith("["));
        this.json = startsLikeJson ? asJson(template) : null;
        this.escapes = startsLikeJson && text.contains("\"");
    }

    private static @Nullable JsonTemplate asJson(Template template) {
        try {
            return new JsonTemplate(template);
        } catch (IllegalArgumentException notJson) {
            return null;
        }
    }

    /** Returns whether no template is configured. */
    public boolean isEmpty() {
        return template.parts().isEmpty();
    }

    public byte[] render(Function<Template.Placeholder, @Nullable Object> values) {
        if (json != null) {
            return json.render(values);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Template.Part part : template.parts()) {
            out.writeBytes(TextTemplate.bytesOf(
                    part instanceof Template.Placeholder placeholder
                            ? escaped(values.apply(placeholder))
                            : ((Template.Literal) part).text()));
        }
        return out.toByteArray();
    }

    private @Nullable Object escaped(@Nullable Object value) {
        return escapes ? JsonStringEncoder.getInstance().quoteAsUTF8(Template.textOf(value)) : value;
    }
}
