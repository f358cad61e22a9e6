package io.covey.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The registry of all configuration keys. */
final class Settings {
    private static final String FILE = "-file";

    private Settings() {}

    /** The keys that enable an authentication method. */
    static final Set<String> AUTHENTICATION_KEYS = Set.of(
            AuthKeys.PASSWORD_FILE.name(),
            AuthKeys.SIGNATURE_FILE.name(),
            AuthKeys.JWT_KEY_FILE.name(),
            AuthKeys.JWT_JWKS_URL.name(),
            AuthKeys.SQL_URL.name(),
            AuthKeys.PLUGINS.name(),
            AuthKeys.HTTP_URL.name());

    static final List<Setting> ALL = Stream.of(
                    NodeKeys.KEYS,
                    ListenerKeys.KEYS,
                    ManagementKeys.KEYS,
                    OidcKeys.KEYS,
                    ClusterKeys.KEYS,
                    StorageKeys.KEYS,
                    AuthKeys.KEYS,
                    AccessKeys.KEYS,
                    TenantKeys.KEYS,
                    MqttKeys.KEYS,
                    SharedSubscriptionKeys.KEYS,
                    SharedSubscriptionKeys.Declared.KEYS,
                    DelayedPublishKeys.KEYS,
                    ValidationKeys.KEYS,
                    PluginKeys.KEYS,
                    BridgeKeys.KEYS,
                    SinkKeys.KEYS,
                    TargetKeys.KEYS,
                    HttpSinkKeys.KEYS,
                    SqlSinkKeys.KEYS,
                    KafkaSinkKeys.KEYS,
                    SourceKeys.KEYS)
            .flatMap(group -> group.settings().stream())
            .toList();

    private static final Map<String, Setting> BY_KEY =
            ALL.stream().collect(Collectors.toMap(Setting::key, setting -> setting));

    /** The sections that contain named entries, such as {@code listeners}. */
    static final Set<String> NAMED = ALL.stream()
            .map(Setting::key)
            .filter(key -> key.indexOf('*') >= 0)
            .map(key -> key.substring(0, key.indexOf('.')))
            .collect(Collectors.toUnmodifiableSet());

    private static final Map<String, Long> KEYS_BY_SECTION = ALL.stream()
            .map(Setting::key)
            .filter(key -> key.indexOf('*') >= 0)
            .collect(Collectors.groupingBy(Configuration::entryOf, Collectors.counting()));

    /** Returns how many keys an entry such as {@code sinks.alarms} has, or 1 if it is not a named one. */
    static long keysPerEntry(String entry) {
        return KEYS_BY_SECTION.getOrDefault(entry.substring(0, entry.indexOf('.') + 1) + "*", 1L);
    }

    /** Returns how a running node applies changes to this key. */
    static Setting.Reloading reloadingOf(String key) {
        Setting setting = find(key);
        return setting == null ? Setting.Reloading.NONE : setting.reloading();
    }

    /** Returns the secret key whose file the given key names, as {@code auth.sql.password-file} does, or null. */
    static @Nullable String secretOfFile(String key) {
        String secret = key.endsWith(FILE) && find(key) == null ? key.substring(0, key.length() - FILE.length()) : "";
        Setting setting = secret.isEmpty() ? null : find(secret);
        return setting != null && setting.type() == Setting.Type.SECRET ? secret : null;
    }

    /** Returns the definition of a key, or null if the key is unknown. */
    static @Nullable Setting find(String key) {
        Setting setting = BY_KEY.get(key);
        int name = key.indexOf('.') + 1;
        int nameEnd = key.indexOf('.', name);
        if (setting == null && nameEnd > 0) {
            setting = BY_KEY.get(key.substring(0, name) + "*" + key.substring(nameEnd));
        }
        return setting != null && setting.covers(key) ? setting : OptionSection.find(key);
    }

    /**
     * Returns the settings that another broker calls by this name, treating dashes as underscores. Also matches the
     * last level alone, because users of Mosquitto or VerneMQ may put a familiar option under a Covey section.
     */
    static List<Setting> knownElsewhereAs(String key) {
        String theirs = key.replace('-', '_');
        String last = theirs.substring(theirs.lastIndexOf('.') + 1);
        boolean isDistinctive = last.indexOf('_') > 0; // single words such as "address" are ambiguous
        return ALL.stream()
                .filter(setting -> setting.peers().include(theirs)
                        || isDistinctive && setting.peers().include(last))
                .toList();
    }
}
