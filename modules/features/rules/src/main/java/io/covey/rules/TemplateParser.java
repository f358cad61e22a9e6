package io.covey.rules;

import io.covey.rules.Template.Literal;
import io.covey.rules.Template.Part;
import io.covey.rules.Template.Placeholder;
import java.util.ArrayList;
import java.util.List;

/** Splits a template into literals and placeholders, and a placeholder's path into keys and array positions. */
final class TemplateParser {
    private final String source;
    private int index;

    TemplateParser(String source) {
        this.source = source;
    }

    List<Part> parts(boolean isTopic) {
        List<Part> parts = new ArrayList<>();
        StringBuilder literal = new StringBuilder();
        while (index < source.length()) {
            if (accept("${$}")) {
                literal.append('$');
            } else if (accept("${")) {
                flush(literal, parts);
                parts.add(placeholder(isTopic));
            } else {
                literal.append(source.charAt(index++));
            }
        }
        flush(literal, parts);
        return List.copyOf(parts);
    }

    /** Parses the whole source as a path. */
    List<Object> wholePath() {
        List<Object> steps = path();
        if (index < source.length()) {
            throw error("expected the end of the path");
        }
        return steps;
    }

    private static void flush(StringBuilder literal, List<Part> parts) {
        if (!literal.isEmpty()) {
            parts.add(new Literal(literal.toString()));
            literal.setLength(0);
        }
    }

    private Placeholder placeholder(boolean isTopic) {
        int start = index;
        List<List<Object>> alternatives = new ArrayList<>();
        do {
            alternatives.add(path());
        } while (accept("|"));
        String path = source.substring(start, index);
        boolean mayAddLevels = isTopic && accept(Template.LEVELS);
        if (!accept("}")) {
            throw error("expected } to close the placeholder; write ${$} for a literal $");
        }
        return new Placeholder(path, List.copyOf(alternatives), List.of(), mayAddLevels);
    }

    private List<Object> path() {
        if (accept(".") && (index == source.length() || source.charAt(index) == '}')) {
            return List.of();
        }
        List<Object> steps = new ArrayList<>();
        do {
            steps.add(key());
            while (accept("[")) {
                steps.add(position());
            }
        } while (accept("."));
        return List.copyOf(steps);
    }

    private String key() {
        int start = index;
        if (accept("'") || accept("\"")) {
            int end = source.indexOf(source.charAt(start), index);
            if (end < 0) {
                throw RuleSyntaxException.at(source, start, "the quote is not closed");
            }
            index = end + 1;
            return source.substring(start + 1, end);
        }
        while (index < source.length() && isNameCharacter(source.charAt(index))) {
            index++;
        }
        if (index == start) {
            throw error("expected a field name, as in ${payload.temp}, or ${.} for the whole row");
        }
        return source.substring(start, index);
    }

    private static boolean isNameCharacter(char c) {
        return Character.isLetterOrDigit(c) || "_-$@#".indexOf(c) >= 0;
    }

    private long position() {
        int end = source.indexOf(']', index);
        String digits = end < 0 ? "" : source.substring(index, end);
        if (!digits.matches("-?[1-9][0-9]{0,8}")) {
            throw error("expected an array position, as in [1] for the first element or [-1] for the last");
        }
        index = end + 1;
        return Long.parseLong(digits);
    }

    private boolean accept(String text) {
        boolean found = source.startsWith(text, index);
        if (found) {
            index += text.length();
        }
        return found;
    }

    private RuleSyntaxException error(String problem) {
        return RuleSyntaxException.at(source, index, problem);
    }
}
