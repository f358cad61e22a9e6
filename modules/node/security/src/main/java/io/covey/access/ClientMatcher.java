package io.covey.access;

import io.covey.config.AddressRange;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Selects the clients that a rule applies to. A client must meet all conditions.
 *
 * @param userName the user name, or null for any
 * @param clientId the client id, or null for any
 * @param addresses the source address range, or null for any
 * @param names an additional condition on the user name and client id
 * @param patterns regular expressions that must each match part of the user name or client id
 */
record ClientMatcher(
        @Nullable String userName,
        @Nullable String clientId,
        @Nullable AddressRange addresses,
        NameCondition names,
        List<NamePattern> patterns) {

    static final ClientMatcher ANYBODY = new ClientMatcher(null, null, null, NameCondition.ANY, List.of());

    /** @param ofUser true to match the user name, false to match the client id */
    record NamePattern(boolean ofUser, Pattern pattern) {
        private boolean matches(ClientIdentity client) {
            String name = ofUser ? client.userName() : client.clientId();
            return name != null && pattern.matcher(name).find();
        }
    }

    /** The conditions on user name and client id that Mosquitto's ACL semantics require. */
    enum NameCondition {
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

    /** Returns whether a client's choice of its id can change whether it matches. */
    boolean dependsOnClientId() {
        return clientId != null || patterns.stream().anyMatch(pattern -> !pattern.ofUser);
    }

    private static boolean hasWildcard(@Nullable String name) {
        return name != null && (name.indexOf('+') >= 0 || name.indexOf('#') >= 0);
    }
}
