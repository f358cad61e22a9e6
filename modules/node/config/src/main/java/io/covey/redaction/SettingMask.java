package io.covey.redaction;

import static io.covey.redaction.SecretMask.MASK;

import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Masks the parts of a setting's value that can hold a secret, for keys that are not secret as a whole. The last level
 * of the key decides, so that a new URL, header or body is covered by its name. Masking twice changes nothing.
 */
public final class SettingMask {
    /** Finds URLs inside the values of keys that are not URL keys. */
    private static final Pattern URL = Pattern.compile("\\b(?:jdbc:|[A-Za-z]\\w{0,20}://)\\S+");

    private static final Pattern LINE_SEPARATOR = Pattern.compile("[;\\n\\r]");
    private static final Pattern NAMED_VALUE = Pattern.compile("\\s*([\\w.-]+\\s*[:=]\\s*)(.*)");
    private static final Pattern ONLY_PLACEHOLDERS = Pattern.compile("(?:\\s|\\$\\{[\\w.]*+})*+");

    private enum Kind {
        URL("(?!redirect-).*url|proxy", text -> new UrlSecrets(text).masked()),
        ADDRESSES("address|servers", text -> inUrls(text.replaceFirst("(?s).*@", MASK + "@"), UrlSecrets::new)),
        HEADERS("headers", text -> namedValues(text, ':')),
        PROPERTIES("properties", text -> namedValues(text, '=')),
        TEXT("body|payload", SettingMask::whole),
        /** Some services take a token as the user name. */
        USER_NAME("user-name", SettingMask::whole),
        SQL("sql|statement|(.*-)?query", SqlLiterals::masked),
        /** Every token names the issuer, so its path is public. */
        ISSUER("issuer", text -> inUrls(text, UrlSecrets::exceptPath)),
        OTHER(".*", text -> inUrls(text, UrlSecrets::credentialsOf));

        // Patterns and these functions are immutable.
        @SuppressWarnings("ImmutableEnumChecker")
        private final UnaryOperator<String> mask;

        private final Pattern lastLevel;

        Kind(String lastLevel, UnaryOperator<String> mask) {
            this.lastLevel = Pattern.compile(lastLevel);
            this.mask = mask;
        }

        static Kind of(String key) {
            String last = key.substring(key.lastIndexOf('.') + 1);
            return Arrays.stream(values())
                    .filter(kind -> kind.lastLevel.matcher(last).matches())
                    .findFirst()
                    .orElse(OTHER);
        }
    }

    private SettingMask() {}

    /** Masks everything that can be a secret, for logs, error messages and the roles below {@code operate}. */
    public static String secrets(String key, String text) {
        return text.isEmpty() ? text : Kind.of(key).mask.apply(text);
    }

    /** Returns a mask for the errors of a target or a parser, which may quote what {@link #secrets} masks in these settings. */
    public static SecretMask forErrors(Map<String, String> settings) {
        SecretMask mask = new SecretMask();
        settings.forEach((key, text) -> {
            switch (Kind.of(key)) {
                case URL -> new UrlSecrets(text).addTo(mask);
                case HEADERS ->
                    LINE_SEPARATOR
                            .splitAsStream(text)
                            .forEach(line -> mask.addText(
                                    line.substring(line.indexOf(':') + 1).strip()));
                case TEXT -> mask.addText(text);
                case USER_NAME -> mask.addUnlessOrdinary(text);
                case SQL -> SqlLiterals.addTo(mask, text);
                case ADDRESSES, PROPERTIES, ISSUER, OTHER -> {} // no target is sent these as they are
            }
        });
        return mask;
    }

    /** Masks only the credentials of URLs, for the role {@code operate}, which has to edit the rest. */
    public static String credentials(String key, String text) {
        return Kind.of(key) == Kind.URL
                ? UrlSecrets.credentialsOf(text).masked()
                : inUrls(text, UrlSecrets::credentialsOf);
    }

    /** Masks a value that does not fit its key, and may have been meant for any other. */
    public static String misplaced(String key, String text) {
        return inUrls(secrets(key, text), UrlSecrets::new);
    }

    /** Returns whether a value has a mask in a place where it cannot be meant literally. */
    public static boolean isMasked(String key, String text) {
        return switch (Kind.of(key)) {
            case URL, ADDRESSES, HEADERS, PROPERTIES -> text.contains(MASK);
            case TEXT, USER_NAME -> text.equals(MASK);
            case SQL, ISSUER, OTHER -> false;
        };
    }

    private static String inUrls(String text, Function<String, UrlSecrets> secrets) {
        return URL.matcher(text)
                .replaceAll(url ->
                        Matcher.quoteReplacement(secrets.apply(url.group()).masked()));
    }

    private static String whole(String text) {
        return ONLY_PLACEHOLDERS.matcher(text).matches() ? text : MASK;
    }

    private static String namedValues(String lines, char separator) {
        return LINE_SEPARATOR
                .splitAsStream(lines)
                .filter(line -> !line.isBlank())
                .map(line -> {
                    Matcher pair = NAMED_VALUE.matcher(line);
                    boolean isPair =
                            pair.matches() && (separator == '=' || pair.group(1).indexOf(separator) > 0);
                    return isPair ? pair.group(1) + whole(pair.group(2)) : MASK;
                })
                .collect(Collectors.joining("; "));
    }
}
