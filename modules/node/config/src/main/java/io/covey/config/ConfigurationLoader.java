package io.covey.config;

import io.covey.config.Configuration.Value;
import io.covey.redaction.SettingMask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads the configuration from a YAML file, environment variables and {@code --set}, in increasing order of precedence.
 * Validates it against {@link Settings}, and throws a {@link ConfigurationException} for the first error.
 */
public final class ConfigurationLoader {
    private static final String DEFAULT = "default";
    private static final String LISTENERS = "listeners.";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]*");
    private static final int EDIT_DISTANCE_MAX = 4;

    /** Matches a topic level that is a single asterisk in a bridge's topic rules. */
    private static final Pattern STAR = Pattern.compile("(?<![^/;\\s\"])\\*(?![^/;\\s\"])");

    /** The Unicode replacement character, which Java substitutes for bytes that it cannot decode. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    private final Map<String, Value> values = new TreeMap<>();
    private final List<String> warnings = new ArrayList<>();
    private final String home;
    private boolean readsSecretFiles = true;

    private ConfigurationLoader(String home) {
        this.home = home;
    }

    /**
     * Loads and checks the configuration.
     *
     * @param file the YAML file, or null for none
     * @param environment environment variables; {@code COVEY_A__B_C} sets {@code a.b-c}
     * @param assignments the arguments of {@code --set}, each as {@code key=value}
     */
    public static Configuration load(@Nullable Path file, Map<String, String> environment, List<String> assignments) {
        return load(file, environment, assignments, Map.of());
    }

    /**
     * Loads and validates the configuration with runtime overrides, which take precedence over all other sources.
     *
     * @param changes the overridden keys and their values
     */
    public static Configuration load(
            @Nullable Path file,
            Map<String, String> environment,
            List<String> assignments,
            Map<String, String> changes) {
        return new Sources(file, environment, assignments).load(changes, true);
    }

    /** What a configuration is loaded from, with the content of its file. */
    private record Sources(
            @Nullable Path file,
            List<YamlFile.Entry> entries,
            Map<String, String> environment,
            List<String> assignments) {
        Sources(@Nullable Path file, Map<String, String> environment, List<String> assignments) {
            this(file, file == null ? List.of() : YamlFile.read(file), environment, List.copyOf(assignments));
        }

        /** @param complete whether to read the files of secrets, and to add the defaults */
        Configuration load(Map<String, String> changes, boolean complete) {
            ConfigurationLoader loader = read(this, changes, complete);
            if (complete) {
                loader.fillDefaults();
            }
            return new Configuration(loader.values, loader.warnings, others -> load(others, complete));
        }
    }

    /**
     * Like {@link #load(Path, Map, List, Map)}, but the result has only the keys that are set, and may lack required ones.
     * It omits the secrets whose key names a file, which the caller may not have.
     */
    public static Configuration loadExplicit(
            @Nullable Path file,
            Map<String, String> environment,
            List<String> assignments,
            Map<String, String> changes) {
        return new Sources(file, environment, assignments).load(changes, false);
    }

    private static ConfigurationLoader read(Sources sources, Map<String, String> changes, boolean readsSecretFiles) {
        Path file = sources.file();
        Map<String, String> environment = sources.environment();
        ConfigurationLoader loader =
                new ConfigurationLoader(environment.getOrDefault("HOME", System.getProperty("user.home")));
        loader.readsSecretFiles = readsSecretFiles;
        if (file != null) {
            List<YamlFile.Entry> entries = sources.entries();
            if (entries.isEmpty() && Files.isRegularFile(file)) {
                loader.warnings.add("the configuration file " + file + " sets no keys");
            }
            rejectSecretsSetTwice(file, entries);
            entries.forEach(entry -> loader.readEntry(file, entry));
        }
        loader.readVariables(new TreeMap<>(environment));
        OtherBroker.warnings(environment.keySet()).forEach(loader.warnings::add);
        sources.assignments().forEach(loader::readAssignment);
        changes.forEach((key, value) -> loader.put(key, value, Configuration.RUNTIME_OVERRIDE));
        return loader;
    }

    /**
     * Validates a configuration that was built programmatically.
     *
     * @param given the keys and their values
     * @param source the name of their origin, for error messages
     */
    public static Configuration load(Map<String, String> given, String source) {
        return load(new LinkedHashMap<>(given), source, Map.of());
    }

    private static Configuration load(Map<String, String> given, String source, Map<String, String> changes) {
        ConfigurationLoader loader = new ConfigurationLoader(System.getProperty("user.home"));
        given.forEach((key, value) -> loader.put(key, value, source));
        changes.forEach((key, value) -> loader.put(key, value, Configuration.RUNTIME_OVERRIDE));
        loader.fillDefaults();
        return new Configuration(loader.values, loader.warnings, others -> load(given, source, others));
    }

    /**
     * Returns the value that a YAML list with these items gives a key.
     *
     * @throws ConfigurationException if the key takes a single value
     */
    public static String listValue(String key, List<String> items) {
        Setting setting = Settings.find(key);
        if (setting != null && !setting.isList()) {
            throw new ConfigurationException(key + ": a list is not allowed; expected " + setting.allowedValues());
        }
        return YamlFile.join(setting, items);
    }

    /** Checks each key and value of a file by itself, and returns the warnings. Required keys may be missing. */
    public static List<String> checkEntries(Path file) {
        ConfigurationLoader loader = new ConfigurationLoader(System.getProperty("user.home"));
        loader.readsSecretFiles = false;
        YamlFile.read(file).forEach(entry -> loader.readEntry(file, entry));
        return loader.warnings;
    }

    /** Returns the minimum and maximum of a numeric key, or an empty list for any other key. */
    public static List<Long> rangeOf(String key) {
        Setting setting = Settings.find(key);
        return setting == null || setting.type() != Setting.Type.NUMBER
                ? List.of()
                : List.of(setting.min(), setting.max());
    }

    private void readEntry(Path file, YamlFile.Entry entry) {
        String source = file + " line " + entry.line();
        Setting setting = Settings.find(entry.key());
        if (isSection(entry.key())) {
            if (entry.text() != null) { // an empty section is allowed: all its keys may be commented out
                throw new ConfigurationException(entry.key() + ": " + shown(entry.key(), entry.text()) + " (from "
                        + source
                        + ") is not allowed; expected nested keys, one per line as" + " 'key: value' with a space after"
                        + " the colon");
            }
            String directory = Configuration.entryOf(entry.key()) + ".directory";
            if (entry.key().startsWith(PluginKeys.SECTION + ".") && !values.containsKey(directory)) {
                put(directory, "", source); // a plugin that is only named must be reported as missing
            }
        } else if (setting != null && entry.isList() && !setting.isList()) {
            throw new ConfigurationException(
                    entry.key() + ": a list (from " + source + ") is not allowed; expected " + setting.allowedValues());
        } else if (setting == null || entry.text() != null) {
            put(entry.key(), entry.text() == null ? "" : entry.text(), source);
        }
    }

    private static boolean isSection(String key) {
        int dot = key.indexOf('.');
        boolean isNamed = dot > 0 && dot == key.lastIndexOf('.') && Settings.NAMED.contains(key.substring(0, dot));
        String named = isNamed ? key.substring(0, dot) + ".*" : key;
        return OptionSection.isSection(key)
                || Settings.ALL.stream().anyMatch(setting -> setting.key().startsWith(named + "."));
    }

    /**
     * Reads the variables with double underscores first, because they take precedence over those with single
     * underscores.
     */
    private void readVariables(SortedMap<String, String> environment) {
        Map<String, String> byKey = new HashMap<>();
        for (boolean exact : new boolean[] {true, false}) {
            environment.forEach((name, value) -> {
                if (name.startsWith(Variables.PREFIX) && Variables.isExact(name) == exact) {
                    readVariable(name, value, byKey);
                }
            });
        }
    }

    private void readVariable(String name, String value, Map<String, String> byKey) {
        if (!Variables.isExact(name) && Variables.isNonKeyVariable(name, value)) {
            return;
        }
        String key = Variables.keyOf(name);
        // ..._WEB_KEY_PASSWORD_FILE is the file of web's key-password, not the password-file of a listener web-key.
        boolean isAmbiguous = key != null
                && key.endsWith("-key.password-file")
                && !Variables.nameOf(key).equals(name);
        String secret = key == null || isAmbiguous ? Variables.secretOfFile(name) : null;
        if (secret != null) {
            readSecretFile(name, value, secret, byKey);
            return;
        }
        String overriding = key == null ? null : byKey.putIfAbsent(key, name);
        if (overriding != null) {
            warnings.add("the variable " + name + " is ignored, because " + overriding + " sets " + key);
        } else if (key != null || Variables.isExact(name)) {
            Value before = key == null ? null : values.get(key);
            if (before != null
                    && !before.text().isEmpty()
                    && value.isBlank()) { // Docker Compose passes an empty value if an interpolated variable is unset
                warnings.add("the variable " + name + " is empty and clears " + shown(key, before.text()) + " from "
                        + before.source());
            }
            put(key == null ? Variables.unknownKey(name) : key, value, "the variable " + name);
        } else {
            String unknown = Variables.unknownKey(name);
            String near = Settings.knownElsewhereAs(unknown).isEmpty()
                    ? Spelling.nearest(name, Variables.documented(), EDIT_DISTANCE_MAX)
                    : Variables.nameOf(nearestKey(unknown));
            warnings.add("the variable " + name + " is unknown and ignored"
                    + (near.isEmpty()
                            ? "; see docs/reference/configuration.md for all keys"
                            : "; did you mean " + near + "?"));
        }
    }

    /**
     * Reads a secret from the file that a {@code _FILE} variable names, which is how container platforms provide
     * secrets.
     */
    private void readSecretFile(String name, String file, String key, Map<String, String> byKey) {
        String overriding = byKey.putIfAbsent(key, name);
        if (overriding != null) {
            warnings.add("the variable " + name + " is ignored, because " + overriding + " sets " + key);
            return;
        }
        putSecretFile(key, file, "the variable " + name);
    }

    private void putSecretFile(String key, String file, String origin) {
        try {
            List<String> lines = Secret.lines(Path.of(file));
            if (lines.size() != 1) {
                throw new ConfigurationException(key + ": the file '" + file + "' (from " + origin + ") has "
                        + lines.size() + " lines; expected a single line with the secret");
            }
            String source = "the file " + file + " in " + origin;
            put(key, lines.get(0), source);
            values.computeIfPresent(key, (same, value) -> new Value(value.text(), source, Path.of(file)));
        } catch (IOException | InvalidPathException e) {
            String reason = e instanceof IOException failure ? TextFile.reason(failure) : "invalid path";
            throw new ConfigurationException(
                    key + ": cannot read the file '" + file + "' (from " + origin + "): " + reason);
        }
    }

    /** Returns a value in quotes for a message, or a placeholder if it is a secret. */
    private static String shown(@Nullable String key, String value) {
        Setting setting = key == null ? null : Settings.find(key);
        return setting != null && setting.isSecret()
                ? "a secret value"
                : "'" + SettingMask.misplaced(String.valueOf(key), value) + "'";
    }

    private void readAssignment(String assignment) {
        int equals = assignment.indexOf('=');
        if (equals <= 0) {
            throw new ConfigurationException(
                    "--set: " + shown(null, assignment) + " is not allowed; expected key=value");
        }
        String key = TextFile.strip(assignment.substring(0, equals));
        put(key, assignment.substring(equals + 1), "--set");
        Setting setting = Settings.find(key);
        if (setting != null && setting.type() == Setting.Type.SECRET) {
            warnings.add(key + ": a secret passed with --set is visible to all users in the process list; put it into a"
                    + " file and set " + Variables.nameOf(key) + "_FILE");
        }
    }

    private void put(String key, String value, String source) {
        Setting setting = Settings.find(key);
        String secret = Settings.secretOfFile(key);
        if (secret != null) {
            putFileOfSecret(secret, TextFile.strip(value), source);
            return;
        }
        if (setting == null) {
            String near = nearestKey(key);
            throw new ConfigurationException("unknown key " + shown(null, key) + " (from " + source + "); "
                    + (near.isEmpty()
                            ? "see docs/reference/configuration.md for all keys"
                            : "the nearest known key is '" + near + "'"));
        }
        String checked = setting.check(key, value, source);
        if (checked.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            warnings.add(key + ": " + shown(key, checked) + " (from " + source
                    + ") contains characters that cannot be decoded, because the locale is not UTF-8; set"
                    + " LC_ALL=C.UTF-8");
        }
        if (setting.key().equals(BridgeKeys.TOPICS.name())
                && STAR.matcher(checked).find()) {
            warnings.add(key + ": * (from " + source
                    + ") is a literal topic level, not a wildcard as in VerneMQ; use # to match all topics");
        }
        values.put(key, new Value(setting.type() == Setting.Type.PATH ? path(key, checked, source) : checked, source));
    }

    /** Reads a secret from the file that the key {@code SECRET-file} names. */
    private void putFileOfSecret(String secret, String file, String source) {
        if (source.equals(Configuration.RUNTIME_OVERRIDE)) { // an operator could have any file sent to a target
            throw new ConfigurationException(secret + "-file: '" + file + "' (from " + source
                    + ") is not allowed; only the configuration file or the environment may name the file of a secret");
        }
        if (!file.isEmpty() && readsSecretFiles) {
            putSecretFile(secret, path(secret, file, source), source);
        }
    }

    private static void rejectSecretsSetTwice(Path file, List<YamlFile.Entry> entries) {
        for (YamlFile.Entry entry : entries) {
            String secret = entry.text() == null ? null : Settings.secretOfFile(entry.key());
            if (secret != null && entries.stream().anyMatch(each -> each.key().equals(secret) && each.text() != null)) {
                throw new ConfigurationException(entry.key() + ": '" + entry.text() + "' (from " + file + " line "
                        + entry.line() + ") is not allowed together with " + secret + "; expected one of them");
            }
        }
    }

    /** Expands a leading tilde to the home directory. Shells do not expand it in files or after an equals sign. */
    private String path(String key, String path, String source) {
        if (!path.equals("~") && !path.startsWith("~/")) {
            return path;
        }
        if (Files.exists(Path.of(path))) {
            throw new ConfigurationException(key + ": '" + path + "' (from " + source
                    + ") is ambiguous, because a directory named '~' exists here; use './" + path
                    + "' for that directory, or '" + home + path.substring(1) + "' for the home directory");
        }
        return home + path.substring(1);
    }

    /** Returns the known key most similar to an unknown one, or the empty string if none is close. */
    private static String nearestKey(String key) {
        String[] levels = key.split("\\.", -1);
        String typed = levels.length > 2 ? levels[1].toLowerCase(Locale.ROOT).replace('_', '-') : "";
        String name = NAME.matcher(typed).matches() ? typed : key.startsWith("bridges") ? "remote" : "tcp";
        List<Setting> alike = Settings.knownElsewhereAs(key);
        List<String> known = (alike.isEmpty() ? Settings.ALL : alike)
                .stream().map(setting -> setting.key().replace("*", name)).toList();
        return Spelling.nearest(key, known, alike.isEmpty() ? 2 + key.length() / 3 : Integer.MAX_VALUE);
    }

    private void fillDefaults() {
        values.putIfAbsent("listeners.tcp.port", new Value("1883", DEFAULT));
        values.keySet().stream()
                .filter(this::enablesAuthentication)
                .findFirst()
                .ifPresent(key ->
                        values.putIfAbsent("auth.allow-anonymous", new Value("false", DEFAULT + " with " + key)));
        Value attribute = values.get(TenantKeys.ATTRIBUTE.name());
        if (attribute != null && !attribute.text().isEmpty()) {
            values.putIfAbsent(
                    TenantKeys.REQUIRED.name(), new Value("true", DEFAULT + " with " + TenantKeys.ATTRIBUTE));
        }
        Configuration.names("listeners", values.keySet()).forEach(this::fillListenerDefaults);
        values.keySet().stream()
                .filter(this::identifiesClients)
                .findFirst()
                .ifPresent(key -> values.putIfAbsent(
                        AccessKeys.OPEN_EVENTS.name(), new Value("false", DEFAULT + " with " + key)));
        Map<String, Set<String>> names = new HashMap<>();
        Settings.NAMED.forEach(section -> names.put(section, Configuration.names(section, values.keySet())));
        for (Setting setting : Settings.ALL) {
            String section = setting.key().substring(0, setting.key().indexOf('.'));
            Set<String> named = names.get(section);
            if (named != null) {
                for (String name : named) {
                    fillDefault(setting.key().replace("*", name), setting);
                }
            } else {
                fillDefault(setting.key(), setting);
            }
        }
    }

    /** Fills in the defaults of a listener that depend on other keys. */
    private void fillListenerDefaults(String name) {
        Value type = values.get(ListenerKeys.TYPE.named(name).name());
        if (type != null && type.text().equals("unix")) {
            String port = ListenerKeys.PORT.named(name).name();
            Value given = values.get(port);
            if (given == null || given.isDefault()) {
                values.put(port, new Value("0", DEFAULT));
            }
        }
        String anonymous = ListenerKeys.ALLOW_ANONYMOUS.named(name).name();
        String passwordKey = ListenerKeys.PASSWORD_FILE.named(name).name();
        Value passwordFile = values.get(passwordKey);
        String pluginsKey = ListenerKeys.AUTH_PLUGINS.named(name).name();
        Value plugins = values.get(pluginsKey);
        Value nodeWide = values.get(AuthKeys.ALLOW_ANONYMOUS.name());
        if (passwordFile != null && !passwordFile.text().isEmpty()) {
            values.putIfAbsent(anonymous, new Value("false", DEFAULT + " with " + passwordKey));
        } else if (plugins != null && !plugins.text().isEmpty()) {
            values.putIfAbsent(anonymous, new Value("false", DEFAULT + " with " + pluginsKey));
        } else if (nodeWide != null) {
            values.putIfAbsent(anonymous, new Value(nodeWide.text(), DEFAULT + " with " + AuthKeys.ALLOW_ANONYMOUS));
        }
    }

    /** Returns whether the key makes some listener distinguish its clients. Client events are then hidden by default. */
    private boolean identifiesClients(String key) {
        String text = Objects.requireNonNull(values.get(key)).text();
        if (key.endsWith(".allow-anonymous")) {
            return text.equals("false");
        }
        boolean ofListener = key.startsWith(LISTENERS)
                && Stream.of(".password-file", ".auth-plugins", ".client-ca-file")
                        .anyMatch(key::endsWith);
        return ofListener ? !text.isEmpty() : enablesAuthentication(key);
    }

    /** Returns whether the key enables an authentication method. Anonymous access is then disabled by default. */
    private boolean enablesAuthentication(String key) {
        Value value = values.get(key);
        if (value == null) {
            return false;
        }
        return key.startsWith(LISTENERS) && key.endsWith(".certificate-identity")
                ? value.text().equals("user-name") || value.text().equals("both")
                : Settings.AUTHENTICATION_KEYS.contains(key) && !value.text().isEmpty();
    }

    private void fillDefault(String key, Setting setting) {
        if (values.containsKey(key)) {
            return;
        }
        String common = TenantKeys.COMMON + key.substring(key.lastIndexOf('.'));
        Value inherited = key.startsWith(TenantKeys.SECTION + ".") ? values.get(common) : null;
        if (inherited != null) {
            values.put(key, new Value(inherited.text(), DEFAULT + " with " + common));
            return;
        }
        if (setting.defaultValue() == null) {
            if (isTurnedOff(key)) {
                values.put(key, new Value("0", DEFAULT));
                return;
            }
            String section = key.substring(0, key.lastIndexOf('.') + 1);
            String from = values.entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith(section)
                            && !entry.getValue().isDefault())
                    .map(entry ->
                            entry.getKey() + " is from " + entry.getValue().source())
                    .findFirst()
                    .orElse("");
            throw new ConfigurationException(key + ": missing (" + from + "); expected " + setting.allowedValues());
        }
        values.put(key, new Value(setting.defaultValue(), DEFAULT));
    }

    /** Returns whether this key belongs to a disabled listener, which needs no port. */
    private boolean isTurnedOff(String key) {
        Value enabled = values.get(key.substring(0, key.lastIndexOf('.')) + ".enabled");
        return enabled != null && enabled.text().equals("false");
    }
}
