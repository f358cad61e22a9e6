package io.covey.access;

import io.covey.config.AddressRange;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The clients to which a rule applies: those that meet all conditions.
 *
 * @param userName the User Name, or null for any
 * @param clientId the client id, or null for any
 * @param addresses the addresses from which the client connects, or null for any
 * @param names a further condition for its names
 * @param patterns regular expressions, of which each finds something in a name
 */
record ClientMatcher(
        @Nullable String userName,
        @Nullable String clientId,
        @Nullable AddressRange addresses,
        Names names,
        List<NamePattern> patterns) {

    static final ClientMatcher ANYBODY = new ClientMatcher(null, null, null, Names.ANY, List.of());

    /** @param ofUser whether it is for the User Name; else for the client id */
    record NamePattern(boolean ofUser, Pattern pattern) {
        private boolean matches(ClientIdentity client) {
            String name = ofUser ? client.userName() : client.clientId();
            return name != null && pattern.matcher(name).find();
        }
    }

    /** What Mosquitto's access control lists ask of names. */
    enum Names {
        ANY,
        /** The client has no User Name. */
        ANONYMOUS,
        /** Neither the User Name nor the client id has a wildcard. */
        WITHOUT_WILDCARDS
    }

    boolean matches(ClientIdentity client) {
        return (userName == null || userName.equals(client.userName()))
                && (clientId == null || clientId.equals(client.clientId()))
                && patterns.stream().allMatch(pattern -> pattern.matches(client))
                && (addresses == null || addresses.contains(client.address()))
                && switch (names) {
                    case ANY -> true;
                    case ANONYMOUS -> client.userName() == null;
                    case WITHOUT_WILDCARDS -> !hasWildcard(client.clientId()) && !hasWildcard(client.userName());
                };
    }

    private static boolean hasWildcard(@Nullable String name) {
        return name != null && (name.indexOf('+') >= 0 || name.indexOf('#') >= 0);
    }
}
