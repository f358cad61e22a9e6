package io.covey.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Maps environment variables to configuration keys. */
final class Variables {
    static final String PREFIX = "COVEY_";
    private static final String FILE = "_FILE";

    /** Variables that scripts and docker-compose.yml read. They set no key. */
    private static final Pattern NON_KEY_VARIABLES = Pattern.compile(
            "COVEY_(JAVA_OPTS|CREDENTIALS(_FILE)?|DIST|HOME|REQUIRE_TOOLS|CLUSTER_DIR"
                    + "|CLUSTER_BASE|IMAGE|IMAGE_BASE|IMAGE_JDK|PUBLISH|ANONYMOUS|USERS|(BROKER\\d|HAPROXY|PROMETHEUS|GRAFANA)_.*)");

    /**
     * Variables that Kubernetes creates for each Service, such as COVEY_CLUSTER_PORT=tcp://10.0.0.1:5701 for a Service
     * named covey-cluster. They set no key.
     */
    private static final Pattern SERVICE_VARIABLES = Pattern.compile(
            "COVEY_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)=.*"
                    + "|COVEY_(.+_)?PORT=(tcp|udp|sctp)://.*",
            Pattern.DOTALL);

    /**
     * Patterns for listener and bridge variables. Both the name and the property may contain underscores, so the known
     * properties determine where the name ends.
     */
    private static final List<Pattern> NAMED =
            Settings.NAMED.stream().map(Variables::named).toList();

    private static final Map<String, String> KEYS = keys();

    private Variables() {}

    private static Pattern named(String section) {
        String beginning = section + ".*.";
        return Pattern.compile("(?<section>" + flat(section) + ")_(?<name>.+?)_(?<property>"
                + Settings.ALL.stream()
                        .map(Setting::key)
                        .filter(key -> key.startsWith(beginning))
                        .map(key -> flat(key.substring(beginning.length())))
                        .collect(Collectors.joining("|"))
                + ")");
    }

    /** Indexes the keys by their name with underscores in place of dots and dashes. Ambiguous names are omitted. */
    private static Map<String, String> keys() {
        Map<String, List<String>> byName = Settings.ALL.stream()
                .map(Setting::key)
                .filter(key -> key.indexOf('*') < 0)
                .collect(Collectors.groupingBy(Variables::flat));
        Map<String, String> keys = new HashMap<>();
        byName.forEach((name, same) -> {
            if (same.size() == 1) {
                keys.put(name, same.get(0));
            }
        });
        return Map.copyOf(keys);
    }

    private static String flat(String key) {
        return key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Returns whether a variable with the COVEY_ prefix has a purpose other than setting a key. */
    static boolean isNonKeyVariable(String name, String value) {
        return NON_KEY_VARIABLES.matcher(name).matches()
                || SERVICE_VARIABLES.matcher(name + "=" + value).matches();
    }

    /** Returns whether a variable has the documented form, with two underscores between levels. */
    static boolean isExact(String name) {
        return name.contains("__");
    }

    /**
     * Returns the key that a variable sets, tolerating missing or extra underscores. Returns null if no key or several
     * keys match.
     */
    static @Nullable String keyOf(String name) {
        String rest = name.substring(PREFIX.length());
        String exact = rest.replace("__", ".").replace('_', '-').toLowerCase(Locale.ROOT);
        if (isExact(name) && Settings.find(exact) != null) {
            return exact;
        }
        String flat = flat(rest).replaceAll("_+", "_");
        for (Pattern named : NAMED) {
            Matcher parts = named.matcher(flat);
            if (parts.matches()) {
                String key = Stream.of("section", "name", "property")
                        .map(part -> parts.group(part).replace('_', '-').toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining("."));
                return Settings.find(key) == null ? null : key;
            }
        }
        return KEYS.get(flat);
    }

    /**
     * Returns the secret key for a variable such as {@code COVEY_CLUSTER__SECRET_FILE}, or null for any other variable.
     */
    static @Nullable String secretOfFile(String name) {
        if (!name.endsWith(FILE)) {
            return null;
        }
        String key = keyOf(name.substring(0, name.length() - FILE.length()));
        Setting setting = key == null ? null : Settings.find(key);
        return setting != null && setting.isSecret() ? key : null;
    }

    /** Converts an unknown variable to key syntax, for an error message. */
    static String unknownKey(String name) {
        return name.substring(PREFIX.length())
                .replace("__", ".")
                .replace('_', '-')
                .toLowerCase(Locale.ROOT);
    }

    /** Returns the documented variable names of all keys, except those of listeners and bridges. */
    static Set<String> documented() {
        return KEYS.values().stream().map(Variables::nameOf).collect(Collectors.toUnmodifiableSet());
    }

    static String nameOf(String key) {
        return PREFIX + key.replace(".", "__").replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
