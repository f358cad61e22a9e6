package io.covey.targets;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Turns what a remote system reports into the reason of a {@link WriteResult}, which is logged and stored. */
public final class Reasons {
    public static final String CLOSED = "the sink is stopping";

    private static final int LENGTH_MAX = 400;
    private static final Pattern BREAKS = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp} ]+");

    private static final Pattern HTTP_STATUS = Pattern.compile("https?://\\S+: status \\d{3}");
    private static final Pattern SQL_STATE = Pattern.compile("\\((SQLSTATE \\w{5})\\)$");

    private Reasons() {}

    /** Returns a reason without the body of an HTTP response, which may quote the request. */
    public static String withoutResponse(String reason) {
        Matcher status = HTTP_STATUS.matcher(reason);
        return status.lookingAt() ? status.group() : reason;
    }

    /** Returns only the HTTP status or the SQLSTATE of a reason that concerns a record, and may quote it. */
    public static String code(String reason) {
        Matcher status = HTTP_STATUS.matcher(reason);
        Matcher state = SQL_STATE.matcher(reason);
        return status.find() ? status.group() : state.find() ? state.group(1) : "not logged";
    }

    /** Returns the beginning of a text as one line. */
    public static String line(String text) {
        String head = text.length() > LENGTH_MAX ? text.substring(0, LENGTH_MAX) + "..." : text;
        return BREAKS.matcher(head).replaceAll(" ").strip();
    }
}
