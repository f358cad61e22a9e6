package io.covey.observability;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies the cause of a connection event, so that a user interface can translate it. The client history stores only
 * the English text, and the id is derived from that text when the history is read.
 *
 * @param id the lower-case name of a {@link ClientMessage} or {@link ExternalCause}; empty for any other text
 * @param values the values of the message's placeholders, by name
 */
public record MessageId(String id, Map<String, String> values) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)}");
    private static final List<Template> TEMPLATES = templates();

    private record Template(String id, Pattern pattern, List<String> placeholders) {
        static Template of(Enum<?> message, String text) {
            String regex =
                    Stream.of(PLACEHOLDER.split(text, -1)).map(Pattern::quote).collect(Collectors.joining("(.*?)"));
            return new Template(
                    message.name().toLowerCase(Locale.ROOT),
                    Pattern.compile(regex, Pattern.DOTALL),
                    PLACEHOLDER
                            .matcher(text)
                            .results()
                            .map(each -> each.group(1))
                            .toList());
        }
    }

    private static List<Template> templates() {
        List<Template> all = new ArrayList<>();
        for (ClientMessage message : ClientMessage.values()) {
            all.add(Template.of(message, message.cause()));
        }
        for (ExternalCause cause : ExternalCause.values()) {
            all.add(Template.of(cause, cause.template()));
        }
        return List.copyOf(all);
    }

    /** Returns the id and the placeholder values of an English cause. */
    public static MessageId of(String cause) {
        for (Template template : TEMPLATES) {
            Matcher matcher = template.pattern().matcher(cause);
            if (matcher.matches()) {
                Map<String, String> values = new LinkedHashMap<>();
                for (int i = 0; i < template.placeholders().size(); i++) {
                    values.put(template.placeholders().get(i), matcher.group(i + 1));
                }
                return new MessageId(template.id(), values);
            }
        }
        return new MessageId("", Map.of());
    }
}
