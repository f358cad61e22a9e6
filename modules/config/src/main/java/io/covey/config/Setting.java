package io.covey.config;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One configuration key with its type, default and meaning. Parsing, error messages and docs/configuration.md all use it.
 *
 * @param key kebab-case levels joined by dots; {@code *} stands for a name that the operator chooses
 * @param defaultValue the default as the operator would write it, or null if the key has none
 * @param allowed the values of a {@link Type#CHOICE}; the parts of an item of {@link Type#LINES} that may also be written as keys, in their order;
 *     else empty
 * @param min the lowest number allowed
 * @param max the highest number allowed
 * @param unit the unit of a number, or the empty string
 * @param description one line for the operator
 * @param peers the names of this setting in other brokers
 */
record Setting(
        String key,
        Type type,
        @Nullable String defaultValue,
        List<String> allowed,
        long min,
        long max,
        String unit,
        String description,
        Peers peers) {

    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9._-]+");

    /** An IPv6 address has at least two colons, while a host name with a port has one. */
    private static final Pattern IPV6 =
            Pattern.compile("\\[?(?<address>[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*(%[A-Za-z0-9._-]+)?)]?");

    /** A decimal number. It may begin with zeros, and group its digits as in 1_000_000. */
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]+(_[0-9]+)*");

    private static final Pattern QUOTED = Pattern.compile("[“”„‟«»‘’‚].*[“”‟«»‘’]", Pattern.DOTALL);
    private static final Pattern PLAINLY_QUOTED = Pattern.compile("\".*\"|'.*'", Pattern.DOTALL);

    /** Quotation marks round all lines. Inside of a line they stand round its words. */
    private static final Pattern QUOTED_AS_A_WHOLE = Pattern.compile("\"[^\"]*\"|'[^']*'");

    private static final Map<String, String> SWITCHES = Map.of(
            "true", "true", "yes", "true", "on", "true", "1", "true", "false", "false", "no", "false", "off", "false",
            "0", "false");

    /** The type of a value. Values of type SECRET are never shown. */
    enum Type {
        TEXT,
        SECRET,
        NUMBER,
        SWITCH,
        CHOICE,
        HOST,
        PATH,
        LIST,
        /** Texts that may have commas. */
        LINES
    }

    /** The names of a setting in other brokers, or empty strings where they have no such setting. */
    record Peers(String emqx, String hivemq, String mosquitto, String verneMq) {
        private static final Pattern COMMA = Pattern.compile(", ");

        static final Peers NONE = new Peers("", "", "", "");

        /** Whether Mosquitto, EMQX or VerneMQ has this name for the setting. */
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

        /** In a key {@code *} stands for one or more levels. */
        private static boolean isAmong(String keys, String name) {
            return COMMA.splitAsStream(keys)
                    .anyMatch(key -> Pattern.matches("\\Q" + key.replace("*", "\\E.+\\Q") + "\\E", name));
        }
    }

    static Setting text(String key, @Nullable String defaultValue, String description) {
        return of(key, Type.TEXT, defaultValue, List.of(), description);
    }

    static Setting secret(String key, String defaultValue, String description) {
        return of(key, Type.SECRET, defaultValue, List.of(), description);
    }

    static Setting host(String key, String defaultValue, String description) {
        return of(key, Type.HOST, defaultValue, List.of(), description);
    }

    static Setting path(String key, String defaultValue, String description) {
        return of(key, Type.PATH, defaultValue, List.of(), description);
    }

    static Setting list(String key, String defaultValue, String description) {
        return of(key, Type.LIST, defaultValue, List.of(), description);
    }

    static Setting lines(String key, String description) {
        return lines(key, List.of(), description);
    }

    /** A list whose items have parts: words with blanks between them, or keys with values. */
    static Setting lines(String key, List<String> parts, String description) {
        return of(key, Type.LINES, "", parts, description);
    }

    static Setting onOff(String key, boolean defaultValue, String description) {
        return of(key, Type.SWITCH, Boolean.toString(defaultValue), List.of(), description);
    }

    static Setting choice(String key, String defaultValue, List<String> allowed, String description) {
        return of(key, Type.CHOICE, defaultValue, allowed, description);
    }

    static Setting number(
            String key, @Nullable Long defaultValue, long min, long max, String unit, String description) {
        String written = defaultValue == null ? null : Long.toString(defaultValue);
        return new Setting(key, Type.NUMBER, written, List.of(), min, max, unit, description, Peers.NONE);
    }

    static Setting port(String key, @Nullable Long defaultValue, String description) {
        return number(key, defaultValue, 0, 65535, "", description);
    }

    private static Setting of(
            String key, Type type, @Nullable String defaultValue, List<String> allowed, String description) {
        return new Setting(key, type, defaultValue, allowed, 0, 0, "", description, Peers.NONE);
    }

    /** This setting with its names in other brokers. */
    Setting knownAs(String emqx, String hivemq, String mosquitto) {
        return with(new Peers(emqx, hivemq, mosquitto, peers.verneMq()));
    }

    /** This setting with its name in VerneMQ. */
    Setting inVerneMq(String name) {
        return with(new Peers(peers.emqx(), peers.hivemq(), peers.mosquitto(), name));
    }

    private Setting with(Peers names) {
        return new Setting(key, type, defaultValue, allowed, min, max, unit, description, names);
    }

    boolean isList() {
        return type == Type.LIST || type == Type.LINES;
    }

    boolean isSecret() {
        return type == Type.SECRET;
    }

    /** Whether this setting defines the given key, in which {@code *} is replaced by a name. */
    boolean covers(String concrete) {
        if (key.indexOf('*') < 0) {
            return key.equals(concrete);
        }
        return Pattern.matches(key.replace(".", "\\.").replace("*", "[a-z0-9][a-z0-9-]*"), concrete);
    }

    /** Returns the value in its normal form, or throws if it is not allowed. */
    String check(String concreteKey, String value, String source) {
        String normal = normal(unquoted(TextFile.strip(value)));
        if (normal == null) {
            String shown =
                    isSecret() ? "a secret value" : "'" + Configuration.withoutCredentials(concreteKey, value) + "'";
            throw new ConfigurationException(
                    concreteKey + ": " + shown + " (from " + source + ") is not allowed; it takes " + allowedValues());
        }
        return normal;
    }

    /** Returns the value in its normal form, or null if it is not allowed. */
    private @Nullable String normal(String value) {
        return switch (type) {
            case TEXT, SECRET, LIST, LINES -> value;
            case SWITCH -> SWITCHES.get(value.toLowerCase(Locale.ROOT));
            case CHOICE -> {
                String choice = value.toLowerCase(Locale.ROOT).replace('_', '-');
                yield allowed.contains(choice) ? choice : null;
            }
            case HOST -> HOST.matcher(value).matches() ? value : ipv6(value);
            case PATH -> isPath(value) ? value : null;
            case NUMBER -> numberInRange(value);
        };
    }

    /**
     * Removes quotation marks round a value. Typographic ones come with text that was copied from documents. Plain ones stay when
     * {@code docker run --env-file} reads them; a value of type TEXT or SECRET keeps those, since they may be part of it.
     */
    private String unquoted(String value) {
        boolean isWhole =
                switch (type) {
                    case TEXT, SECRET -> false;
                    case LINES -> QUOTED_AS_A_WHOLE.matcher(value).matches();
                    default -> PLAINLY_QUOTED.matcher(value).matches();
                };
        return isWhole ? inside(value) : unquotedText(value);
    }

    /** Removes typographic quotation marks round a text. */
    static String unquotedText(String text) {
        return QUOTED.matcher(text).matches() ? inside(text) : text;
    }

    private static String inside(String quoted) {
        return TextFile.strip(quoted.substring(1, quoted.length() - 1));
    }

    /** Returns an IPv6 address in brackets, so that a port may follow, or null if the value is none. */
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
        if (!NUMBER.matcher(value).matches()) {
            return null;
        }
        try {
            long number = Long.parseLong(value.replace("_", ""));
            return number >= min && number <= max ? Long.toString(number) : null;
        } catch (NumberFormatException tooLong) {
            return null;
        }
    }

    /** The allowed values in words, for error messages and the documentation. */
    String allowedValues() {
        return switch (type) {
            case TEXT, SECRET -> "a text";
            case LIST -> "a list, separated by commas";
            case LINES -> "a list, separated by semicolons or line ends";
            case SWITCH -> "true or false";
            case CHOICE -> "one of " + String.join(", ", allowed);
            case HOST -> "a host name or address, without a port";
            case PATH -> "a path";
            case NUMBER -> "a whole number from " + min + " to " + max + (unit.isEmpty() ? "" : " (" + unit + ")");
        };
    }
}
