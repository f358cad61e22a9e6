package io.covey.targets;

import java.util.regex.Pattern;

/** Turns what a remote system reports into the reason of a {@link WriteResult}, which is logged and stored. */
public final class Reasons {
    public static final String CLOSED = "the sink is stopping";

    private static final int LENGTH_MAX = 400;
    private static final Pattern BREAKS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp} ]+");

    private Reasons() {}

    /** Returns the beginning of a text as one line. */
    public static String line(String text) {
        String head = text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
        return BREAKS.matcher(head).replaceAll(" ").strip();
    }
}
