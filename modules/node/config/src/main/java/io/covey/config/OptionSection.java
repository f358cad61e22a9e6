package io.covey.config;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The free-form section {@code options} of a plugin or a sink. A value gets its type when it is read, and the methods
 * throw a {@link ConfigurationException} if it is missing or invalid. An empty value counts as not set. Thread-safe.
 */
public final class OptionSection {
    private static final Pattern SECTION = Pattern.compile("(plugins|sinks)\\.[a-z0-9][a-z0-9-]*\\.options");
    private static final Pattern KEY = Pattern.compile(SECTION.pattern() + "\\.[\\w-][\\w.-]{0,199}");
    private static final Setting OF_PLUGIN = setting(Setting.Type.OPTION, Setting.Range.NONE, false);
    private static final Setting OF_SINK = setting(Setting.Type.OPTION, Setting.Range.NONE, true);
    private static final String FILE = "-file";

    private final Configuration configuration;
    private final String prefix;
    private final Key<?> anchor;
    private final SortedSet<String> keys = new TreeSet<>();
    private final Set<String> read = ConcurrentHashMap.newKeySet();
    private final Set<String> secrets = ConcurrentHashMap.newKeySet();

    /** @param anchor a key of the plugin or sink, whose source locates the section if an option is missing */
    public OptionSection(Configuration configuration, Key<?> anchor) {
        this.configuration = configuration;
        this.anchor = anchor;
        this.prefix = Configuration.entryOf(anchor.name()) + ".options.";
        for (String key : configuration.section(prefix).keySet()) {
            if (!configuration.text(key).isEmpty()) {
                keys.add(key.substring(prefix.length()));
            }
        }
    }

    private static Setting setting(Setting.Type type, Setting.Range range, boolean reloadable) {
        return new Setting(
                "options",
                type,
                "",
                List.of(),
                range,
                "an option that a plugin defines; masked, because it may be a secret",
                Setting.EquivalentNames.NONE,
                false,
                reloadable ? Setting.Reloading.FILE_OR_OVERRIDE : Setting.Reloading.NONE,
                "");
    }

    /** Returns whether a full key is an option of a plugin or a sink. */
    public static boolean isOption(String key) {
        return KEY.matcher(key).matches();
    }

    static boolean isSection(String key) {
        return SECTION.matcher(key).matches();
    }

    /** Returns the definition of a full key, or null if it is not an option. */
    static @Nullable Setting find(String key) {
        if (!isOption(key)) {
            return null;
        }
        return key.startsWith(SinkKeys.SECTION) ? OF_SINK : OF_PLUGIN;
    }

    /** Returns the keys that are set, without the section's prefix. */
    public Set<String> keys() {
        return Collections.unmodifiableSet(keys);
    }

    private boolean readIfSet(String key) {
        read.add(key);
        return keys.contains(key);
    }

    public String string(String key) {
        if (!readIfSet(key)) {
            throw invalid(key, "a string");
        }
        return configuration.text(prefix + key);
    }

    public String string(String key, String defaultValue) {
        return readIfSet(key) ? string(key) : defaultValue;
    }

    public int integer(String key, int defaultValue, int min, int max) {
        return readIfSet(key)
                ? Integer.parseInt(normalized(key, Setting.Type.NUMBER, new Setting.Range(min, max, Unit.NONE)))
                : defaultValue;
    }

    public boolean bool(String key, boolean defaultValue) {
        return readIfSet(key)
                ? Boolean.parseBoolean(normalized(key, Setting.Type.SWITCH, Setting.Range.NONE))
                : defaultValue;
    }

    private String normalized(String key, Setting.Type type, Setting.Range range) {
        return setting(type, range, false).check(prefix + key, string(key), source(key));
    }

    /** Reads a duration. It needs a unit, because no reference states that of a bare number. */
    public Duration duration(String key, Duration defaultValue) {
        if (!readIfSet(key)) {
            return defaultValue;
        }
        BigInteger micros = Unit.MICROSECONDS.parse(string(key));
        if (micros == null
                || micros.signum() < 0
                || micros.bitLength() >= Long.SIZE
                || micros.signum() > 0 && Unit.NONE.parse(string(key)) != null) {
            throw invalid(key, "a duration with a unit: us, ms, s, m, h, d");
        }
        return Unit.MICROSECONDS.toDuration(micros.longValue());
    }

    public List<String> list(String key) {
        return readIfSet(key) ? configuration.list(prefix + key) : List.of();
    }

    /** Returns the value of {@code KEY}, or the line in the file that {@code KEY-file} names. Blocks on disk I/O. */
    public String secret(String key) {
        secrets.add(key);
        if (readIfSet(key) == readIfSet(key + FILE)) {
            throw invalid(key, "either " + key + ", or " + key + FILE + " with the path of a file that contains it");
        }
        return keys.contains(key) ? string(key) : secretInFile(key + FILE);
    }

    private String secretInFile(String key) {
        if (source(key).equals(Configuration.RUNTIME_OVERRIDE)) { // an operator could have any file sent to a target
            throw invalid(key, "the secret itself; only the configuration file or the environment may name its file");
        }
        try {
            List<String> lines = Secret.lines(Path.of(normalized(key, Setting.Type.PATH, Setting.Range.NONE)));
            if (lines.size() != 1) {
                throw invalid(key, "a file with a single line, not " + lines.size());
            }
            return lines.get(0);
        } catch (IOException unreadable) {
            throw invalid(key, "a readable file: " + TextFile.reason(unreadable));
        }
    }

    /** Creates the error for a key that is missing, or whose value is not allowed. */
    public ConfigurationException invalid(String key, String expected) {
        String given = !keys.contains(key) && secrets.contains(key) ? key + FILE : key;
        if (!keys.contains(given)) {
            return new ConfigurationException(
                    prefix + key + ": missing (" + anchor + " is from " + configuration.source(anchor) + "); expected "
                            + expected + (keys.isEmpty() ? "" : "; the keys that are set: " + String.join(", ", keys)));
        }
        return new ConfigurationException(
                prefix + given + ": " + (secrets.contains(key) ? "a secret value" : "the value") + " (from "
                        + source(given) + ") is not allowed; expected " + expected);
    }

    /** Rejects the first key that is set but has not been read, since it would have no effect. */
    public void rejectUnread() {
        for (String key : keys) {
            if (!read.contains(key)) {
                throw new ConfigurationException("unknown key '" + prefix + key + "' (from " + source(key) + "); "
                        + (read.isEmpty()
                                ? Configuration.entryOf(prefix) + " has no options"
                                : "the plugin reads only " + String.join(", ", new TreeSet<>(read))));
            }
        }
    }

    private String source(String key) {
        return String.valueOf(configuration.source(prefix + key));
    }
}
