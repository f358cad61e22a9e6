package io.covey.server.management;

import io.covey.access.AclHistory;
import io.covey.admin.Administration;
import io.covey.config.AccessKeys;
import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import io.covey.management.access.ManagementAuthenticator;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds out whether a node authenticates or authorizes any MQTT client. If so, the management port requires credentials
 * from local requests too, because it gives access to all messages.
 */
public final class ClientRestrictions {
    private static final List<Key<?>> NODE_KEYS = List.of(
            AuthKeys.PASSWORD_FILE,
            AuthKeys.SIGNATURE_FILE,
            AuthKeys.JWT_KEY_FILE,
            AuthKeys.JWT_JWKS_URL,
            AuthKeys.SQL_URL,
            AuthKeys.HTTP_URL,
            AuthKeys.PLUGINS,
            AccessKeys.RULES,
            AccessKeys.FILE,
            AccessKeys.HTTP_URL);

    private ClientRestrictions() {}

    /** Returns the first restriction in the settings or the stored records as a clause, or the empty string. */
    static String of(Supplier<Configuration> effective, Administration stored) {
        boolean loaded = stored.hasLoaded(); // read first, because loading changes all that follows
        String configured = configured(effective.get());
        if (!configured.isEmpty()) {
            return configured;
        }
        if (stored.hasUsersOrRoles()) {
            return "the cluster stores MQTT users or roles";
        }
        if (!stored.tokens().isEmpty()) {
            return "the cluster stores API tokens";
        }
        if (stored.access().refusesWithoutRules() || stored.aclHistory().hasHadRules(AclHistory.AUTHENTICATED)) {
            return "the cluster has had ACL rules";
        }
        if (!loaded) {
            return ManagementAuthenticator.STARTING;
        }
        return stored.overrides().problem().isEmpty() ? "" : "the node cannot apply the stored settings";
    }

    /** Returns the first setting that restricts MQTT clients as a clause, or the empty string. */
    public static String configured(Configuration configuration) {
        List<Key<?>> keys = new ArrayList<>(NODE_KEYS);
        List<Key<Boolean>> anonymous = new ArrayList<>(List.of(AuthKeys.ALLOW_ANONYMOUS));
        for (Configuration.Listener listener : configuration.listeners()) {
            String name = listener.name();
            keys.add(ListenerKeys.PASSWORD_FILE.named(name));
            keys.add(ListenerKeys.AUTH_PLUGINS.named(name));
            keys.add(ListenerKeys.ACCESS_FILE.named(name));
            keys.add(ListenerKeys.CLIENT_CA_FILE.named(name));
            anonymous.add(ListenerKeys.ALLOW_ANONYMOUS.named(name));
            if (!configuration
                    .get(ListenerKeys.CERTIFICATE_IDENTITY.named(name))
                    .equals("none")) {
                return ListenerKeys.CERTIFICATE_IDENTITY.named(name) + " is set";
            }
            if (configuration.get(ListenerKeys.TYPE.named(name)).equals("unix")
                    && !configuration
                            .get(ListenerKeys.SOCKET_ACCESS.named(name))
                            .equals("all")) {
                return ListenerKeys.SOCKET_ACCESS.named(name) + " excludes some local users";
            }
        }
        for (Key<?> key : keys) {
            if (!configuration.text(key).isEmpty()) {
                return key + " is set";
            }
        }
        return anonymous.stream()
                .filter(key -> configuration.isSet(key) && !configuration.get(key))
                .map(key -> key + " is false")
                .findFirst()
                .orElse("");
    }
}
