package io.covey.observability;

import java.util.regex.Pattern;

/** Removes secrets from client-supplied text before it is logged or returned by the management API. */
public final class Redaction {
    static final String REDACTED = "[redacted]";

    /** A JWT starts with a JSON object in Base64. The dots are optional, since devices truncate long user names. */
    private static final Pattern JWT = Pattern.compile("(?:(?<![A-Za-z0-9])|(?<=%20))eyJ[A-Za-z0-9_.+/=-]{12,}");

    /** User names in the style of Azure IoT Hub and AWS IoT carry credentials as query parameters. */
    private static final Pattern PARAMETER =
            Pattern.compile("(?i)(?<=(?:sig|signature|token|password|secret|key)=)[^&;]+");

    private Redaction() {}

    /** Replaces every JWT in the text. */
    public static String tokens(String text) {
        return text.contains("eyJ") ? JWT.matcher(text).replaceAll(REDACTED) : text;
    }

    /**
     * Returns a user name without JWTs and credential parameters.
     *
     * @param hidden whether the whole name is a secret
     */
    static String userName(String name, boolean hidden) {
        if (hidden && !name.isEmpty()) {
            return REDACTED;
        }
        return tokens(name.indexOf('=') < 0 ? name : PARAMETER.matcher(name).replaceAll(REDACTED));
    }
}
