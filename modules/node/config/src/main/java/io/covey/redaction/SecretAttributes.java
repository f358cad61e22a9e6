package io.covey.redaction;

import static io.covey.redaction.SecretMask.MASK;

import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the attributes of users and clients whose names suggest a secret. Masking twice changes nothing. */
public final class SecretAttributes {
    private static final Pattern SECRET_NAME =
            Pattern.compile("(?i).*(passw|passphrase|secret|token|hash|salt|credential"
                    + "|(api|private|access|shared|signing|encryption)[_.-]?key).*|(.*[_.-])?(pass|pwd?|psk)|key|pin");

    /** A value ends at the next pair, because it may contain the separator. */
    private static final Pattern PAIR = Pattern.compile("([\\p{L}\\p{N}_.-]++)=(.*?)(?=; [\\p{L}\\p{N}_.-]++=|$)");

    private SecretAttributes() {}

    public static boolean isSecret(String name) {
        return SECRET_NAME.matcher(name).matches();
    }

    /** Masks the whole value of a secret attribute, and the credentials of a URL in any other. */
    public static String masked(String name, String value) {
        if (isSecret(name)) {
            return MASK;
        }
        return value.contains("://") ? SettingMask.credentials("", value) : value;
    }

    /** Returns whether a value has a mask in a place where it cannot be meant literally. */
    public static boolean isMasked(String name, String value) {
        return isSecret(name) ? value.equals(MASK) : value.contains("://") && value.contains(MASK);
    }

    /** Returns attributes with masked values, sorted by name. */
    public static Map<String, String> masked(Map<String, String> attributes) {
        Map<String, String> masked = new TreeMap<>(attributes);
        masked.replaceAll(SecretAttributes::masked);
        return masked;
    }

    /** Masks the values in a text of the form {@code name=value; name=value}. */
    public static String maskedPairs(String text) {
        return PAIR.matcher(text)
                .replaceAll(
                        pair -> Matcher.quoteReplacement(pair.group(1) + "=" + masked(pair.group(1), pair.group(2))));
    }
}
