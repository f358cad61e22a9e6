package io.covey.bucket.command;

import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;

/**
 * Selects the sessions to list or delete.
 *
 * @param clientIds a client id or a client id pattern
 * @param pattern whether {@code *} in {@code clientIds} matches any characters
 * @param offlineMillisMin the minimum offline time, or {@link #ALSO_CONNECTED} to include connected sessions
 */
public record SessionSelection(String clientIds, boolean pattern, long offlineMillisMin) {
    /** Selects both connected and offline sessions. */
    public static final long ALSO_CONNECTED = -1;

    private static final String ANY = "*";

    /** Selects all sessions. */
    public static final SessionSelection ALL = new SessionSelection("*", true, ALSO_CONNECTED);

    /** Selects all offline sessions. */
    public static final SessionSelection OFFLINE = new SessionSelection("*", true, 0);

    /** Returns whether the given string matches the client id or pattern. */
    public boolean matchesClientId(String clientId) {
        return pattern ? clientIds.equals(ANY) || matches(clientId) : clientIds.equals(clientId);
    }

    /**
     * Matches the glob pattern. A mismatch backtracks only to the last {@code *}, so the time is bounded by the product
     * of the two lengths.
     */
    private boolean matches(String clientId) {
        int at = 0;
        int next = 0;
        int star = -1;
        int resumeAt = 0;
        while (at < clientId.length()) {
            if (next < clientIds.length() && clientIds.charAt(next) == '*') {
                star = next++;
                resumeAt = at;
            } else if (next < clientIds.length() && clientIds.charAt(next) == clientId.charAt(at)) {
                next++;
                at++;
            } else if (star >= 0) {
                next = star + 1;
                at = ++resumeAt;
            } else {
                return false;
            }
        }
        while (next < clientIds.length() && clientIds.charAt(next) == '*') {
            next++;
        }
        return next == clientIds.length();
    }

    public void write(ByteWriter out) {
        out.string(clientIds).bool(pattern).i64(offlineMillisMin);
    }

    public static SessionSelection read(ByteReader in) {
        return new SessionSelection(in.string(), in.bool(), in.i64());
    }
}
