package io.covey.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The complete configuration: every key with its checked value and its source. Immutable. */
public final class Configuration {
    /**
     * A value and its source: a file, an environment variable, {@code --set} or {@code default}.
     *
     * @param secretFile the file that has nothing but this value; null if there is none
     */
    record Value(String text, String source, @Nullable Path secretFile) {
        Value(String text, String source) {
            this(text, source, null);
        }
    }

    /**
     * A listener for clients.
     *
     * @param port 0 lets the system choose
     * @param paths the URL paths of a listener of type websocket
     */
    public record Listener(String name, String type, String host, int port, List<String> paths) {}

    /** Detects a value that is a URL under a key that does not take one, or not only one. */
    private static final Pattern URL = Pattern.compile("\\b(?:jdbc:|[A-Za-z]\\w{0,20}://)\\S+");

    private final SortedMap<String, Value> values;
    private final List<String> warnings;

    Configuration(Map<String, Value> values, List<String> warnings) {
        this.values = new TreeMap<>(values);
        this.warnings = List.copyOf(warnings);
    }

    /** Warnings about probable mistakes that do not prevent a start, one line each. */
    public List<String> warnings() {
        return warnings;
    }

    /** Returns the value of a key. */
public <T> T get(Key<T> key) { return key.read(this); }

/** Returns a duration in whole seconds. The key's range must fit into an int. */
public int seconds(Key<Duration> key) { return Math.toIntExact(get(key).toSeconds()); }

/** Returns a duration in whole milliseconds. The key's range must fit into an int. */
public int millis(Key<Duration> key) { return Math.toIntExact(get(key).toMillis()); }

/** Returns a duration in whole microseconds. The key's range must fit into an int. */
public int micros(Key<Duration> key) { return Math.toIntExact(TimeUnit.MICROSECONDS.convert(get(key))); }

/** Returns the value in its normalized text form. Secrets are not masked. */
public String text(Key<?> key) { return text(key.name()); }

/** The text of a key, or the empty string if the key is set to nothing. */
    public String text(String key) {
        Value value = values.get(key);
        if (value == null) {
            throw new IllegalArgumentException("no such key: " + key);
        }
        return value.text();
    }

    /** The secret of a key. */
    Secret secret(String key) {
        Value value = values.get(key);
        return new Secret(text(key), value == null ? null : value.secretFile());
    }

    /** The number of a key. */
    public long number(String key) {
        return Long.parseLong(text(key));
    }

    /** The number of a key whose allowed values fit into an int. */
    int integer(String key) {
        return Math.toIntExact(number(key));
    }

    /** Whether a switch is on. */
    boolean isOn(String key) {
        return text(key).equals("true");
    }

    /** The items of a list, without empty ones. */
    List<String> list(String key) {
        List<String> items = new ArrayList<>();
        for (String item : text(key).split(",", -1)) {
            if (!item.isBlank()) {
                items.add(item.strip());
            }
        }
        return List.copyOf(items);
    }

    /** The items of a list whose items may have commas, without empty ones. */
    List<String> lines(String key) {
        return Pattern.compile("[;\\n\\r]")
                .splitAsStream(text(key))
                .map(TextFile::strip)
                .filter(line -> !line.isEmpty())
                .toList();
    }

    /** The enabled listeners, sorted by name. */
    public List<Listener> listeners() {
        List<Listener> listeners = new ArrayList<>();
        for (String name : names("listeners")) {
            if (get(ListenerKeys.ENABLED.named(name))) {
listeners.add(new Listener(name, get(ListenerKeys.TYPE.named(name)), get(ListenerKeys.HOST.named(name)), get(ListenerKeys.PORT.named(name)), get(ListenerKeys.PATHS.named(name))));
            }
        }
        return List.copyOf(listeners);
    }

    /** The names that the operator has given to the entries of a section, such as {@code listeners} or {@code bridges}. */
    public SortedSet<String> names(String section) {
        return names(section, values.keySet());
    }

    static SortedSet<String> names(String section, Set<String> keys) {
        SortedSet<String> names = new TreeSet<>();
        for (String key : keys) {
            if (key.startsWith(section + ".")) {
                names.add(key.substring(section.length() + 1, key.lastIndexOf('.')));
            }
        }
        return names;
    }

    /** All keys, with those of each listener and bridge. */
    public Set<String> keys() {
        return Collections.unmodifiableSet(values.keySet());
    }

    /** Returns where the value of a key comes from, for messages. */
public String source(Key<?> key) { return String.valueOf(source(key.name())); }

/** The source of a key's value, or null for an unknown key. */
    public @Nullable String source(String key) {
        Value value = values.get(key);
        return value == null ? null : value.source();
    }

    /**
     * The mistake that a value, or a part of one, is not allowed.
     *
     * @param takes what the key takes
     */
    public ConfigurationException notAllowed(Key<?> key, String value, String takes) {
        return new ConfigurationException(key + ": '" + withoutCredentials(key.name(), value) + "' (from " + source(key)
                + ") is not allowed; it takes " + takes);
    }

    /** The mistake that the file of this key cannot be used. */
    public ConfigurationException unusable(Key<?> key, UnusableFileException mistake) {
        return new ConfigurationException(
                key + ": '" + text(key) + "' (from " + source(key) + ") cannot be used: " + mistake.getMessage());
    }

    /**
     * A key as an operator sees it.
     *
     * @param value in force; secrets are masked
     * @param source a file, an environment variable, {@code --set}, {@code default} or a change at run time
     * @param defaultValue the empty string if there is none
     * @param changeable whether a running node takes changes
     * @param meaning one line
     */
    public record Entry(
            String key, String value, String source, String defaultValue, boolean changeable, String meaning) {}

    /** All keys as an operator sees them. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>();
        values.forEach((key, value) -> {
            Setting setting = Settings.find(key);
            entries.add(new Entry(
                    key,
                    shown(setting, key, value),
                    value.source(),
                    setting == null || setting.defaultValue() == null ? "" : setting.defaultValue(),
                    isChangeable(key),
                    setting == null ? "" : setting.description()));
        });
        return entries;
    }

    /** Whether a running node takes changes of this key. */
    public static boolean isChangeable(String key) {
        return Settings.isChangeable(key);
    }

    /** One line per key, {@code key = value  # source}, secrets masked. */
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
        boolean masked = setting != null && setting.isSecret() && !value.text().isEmpty();
        return masked ? "****" : withoutCredentials(key, value.text());
    }

    /** Masks the credentials of URLs in a key's value. */
    static String withoutCredentials(String key, String text) {
        if (key.endsWith("url") || key.endsWith(".proxy")) {
            return new UrlSecrets(text).masked();
        }
        return URL.matcher(text).replaceAll(url -> Matcher.quoteReplacement(new UrlSecrets(url.group()).masked()));
    }
}
