package io.covey.targets;

import io.covey.rules.Template;
import java.io.ByteArrayOutputStream;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The template of an MQTT payload, for republish sinks and sources. In a JSON object or array, values are escaped so
 * that they cannot change its structure. In any other text, they are inserted as they are. Immutable.
 */
public final class PayloadTemplate {
    private final Template template;
    private final @Nullable JsonTemplate json;

    /** @throws IllegalArgumentException if the template resembles JSON but is not; the message says what is expected */
    public PayloadTemplate(Template template) {
        this.template = template;
        this.json = template.isConstant() ? null : asJson(template);
    }

    private static @Nullable JsonTemplate asJson(Template template) {
        String text = template.toString().stripLeading();
        if (!text.startsWith("{") && !text.startsWith("[")) {
            return null;
        }
        try {
            return new JsonTemplate(template);
        } catch (IllegalArgumentException notJson) {
            if (!text.contains("\"")) {
                return null; // such as [${level}] ${text}
            }
            throw new IllegalArgumentException(
                    notJson.getMessage() + ", because it starts with { or [; build any other text in the rule, and"
                            + " use only its placeholder here",
                    notJson);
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
                            ? values.apply(placeholder)
                            : ((Template.Literal) part).text()));
        }
        return out.toByteArray();
    }
}
