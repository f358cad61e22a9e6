package io.covey.auth;

import io.covey.config.AuthKeys;
import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.ListenerKeys;
import java.util.List;

/** The keys with which one listener overrides the node-wide authentication. */
record ListenerAuthSettings(Configuration configuration, String name) {
    Key<String> passwordFile() {
        return ListenerKeys.PASSWORD_FILE.named(name);
    }

    boolean hasPasswordFile() {
        return !configuration.get(passwordFile()).isEmpty();
    }

    Key<List<String>> plugins() {
        return ListenerKeys.AUTH_PLUGINS.named(name);
    }

    boolean hasOwnMethods() {
        return hasPasswordFile() || !configuration.get(plugins()).isEmpty();
    }

    boolean userNameIsClientId() {
        return configuration.get(ListenerKeys.USER_NAME_AS_CLIENT_ID.named(name));
    }

    /** Returns whether clients may connect without credentials, given the effective node-wide setting. */
    boolean allowsAnonymous(boolean nodeWide) {
        Key<Boolean> key = ListenerKeys.ALLOW_ANONYMOUS.named(name);
        return configuration.isSet(key) || hasOwnMethods() ? configuration.get(key) : nodeWide;
    }

    /** Throws a configuration error if the keys contradict each other. */
    void validate() {
        if (!userNameIsClientId()) {
            return;
        }
        Key<Boolean> key = ListenerKeys.USER_NAME_AS_CLIENT_ID.named(name);
        Key<String> identity = ListenerKeys.CERTIFICATE_IDENTITY.named(name);
        if (configuration.get(identity).equals("client-id")) {
            throw configuration.notAllowed(key, "true", "false, because " + identity + " sets the client id");
        }
        if (!hasOwnMethods() && configuration.get(AuthKeys.JWT_FROM).equals("user-name")) {
            throw configuration.notAllowed(
                    key, "true", "false, because with " + AuthKeys.JWT_FROM + " the user name is a token");
        }
    }
}
