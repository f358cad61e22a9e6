package io.covey.server;

import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.ClusterKeys;
import io.covey.config.Configuration;
import io.covey.config.ListenerKeys;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names the changes since the previous release that can affect a configuration. {@code covey check} prints them before an
 * upgrade. Each note ends with the step of the changelog.
 */
public final class UpgradeNotes {
    public static final String PREFIX = "Upgrading from 0.6: ";

    private record Note(boolean applies, String text) {}

    private UpgradeNotes() {}

    /**
     * Returns the notes that apply.
     *
     * @param hasUsers whether the running cluster stores MQTT users or roles
     */
    public static List<String> of(Configuration configuration, boolean hasUsers) {
        boolean authenticates = hasUsers
                || configuration.listeners().stream()
                        .anyMatch(listener -> !configuration.get(ListenerKeys.ALLOW_ANONYMOUS.named(listener.name())))
                || !configuration.get(AccessKeys.OPEN_EVENTS);
        return Stream.of(
                        new Note(
                                configuration.get(ClusterKeys.ENABLED)
                                        && configuration.isSet(ClusterKeys.SECRET)
                                        && !configuration.isSet(ClusterKeys.ENCRYPTION),
                                "nodes with a secret now require encryption; if a running node has cluster.encryption=disabled or no secret, upgrade with cluster.encryption=permissive, and remove it in a second rolling restart"),
                        new Note(
                                mayGetRulesFromAuthentication(configuration)
                                        && !hasNodeWideRules(configuration)
                                        && !configuration.isSet(AccessKeys.ALLOW_WITHOUT_RULES),
                                "rules from a JWT, a database, an HTTP service or a plugin now close the broker for all authentication methods; give each user of another method a role, or set access.allow-without-rules=true"),
                        new Note(
                                (authenticates || hasNodeWideRules(configuration))
                                        && !configuration.isSet(AccessKeys.REFUSED_PUBLISH),
                                "a denied MQTT 3 publish is now acknowledged and kept as a dead letter; to keep closing the connection, set access.refused-publish=reject"),
                        new Note(
                                authenticates,
                                "deleting a user now also deletes its sessions and messages; let scripts that delete and add a user run `covey users add --replace` instead"),
                        new Note(
                                authenticates,
                                "a prepared or imported session now needs a user; let scripts pass --user, or --first-user"))
                .filter(Note::applies)
                .map(note -> PREFIX + note.text)
                .toList();
    }

    private static boolean mayGetRulesFromAuthentication(Configuration configuration) {
        return Stream.of(AuthKeys.JWT_KEY_FILE, AuthKeys.JWT_JWKS_URL, AuthKeys.SQL_URL, AuthKeys.HTTP_URL)
                        .anyMatch(configuration::isSet)
                || !configuration.names("plugins").isEmpty();
    }

    private static boolean hasNodeWideRules(Configuration configuration) {
        return !configuration.get(AccessKeys.RULES).isEmpty()
                || !configuration.get(AccessKeys.FILE).isEmpty()
                || !configuration.get(AccessKeys.HTTP_URL).isEmpty();
    }
}
