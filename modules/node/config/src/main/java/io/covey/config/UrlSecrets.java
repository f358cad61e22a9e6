package io.covey.config;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The credentials inside a URL: the password or token before the {@code @}, every query value of an HTTP URL, and the
 * JDBC properties whose name suggests a secret. Malformed URLs are handled too, because error messages quote them.
 */
public final class UrlSecrets {
    private static final String MASK = "****";

    /** Masking a shorter value inside free text would garble the text. */
    private static final int LENGTH_MIN = 3;

    private static final Pattern FIRST_PARAMETER = Pattern.compile("[?;][\\w.-]+=");
    private static final Pattern HOSTS = Pattern.compile("(?:[\\w.-]*+|\\[[^]]*+])(?::\\d++)?(?:[/?#,]|$)");
    private static final Pattern QUERY_VALUE = Pattern.compile("[?&#](?:[\\w.-]++=)?+([^&]+)");
    private static final Pattern JDBC_SECRET =
            Pattern.compile("(?i)[?&;(][\\w.-]{0,40}(?:pass|pwd|secret|token|credential|key(?==))[\\w.-]*=([^&]+)");

    private final String url;
    private final List<Range> secrets = new ArrayList<>();

    private record Range(int start, int end) {}

    /** Finds the secrets in a URL. */
    public UrlSecrets(String url) {
        this.url = url;
        Matcher value = (url.startsWith("jdbc:") ? JDBC_SECRET : QUERY_VALUE).matcher(url);
        value.region(findUserInfo(), url.length());
        while (value.find()) {
            secrets.add(new Range(value.start(1), value.end(1)));
        }
    }

    /** Returns the index after the user info. An unescaped password may contain any of {@code @/?#}. */
    private int findUserInfo() {
        Matcher parameter = FIRST_PARAMETER.matcher(url);
        int at = url.lastIndexOf('@', parameter.find() ? parameter.start() : url.length());
        int slashes = url.indexOf("://");
        int start = slashes < 0 || slashes > at ? 0 : slashes + "://".length();
        if (at < 0 || HOSTS.matcher(url).region(start, url.length()).lookingAt()) {
            return 0;
        }
        int colon = url.indexOf(':', start);
        boolean hasPassword = colon >= 0 && colon + 1 < at;
        secrets.add(new Range(hasPassword ? colon + 1 : start, at));
        return at;
    }

    /** Returns the URL with each secret replaced by asterisks. */
    public String masked() {
        StringBuilder masked = new StringBuilder();
        int from = 0;
        for (Range secret : secrets) {
            masked.append(url, from, secret.start).append(MASK);
            from = secret.end;
        }
        return masked.append(url, from, url.length()).toString();
    }

    /** Masks the URL's secrets in another text, such as a driver's error message. */
    public String maskIn(String text) {
        List<String> values = new ArrayList<>();
        for (Range secret : secrets) {
            String value = url.substring(secret.start, secret.end);
            values.add(value);
            values.add(decoded(value));
        }
        values.removeIf(value -> value.length() < LENGTH_MIN);
        values.sort(Comparator.comparingInt(String::length).reversed());
        String masked = text.replace(url, masked());
        for (String value : values) {
            masked = masked.replace(value, MASK);
        }
        return masked;
    }

    private static String decoded(String value) {
        try {
            return URLDecoder.decode(value, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return value;
        }
    }
}
