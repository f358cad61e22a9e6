package io.covey.config;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every key that Covey knows. */
final class Settings {
    private Settings() {}

    /** The keys that each give clients a way to log in. */
    static final Set<String> LOG_IN = Set.of(
            AuthKeys.PASSWORD_FILE.name(), AuthKeys.SIGNATURE_FILE.name(), AuthKeys.JWT_KEY_FILE.name(), AuthKeys.JWT_JWKS_URL.name(), AuthKeys.SQL_URL.name(), AuthKeys.HTTP_URL.name());

    static final List<Setting> ALL = Stream.of(
                    NodeKeys.KEYS, ListenerKeys.KEYS, ManagementKeys.KEYS, ClusterKeys.KEYS, StorageKeys.KEYS, AuthKeys.KEYS, AccessKeys.KEYS, MqttKeys.KEYS, BridgeKeys.KEYS).flatMap(group -> group.settings().stream())
            .toList();

    /** The sections whose entries the operator names, such as {@code listeners}. */
    static final Set<String> NAMED = ALL.stream()
            .map(Setting::key)
            .filter(key -> key.indexOf('*') >= 0)
            .map(key -> key.substring(0, key.indexOf('.')))
            .collect(Collectors.toUnmodifiableSet());

    /** Whether a running node takes changes of this key, at SIGHUP and by the management port. */
    static boolean isChangeable(String key) {
        Setting setting = find(key);
return setting != null && setting.reloadable();
    }

    /** The setting that defines this key, or null if the key is unknown. */
    static @Nullable Setting find(String key) {
        for (Setting setting : ALL) {
            if (setting.covers(key)) {
                return setting;
            }
        }
        return null;
    }

    /**
     * The settings for which another broker has this key, also if it was written with dashes as Covey's keys are. A name of Mosquitto's or VerneMQ's may
     * also stand below a section, where somebody has put it who knows that broker.
     */
    static List<Setting> knownElsewhereAs(String key) {
        String theirs = key.replace('-', '_');
        String last = theirs.substring(theirs.lastIndexOf('.') + 1);
        boolean isTelling = last.indexOf('_') > 0; // others, such as address, mean something else in each section
        return ALL.stream()
                .filter(setting -> setting.peers().include(theirs)
                        || isTelling && setting.peers().include(last))
                .toList();
    }
}
