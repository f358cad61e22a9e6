package io.covey.management;

import io.covey.bucket.SessionFilter;
import io.covey.bucket.SessionFilter.ConnectionState;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The client filter of a request: conditions on the session and on the connection's endpoint. */
record ClientFilter(SessionFilter sessions, ClientEndpointFilter endpoint) {
    private static final String[] NAMES = {
        "clientId", "user", "address", "listener", "protocol", "state", "queued", "dropped", "awaySeconds"
    };

    private static final List<String> PROTOCOLS = List.of("", "3.1", "3.1.1", "5.0");
    private static final long SECONDS_MAX = 100L * 366 * 86_400;

    /** Returns whether the request has any filter parameter. */
    static boolean isGiven(Parameters given) {
        return Arrays.stream(NAMES).anyMatch(name -> given.text(name) != null);
    }

    static ClientFilter of(Parameters given) {
        long awaySeconds = given.number("awaySeconds", -1, 0, SECONDS_MAX);
        String state = given.oneOf("state", "", List.of(ConnectionState.CONNECTED.word(), ConnectionState.AWAY.word()));
        if (awaySeconds >= 0 && state.equals(ConnectionState.CONNECTED.word())) {
            throw new ApiException("awaySeconds selects offline clients and cannot be combined with state=connected");
        }
        ConnectionState presence = awaySeconds >= 0 || state.equals(ConnectionState.AWAY.word())
                ? ConnectionState.AWAY
                : state.isEmpty() ? ConnectionState.ANY : ConnectionState.CONNECTED;
        SessionFilter sessions = new SessionFilter(
                pattern(given.text("clientId")),
                List.of(),
                presence,
                given.flag("queued"),
                given.flag("dropped"),
                TimeUnit.SECONDS.toMillis(Math.max(0, awaySeconds)));
        return new ClientFilter(
                sessions,
                new ClientEndpointFilter(
                        pattern(given.text("user")),
                        text(given, "address"),
                        text(given, "listener"),
                        given.oneOf("protocol", "", PROTOCOLS.subList(1, PROTOCOLS.size()))));
    }

    private static String text(Parameters given, String name) {
        return Objects.requireNonNullElse(given.text(name), "");
    }

    /** Converts a parameter to a wildcard pattern. A value without {@code *} matches as a substring. */
    private static String pattern(@Nullable String given) {
        if (given == null) {
            return "*";
        }
        return given.indexOf('*') >= 0 ? given : "*" + given + "*";
    }
}
