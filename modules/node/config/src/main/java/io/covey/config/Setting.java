package io.covey.config;

import io.covey.redaction.SettingMask;
import java.math.BigInteger;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one configuration key. Parsing, error messages and docs/reference/configuration.md are all derived from it.
 *
 * @param key kebab-case levels joined by dots; {@code *} stands for the name of a listener or bridge
 * @param defaultValue the default as an operator would write it, or null if the key has none
 * @param allowed the values of a {@link Type#CHOICE}, or the field names of a {@link Type#LINES} item; otherwise empty
 * @param range the bounds and base unit of a {@link Type#NUMBER}
 * @param peers the names of the equivalent settings in other brokers
 * @param tuning whether the reference lists the key among the tuning keys
 * @param reloading how a running node applies changes; new limits apply to new connections
 * @param remedy what the error for an invalid value adds to the allowed values, or the empty string
 */
record Setting(
        String key,
        Type type,
        @Nullable String defaultValue,
        List<String> allowed,
        Range range,
        String description,
        EquivalentNames peers,
        boolean tuning,
        Reloading reloading,
        String remedy) {
    private static final Pattern ENTRY_NAME = Pattern.compile("[a-z0-9][a-z0-9-]*");

    /** Identity providers name tenants, and clients name groups. Both may use capital letters and underscores. */
    private static final Pattern EXTERNAL_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]+");

    /** An IPv6 address has at least two colons, while a host name with a port has one. */
    private static final Pattern IPV6 =
            Pattern.compile("\\[?(?<address>[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)]?");

    private static final Pattern QUOTED = Pattern.compile("[“”„‟«»‘’‚].*[“”‟«»‘’]", Pattern.DOTALL);
    private static final Pattern PLAINLY_QUOTED = Pattern.compile("\".*\"|'.*'", Pattern.DOTALL);

    /** Matches quotes that enclose the whole value. Quotes inside a value belong to individual words. */
    private static final Pattern QUOTED_AS_A_WHOLE = Pattern.compile("\"[^\"]*\"|'[^']*'");

    private static final Map<String, String> SWITCHES = Map.of(
            "true", "true", "yes", "true", "on", "true", "1", "true", "false", "false", "no", "false", "off", "false",
            "0", "false");

    /** The type of a value. Values of the types SECRET and OPTION are never shown. */
    enum Type {
        TEXT,
        SECRET,
        /** A key of an {@link OptionSection}. */
        OPTION,
        NUMBER,
        SWITCH,
        CHOICE,
        HOST,
        PATH,
        LIST,
        /** A list whose items may contain commas. */
        LINES
    }

    /** How a running node applies a change of a key. */
    enum Reloading {
        /** Only by a restart. */
        NONE,
        /** By a reload of the file. The REST API cannot override the key. */
        FILE,
        /** By a reload of the file, or by a runtime override. */
        FILE_OR_OVERRIDE
    }

    /** The names of the equivalent setting in other brokers. An empty string means that the broker has none. */
    record EquivalentNames(String emqx, String hivemq, String mosquitto, String verneMq) {
        private static final Pattern COMMA = Pattern.compile(", ");

        static final EquivalentNames NONE = new EquivalentNames("", "", "", "");

        /** Returns whether Mosquitto, EMQX or VerneMQ uses this name for the setting. */
        boolean include(String name) {
            return isOfMosquitto(name) || isOfEmqx(name) || isOfVerneMq(name);
        }

        boolean isOfMosquitto(String name) {
            return COMMA.splitAsStream(mosquitto).anyMatch(name::equals);
        }

        boolean isOfEmqx(String name) {
            return isAmong(emqx, name);
        }

        boolean isOfVerneMq(String name) {
            return isAmong(verneMq, name);
        }

        /** Returns whether the name matches one of the keys, in which {@code *} stands for one or more levels. */
        private static boolean isAmong(String keys, String name) {
            return COMMA.splitAsStream(keys)
                    .anyMatch(key -> Pattern.matches("\\Q" + key.replace("*", "\\E.+\\Q") + "\\E", name));
        }
    }

    /** The inclusive bounds of a number, in its base unit. */
    record Range(long min, long max, Unit unit) {
        static final Range NONE = new Range(0, 0, Unit.NONE);
    }

    boolean reloadable() {
        return reloading != Reloading.NONE;
    }

    long min() {
        return range.min();
    }

    long max() {
        return range.max();
    }

    boolean isList() {
        return type == Type.LIST || type == Type.LINES || type == Type.OPTION;
    }

    boolean isSecret() {
        return type == Type.SECRET || type == Type.OPTION;
    }

    /** Returns the values of a choice or a switch, and an empty list for other types. */
    List<String> choices() {
        return type == Type.SWITCH ? List.of("true", "false") : type == Type.CHOICE ? allowed : List.of();
    }

    /**
     * Returns whether this setting defines the given key, which has a listener or bridge name in place of {@code *}.
     */
    boolean covers(String concrete) {
        if (key.indexOf('*') < 0) {
            return key.equals(concrete);
        }
        int star = key.indexOf('*');
        int suffix = key.length() - star - 1;
        int nameEnd = concrete.length() - suffix;
        return nameEnd > star
                && concrete.regionMatches(nameEnd, key, star + 1, suffix)
                && concrete.regionMatches(0, key, 0, star)
                && (hasExternalName() ? EXTERNAL_NAME : ENTRY_NAME)
                        .matcher(concrete)
                        .region(star, nameEnd)
                        .matches();
    }

    private boolean hasExternalName() {
        return key.startsWith(TenantKeys.SECTION + ".")
                || key.startsWith(SharedSubscriptionKeys.Declared.SECTION + ".");
    }

    /** Returns the normalized value, or throws a {@link ConfigurationException} if it is invalid. */
    String check(String concreteKey, String value, String source) {
        String normal = normal(unquoted(TextFile.strip(value)));
        if (normal == null) {
            String shown = isSecret() ? "a secret value" : "'" + SettingMask.misplaced(concreteKey, value) + "'";
            throw new ConfigurationException(concreteKey + ": " + shown + " (from " + source
                    + ") is not allowed; expected " + allowedValues() + (remedy.isEmpty() ? "" : ". " + remedy));
        }
        return normal;
    }

    /** Returns the normalized value, or null if it is invalid. */
    private @Nullable String normal(String value) {
        return switch (type) {
            case TEXT, SECRET, OPTION, LIST, LINES -> value;
            case SWITCH -> SWITCHES.get(value.toLowerCase(Locale.ROOT));
            case CHOICE -> {
                String choice = value.toLowerCase(Locale.ROOT).replace('_', '-');
                if (allowed.contains("true")) { // a switch with a third value keeps its other spellings
                    choice = SWITCHES.getOrDefault(choice, choice);
                }
                yield allowed.contains(choice) ? choice : null;
            }
            case HOST -> HOST.matcher(value).matches() ? value : ipv6(value);
            case PATH -> isPath(value) ? value : null;
            case NUMBER -> numberInRange(value);
        };
    }

    /**
     * Removes enclosing quotes. Typographic quotes come from text pasted from documents, and
     * {@code docker run --env-file} leaves plain quotes in place. TEXT and SECRET values keep plain quotes, which may
     * be part of the value.
     */
    private String unquoted(String value) {
        boolean isWhole = switch (type) {
            case TEXT, SECRET, OPTION -> false;
            case LINES -> QUOTED_AS_A_WHOLE.matcher(value).matches();
            default -> PLAINLY_QUOTED.matcher(value).matches();
        };
        return isWhole ? inside(value) : unquotedText(value);
    }

    /** Removes enclosing typographic quotes. */
    static String unquotedText(String text) {
        return QUOTED.matcher(text).matches() ? inside(text) : text;
    }

    private static String inside(String quoted) {
        return TextFile.strip(quoted.substring(1, quoted.length() - 1));
    }

    /**
     * Returns an IPv6 address in brackets, so that a port can be appended, or null if the value is not an IPv6 address.
     */
    private static @Nullable String ipv6(String value) {
        Matcher parts = IPV6.matcher(value);
        return parts.matches() && value.startsWith("[") == value.endsWith("]")
                ? "[" + parts.group("address") + "]"
                : null;
    }

    private static boolean isPath(String value) {
        try {
            return !Path.of(value).toString().isEmpty() || value.isEmpty();
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private @Nullable String numberInRange(String value) {
        BigInteger number = range.unit().parse(value);
        boolean inRange = number != null
                && number.compareTo(BigInteger.valueOf(min())) >= 0
                && number.compareTo(BigInteger.valueOf(max())) <= 0;
        return inRange ? String.valueOf(number) : null;
    }

    /** Describes the allowed values, for error messages and the reference. */
    String allowedValues() {
        return switch (type) {
            case TEXT, SECRET, OPTION -> "a string";
            case LIST -> "a list, separated by commas";
            case LINES -> "a list, separated by semicolons or newlines";
            case SWITCH -> "true or false";
            case CHOICE -> "one of " + String.join(", ", allowed);
            case HOST -> "a host name or address, without a port";
            case PATH -> "a path";
            case NUMBER ->
                "a whole number from " + min() + " to " + max()
                        + (range.unit() == Unit.NONE ? "" : " (" + range.unit().label() + ")")
                        + range.unit().suffixHint();
        };
    }
}
