package io.covey.targets;

import io.covey.rules.Template;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A URL with placeholders in its path and query. A value can neither choose the server nor leave its segment. */
final class UrlTemplate {
    private static final Pattern ORIGIN = Pattern.compile("(?i)https?://[^/?#]*+(?=[/?])");

    private final TextTemplate whole;
    private final List<TextTemplate> segments = new ArrayList<>();
    private final List<Template.Part> query = new ArrayList<>();

    /** @throws IllegalArgumentException if a placeholder is elsewhere; the message says what is expected */
    UrlTemplate(Template template) {
        whole = new TextTemplate(template);
        if (whole.isConstant()) {
            return;
        }
        List<Template.Part> parts = new ArrayList<>(template.parts());
        String first = parts.get(0) instanceof Template.Literal literal ? literal.text() : "";
        Matcher origin = ORIGIN.matcher(first);
        if (!origin.lookingAt() || sample().contains("#") || whole.sample("x").contains("%x")) {
            throw new IllegalArgumentException("an http:// or https:// URL with placeholders in its path or query");
        }
        parts.set(0, new Template.Literal(first.substring(origin.end()).replaceFirst("^/", "")));
        split(parts);
    }

    private void split(List<Template.Part> target) {
        List<Template.Part> segment = new ArrayList<>();
        for (Template.Part part : target) {
            if (!(part instanceof Template.Literal literal)) {
                (query.isEmpty() ? segment : query).add(part);
                continue;
            }
            for (String piece : literal.text().split("(?=[/?])|(?<=[/?])")) {
                if (query.isEmpty() && piece.equals("/")) {
                    segments.add(new TextTemplate(List.copyOf(segment)));
                    segment.clear();
                } else {
                    (query.isEmpty() && !piece.equals("?") ? segment : query).add(ascii(piece));
                }
            }
        }
        segments.add(new TextTemplate(segment));
    }

    private static Template.Literal ascii(String piece) {
        try {
            return new Template.Literal(URI.create("/x" + piece).toASCIIString().substring("/x".length()));
        } catch (IllegalArgumentException malformed) { // its message would quote the URL
            throw new IllegalArgumentException("a URL in which spaces and other special characters are encoded");
        }
    }

    boolean isConstant() {
        return segments.isEmpty();
    }

    /** Returns the URL with a fixed value for each placeholder. */
    String sample() {
        return whole.sample("x");
    }

    /** Returns the encoded path and query, or the empty string if the URL has no placeholder. */
    String target(SinkRecord record) {
        if (isConstant()) {
            return "";
        }
        StringBuilder out = new StringBuilder();
        for (TextTemplate segment : segments) {
            String text = segment.percentEncoded(record, TextTemplate.UNRESERVED);
            // Servers resolve dot segments even if they are percent-encoded.
            boolean navigates = text.isEmpty() || text.equals(".") || text.equals("..");
            if (!segment.isConstant() && (navigates || segment.hasMissingValue(record))) {
                throw new UnwritableRecordException("a value in the URL's path is missing, empty, '.' or '..'");
            }
            out.append('/').append(text);
        }
        return out.append(new TextTemplate(query).percentEncoded(record, TextTemplate.UNRESERVED))
                .toString();
    }
}
