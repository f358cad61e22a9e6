package io.covey.validation;

import com.networknt.schema.ExecutionContext;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.format.Format;
import io.covey.rules.expression.Regex;
import java.util.Map;
import java.util.Set;

/** A value of the keyword {@code format} that can be checked in bounded time. The others are only annotations. */
record MeteredFormat(Format format) implements Format {
    private static final Set<String> CHECKED = Set.of(
            "date",
            "time",
            "date-time",
            "duration",
            "email",
            "hostname",
            "ipv4",
            "ipv6",
            "uri",
            "uri-reference",
            "uuid");

    /** Only a URI can be longer than this. The library's regular expressions need stack for each character. */
    private static final int LENGTH_MAX = 320;

    private static final int STEPS_PER_CHARACTER = 3;

    /** Most parsers report an invalid value by an exception with a stack trace. */
    private static final int STEPS_PER_FAILURE = 2_000;

    /** Replaces the library's backtracking expression. */
    private static final Regex EMAIL =
            Regex.compile("^([\\w!#$%&'*+/=?^`{|}~-]+(\\.[\\w!#$%&'*+/=?^`{|}~-]+)*|\"([^\"\\\\]|\\\\.)*\")"
                    + "@([a-zA-Z0-9-]+(\\.[a-zA-Z0-9-]+)*|\\[[\\w:.]+\\])$");

    /** Replaces the formats of a dialect. */
    static void restrict(Map<String, Format> formats) {
        formats.keySet().retainAll(CHECKED);
        formats.replaceAll((name, format) -> new MeteredFormat(format));
    }

    @Override
    public String getName() {
        return format.getName();
    }

    @Override
    public String getMessageKey() {
        return format.getMessageKey();
    }

    @Override
    public boolean matches(ExecutionContext context, SchemaContext schema, String value) {
        Evaluation evaluation = (Evaluation) context;
        evaluation.charge(STEPS_PER_CHARACTER * (1L + value.length()));
        boolean valid = (value.length() <= LENGTH_MAX || getName().startsWith("uri"))
                && (getName().equals("email") ? EMAIL.isFoundIn(value) : format.matches(context, schema, value));
        evaluation.charge(valid ? 0 : STEPS_PER_FAILURE);
        return valid;
    }
}
