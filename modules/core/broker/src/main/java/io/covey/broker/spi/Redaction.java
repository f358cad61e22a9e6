package io.covey.broker.spi;

import java.util.Set;
import java.util.regex.Pattern;

/** Removes secrets from client-supplied text before it is logged, audited, published or returned by the REST API. */
public final class Redaction {
    public static final String REDACTED = "[redacted]";

    /** A JWT starts with a JSON object in Base64. The dots are optional, since devices truncate long user names. */
    private static final Pattern JWT = Pattern.compile("(?:(?<![A-Za-z0-9])|(?<=%20))eyJ[A-Za-z0-9_.+/=-]{12,}");

    /** User names in the style of Azure IoT Hub and AWS IoT carry credentials as query parameters. */
    private static final Pattern PARAMETER =
            Pattern.compile("(?i)(?<=(?:sig|signature|token|password|secret|key)=)[^&;]+");

    private static final Pattern QUERY_VALUE = Pattern.compile("(?<=[?&;])([^?&;=]*)=[^&]*");

    private Redaction() {}

    /** Returns a request's URI without JWTs, and without the values of parameters that are not known to be harmless. */
    public static String uri(String uri, Set<String> harmless) {
        return tokens(QUERY_VALUE
                .matcher(uri)
                .replaceAll(found ->
                        harmless.contains(found.group(1)) && !found.group().contains(";") ? "$0" : "$1=" + REDACTED));
    }

    /** Replaces every JWT in the text. */
    public static String tokens(String text) {
        return text.contains("eyJ") ? JWT.matcher(text).replaceAll(REDACTED) : text;
    }

    /**
     * Returns a user name without JWTs and credential parameters.
     *
     * @param hidden whether the whole name is a secret
     */
    public static String userName(String name, boolean hidden) {
        if (hidden && !name.isEmpty()) {
            return REDACTED;
        }
        return tokens(name.indexOf('=') < 0 ? name : PARAMETER.matcher(name).replaceAll(REDACTED));
    }
}
