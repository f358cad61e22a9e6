package io.covey.config;

import static io.covey.redaction.SecretMask.MASK;

import io.covey.redaction.SettingMask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The complete configuration: every key with its validated value and its source. Immutable. */
public final class Configuration {
    /**
     * A value and its source: a file, an environment variable, {@code --set} or {@code default}.
     *
     * @param secretFile the file that the secret was read from, or null
     */
    record Value(String text, String source, @Nullable Path secretFile) {
        Value(String text, String source) {
            this(text, source, null);
        }

        /** Returns whether this is a default, which may depend on another key. */
        boolean isDefault() {
            return source.equals("default") || source.startsWith("default with ");
        }
    }

    /**
     * The basic settings of an MQTT listener.
     *
     * @param port the port, or 0 for an ephemeral port
     * @param paths the URL paths of a WebSocket listener
     */
    public record Listener(String name, String type, String host, int port, List<String> paths) {}

    /** The source of a value that was set through the management port. */
    public static final String RUNTIME_OVERRIDE = "a change at run time";

    /** The source of a value that a restore drill imposes. */
    public static final String DRILL = "the restore drill";

    private static final Pattern LIST_SEPARATOR = Pattern.compile("(?<!\\\\),");

    private static final Pattern LINE_SEPARATOR = Pattern.compile("[;\\n\\r]");

    private final SortedMap<String, Value> values;
    private final List<String> warnings;

    private final Function<Map<String, String>, Configuration> overriding;

    /** @param overriding loads the same sources with runtime overrides */
    Configuration(
            Map<String, Value> values, List<String> warnings, Function<Map<String, String>, Configuration> overriding) {
        this.overriding = overriding;
        this.values = new TreeMap<>(values);
        this.warnings = List.copyOf(warnings);
    }

    /** Returns one-line warnings about likely errors that do not prevent startup. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns a copy with these values, which must be valid, and which the given source has imposed. */
    public Configuration with(Map<String, String> imposed, String source) {
        SortedMap<String, Value> all = new TreeMap<>(values);
        imposed.forEach((key, text) -> all.put(key, new Value(text, source)));
        return new Configuration(all, warnings, overriding);
    }

    /** Returns a copy in which the given keys are as in another configuration, or absent if that lacks them. */
    public Configuration withValuesOf(Configuration other, Set<String> keys) {
        SortedMap<String, Value> all = new TreeMap<>(values);
        keys.forEach(key -> all.compute(key, (same, value) -> other.values.get(key)));
        return new Configuration(all, warnings, overriding);
    }

    /** Returns the value of a key. */
    public <T> T get(Key<T> key) {
        return key.read(this);
    }

    /** Returns a duration in whole seconds. The key's range must fit into an int. */
    public int seconds(Key<Duration> key) {
        return Math.toIntExact(get(key).toSeconds());
    }

    /** Returns a duration in whole milliseconds. The key's range must fit into an int. */
    public int millis(Key<Duration> key) {
        return Math.toIntExact(get(key).toMillis());
    }

    /** Returns a duration in whole microseconds. The key's range must fit into an int. */
    public int micros(Key<Duration> key) {
        return Math.toIntExact(TimeUnit.MICROSECONDS.convert(get(key)));
    }

    /** Returns the value in its normalized text form. Secrets are not masked. */
    public String text(Key<?> key) {
        return text(key.name());
    }

    /** Returns the normalized text of a key by name, for code that handles all keys alike. Secrets are not masked. */
    public String text(String key) {
        Value value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException("no such key: " + key);
        }
        return value.text();
    }

    /** Returns the value of a secret key. */
    Secret secret(String key) {
        return new Secret(text(key), secretFile(key));
    }

    /** Returns the file that a secret was read from, or null. */
    public @Nullable Path secretFile(String key) {
        Value value = values.get(key);
        return value == null ? null : value.secretFile();
    }

    /** Returns the value of a numeric key by name, in the key's base unit. */
    public long number(String key) {
        return Long.parseLong(text(key));
    }

    /** Returns the value of a numeric key whose range fits into an int. */
    int integer(String key) {
        return Math.toIntExact(number(key));
    }

    /** Returns the value of a boolean key. */
    boolean isOn(String key) {
        return text(key).equals("true");
    }

    /** Returns the non-empty items of a comma-separated list. A backslash makes a comma part of its item. */
    List<String> list(String key) {
        List<String> items = new ArrayList<>();
        for (String item : LIST_SEPARATOR.split(text(key), -1)) {
            if (!item.isBlank()) {
                items.add(item.strip().replace("\\,", ","));
            }
        }
        return List.copyOf(items);
    }

    /** Returns the non-empty items of a list that is separated by semicolons or newlines. */
    List<String> lines(String key) {
        return LINE_SEPARATOR
                .splitAsStream(text(key))
                .map(TextFile::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** Returns the enabled listeners, sorted by name. */
    public List<Listener> listeners() {
        List<Listener> listeners = new ArrayList<>();
        for (String name : names("listeners")) {
            if (get(ListenerKeys.ENABLED.named(name))) {
                listeners.add(new Listener(
                        name,
                        get(ListenerKeys.TYPE.named(name)),
                        get(ListenerKeys.HOST.named(name)),
                        get(ListenerKeys.PORT.named(name)),
                        get(ListenerKeys.PATHS.named(name))));
            }
        }
        return List.copyOf(listeners);
    }

    /** Returns the names of the entries in a section such as {@code listeners} or {@code bridges}. */
    public SortedSet<String> names(String section) {
        return names(
                section,
                values.subMap(section + '.', section + (char) ('.' + 1)).keySet());
    }

    static SortedSet<String> names(String section, Set<String> keys) {
        SortedSet<String> names = new TreeSet<>();
        for (String key : keys) {
            if (key.startsWith(section + ".")) {
                names.add(entryOf(key).substring(section.length() + 1));
            }
        }
        return names;
    }

    /** Returns the first two levels of a key, such as {@code sinks.alarms}. Options have more than one further level. */
    public static String entryOf(String key) {
        int end = key.indexOf('.', key.indexOf('.') + 1);
        return end < 0 ? key : key.substring(0, end);
    }

    /** Returns the names of all keys, including those of each listener and bridge. */
    public Set<String> keys() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Returns where the value of a key comes from, for messages. */
    public String source(Key<?> key) {
        return String.valueOf(source(key.name()));
    }

    /** Returns whether a key was set explicitly, rather than by a default. */
    public boolean isSet(Key<?> key) {
        return isSet(key.name());
    }

    /** Returns whether the key with this name was set explicitly, rather than by a default. */
    public boolean isSet(String key) {
        Value value = values.get(key);
        return value != null && !value.isDefault();
    }

    /** Returns where the value of a key comes from, or null for an unknown key. */
    public @Nullable String source(String key) {
        Value value = values.get(key);
        return value == null ? null : value.source();
    }

    /**
     * Creates the error for an invalid value or an invalid part of one.
     *
     * @param expected a description of the allowed values
     */
    public ConfigurationException notAllowed(Key<?> key, String value, String expected) {
        return new ConfigurationException(key + ": '" + SettingMask.secrets(key.name(), value) + "' (from "
                + source(key) + ") is not allowed; expected " + expected);
    }

    /** Creates the error for a key whose file cannot be used. */
    public ConfigurationException unusable(Key<?> key, UnusableFileException error) {
        return new ConfigurationException(
                key + ": '" + text(key) + "' (from " + source(key) + ") cannot be used: " + error.getMessage());
    }

    /**
     * A key as the REST API shows it.
     *
     * @param value the effective value, with secret keys and the credentials of URLs masked
     * @param source a file, an environment variable, {@code --set}, {@code default} or a runtime override
     * @param defaultValue the default, or the empty string if there is none
     * @param changeable whether the key accepts a runtime override
     * @param meaning the one-line description
     * @param unit the unit of a bare number, such as {@code seconds}, or the empty string
     * @param choices the allowed values, or an empty list if they cannot be enumerated
     */
    public record Entry(
            String key,
            String value,
            String source,
            String defaultValue,
            boolean changeable,
            String meaning,
            String unit,
            List<String> choices) {}

    /** Returns all keys as the role {@code operate} sees them. Other roles need {@link SettingMask#secrets} too. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        values.forEach((key, value) -> {
            Setting setting = Settings.find(key);
            entries.add(new Entry(
                    key,
                    shown(setting, key, value, SettingMask::credentials),
                    value.source(),
                    setting == null || setting.defaultValue() == null ? "" : setting.defaultValue(),
                    isChangeable(key),
                    setting == null ? "" : setting.description(),
                    setting == null ? "" : setting.range().unit().label(),
                    setting == null ? List.of() : setting.choices()));
        });
        return entries;
    }

    /** Returns a key's value for display, with secrets masked, or null if the key has none. */
    public @Nullable String shown(String key) {
        Value value = values.get(key);
        return value == null ? null : shown(Settings.find(key), key, value);
    }

    /** Returns whether this key accepts a runtime override. */
    public static boolean isChangeable(String key) {
        return Settings.reloadingOf(key) == Setting.Reloading.FILE_OR_OVERRIDE;
    }

    /** Returns whether a reload of the file applies changes to this key. */
    public static boolean isReloadable(String key) {
        return Settings.reloadingOf(key) != Setting.Reloading.NONE;
    }

    /** Returns a text that changes with a key's value, and with the path of its secret file. Secrets are not masked. */
    public String fingerprint(String key) {
        Path file = secretFile(key);
        return file == null ? text(key) : text(key) + "\n" + file;
    }

    /** Returns the {@link #fingerprint} of each key that starts with a prefix, to detect a change. */
    public Map<String, String> section(String prefix) {
        Map<String, String> texts = new TreeMap<>();
        values.subMap(prefix, prefix + Character.MAX_VALUE).forEach((key, value) -> texts.put(key, fingerprint(key)));
        return texts;
    }

    /** Returns one line per key in the form {@code key = value # source}, with secrets masked. */
    public String describe() {
        StringBuilder text = new StringBuilder();
        values.forEach((key, value) ->
                text.append(line(Settings.find(key), key, value)).append('\n'));
        return text.toString();
    }

    static String line(@Nullable Setting setting, String key, Value value) {
        return key + " = " + shown(setting, key, value) + "  # " + value.source();
    }

    private static String shown(@Nullable Setting setting, String key, Value value) {
        return shown(setting, key, value, SettingMask::secrets);
    }

    private static String shown(@Nullable Setting setting, String key, Value value, BinaryOperator<String> mask) {
        boolean isSecret =
                setting != null && setting.isSecret() && !value.text().isEmpty();
        return isSecret ? MASK : mask.apply(key, value.text());
    }

    /**
     * Returns the requested changes without those that only send back a masked value, so that the secret stays.
     *
     * @throws ConfigurationException if a changed value still contains a mask
     */
    public Map<String, String> withoutMaskedValues(Map<String, String> requested) {
        Map<String, String> changes = new TreeMap<>();
        requested.forEach((key, given) -> {
            Setting setting = Settings.find(key);
            Value now = values.get(key);
            String text = TextFile.strip(given);
            if (now != null && text.equals(now.text())) {
                changes.put(key, given);
            } else if (now == null
                    || !(text.equals(shown(key)) || text.equals(shown(setting, key, now, SettingMask::credentials)))) {
                if (setting != null && setting.isSecret() ? text.equals(MASK) : SettingMask.isMasked(key, text)) {
                    throw new ConfigurationException(key + ": the value contains the mask " + MASK
                            + "; send the whole value with its secrets, or omit the key to keep it");
                }
                changes.put(key, given);
            }
        });
        return changes;
    }

    /** Returns a copy without the keys of an entry, such as {@code listeners.web}. */
    public Configuration without(String entry) {
        SortedMap<String, Value> all = new TreeMap<>(values);
        all.keySet().removeIf(key -> key.startsWith(entry + "."));
        return new Configuration(all, warnings, overriding);
    }

    /**
     * Loads the configuration with other runtime overrides, from the file's content as it was read. Edits of the file since
     * then do not apply, but the files of secrets are read again.
     */
    public Configuration withOverrides(Map<String, String> overrides) {
        return overriding.apply(overrides);
    }
}
