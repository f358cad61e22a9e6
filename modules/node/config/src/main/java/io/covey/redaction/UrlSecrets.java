package io.covey.redaction;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a URL that can hold a secret: the user info, the path and the query values of an HTTP URL, and the JDBC
 * properties that are not known to be harmless. Malformed URLs are handled too, because error messages quote them.
 */
public final class UrlSecrets {
    private static final Pattern FIRST_PARAMETER = Pattern.compile("[?;][\\w.-]+=");
    private static final Pattern HOSTS = Pattern.compile("(?:[\\w.-]*+|\\[[^]]*+])(?::\\d++)?(?:[/?#,]|$)");
    private static final Pattern QUERY_VALUE = Pattern.compile("[?&#](?:[\\w.-]++=)?+([^&]+)");
    private static final Pattern JDBC_SECRET =
            Pattern.compile("(?i)[?&;(][\\w.-]{0,40}(?:pass|pwd|secret|token|credential|key(?==))[\\w.-]*=([^&]+)");

    private static final Pattern JDBC_PROPERTY = Pattern.compile("(?i)[?&;(](?!(?:user|host|port|type|ssl[-_]?mode"
            + "|sslrootcert|currentSchema|targetServerType|ApplicationName|prepareThreshold|\\w*Timeout)="
            + "|(?![\\w.-]*(?:pass|pwd))[\\w.-]+=(?:true|false)(?:&|$))[\\w.-]+=([^&]+)");
    private static final Pattern PATH = Pattern.compile("(?:[^/?#]*?://)?+[^/?#]*+/([^?#]+)");

    private final String url;
    private final List<Range> secrets = new ArrayList<>();

    private @Nullable Range path;

    private record Range(int start, int end) {}

    /** Finds all parts of a URL that can hold a secret. */
    public UrlSecrets(String url) {
        this(url, true);
    }

    private UrlSecrets(String url, boolean all) {
        this.url = url;
        boolean isJdbc = url.startsWith("jdbc:");
        int from = findUserInfo(all);
        Matcher found = PATH.matcher(url).region(from, url.length());
        if (all && !isJdbc && found.lookingAt()) {
            path = new Range(found.start(1), found.end(1));
            secrets.add(path);
            from = found.end(1);
        }
        Matcher value = (isJdbc ? all ? JDBC_PROPERTY : JDBC_SECRET : QUERY_VALUE).matcher(url);
        value.region(from, url.length());
        while (value.find()) {
            secrets.add(new Range(value.start(1), value.end(1)));
        }
    }

    /** Finds only the password, the query values of an HTTP URL, and the JDBC properties named like a secret. */
    static UrlSecrets credentialsOf(String url) {
        return new UrlSecrets(url, false);
    }

    /** Finds all parts that can hold a secret, except the path. */
    static UrlSecrets exceptPath(String url) {
        UrlSecrets found = new UrlSecrets(url);
        found.secrets.remove(found.path);
        return found;
    }

    /** Returns the index after the user info. An unescaped password may contain any of {@code @/?#}. */
    private int findUserInfo(boolean withUserName) {
        Matcher parameter = FIRST_PARAMETER.matcher(url);
        int at = url.lastIndexOf('@', parameter.find() ? parameter.start() : url.length());
        int slashes = url.indexOf("://");
        int start = slashes < 0 || slashes > at ? 0 : slashes + "://".length();
        if (at < 0 || HOSTS.matcher(url).region(start, url.length()).lookingAt()) {
            return 0;
        }
        int colon = url.indexOf(':', start);
        boolean hasPassword = colon >= 0 && colon + 1 < at;
        secrets.add(new Range(hasPassword && !withUserName ? colon + 1 : start, at));
        return at;
    }

    /** Returns the URL with each secret replaced by asterisks. */
    public String masked() {
        StringBuilder masked = new StringBuilder();
        int from = 0;
        for (Range secret : secrets) {
            masked.append(url, from, secret.start).append(SecretMask.MASK);
            from = secret.end;
        }
        return masked.append(url, from, url.length()).toString();
    }

    /** Masks the URL's secrets in another text, such as a driver's error message. */
    public String maskIn(String text) {
        SecretMask mask = new SecretMask();
        addTo(mask);
        return mask.maskIn(text.replace(url, masked()));
    }

    /** Adds the URL's secrets to a mask, in their encoded and their decoded form. */
    public void addTo(SecretMask mask) {
        for (Range secret : secrets) {
            String value = url.substring(secret.start, secret.end);
            for (String form : List.of(value, decoded(value))) {
                if (secret.equals(path)) {
                    mask.addText("/" + form);
                } else if (url.startsWith("@", secret.end)) {
                    mask.addUserInfo(form);
                } else {
                    mask.add(form);
                }
            }
        }
    }

    private static String decoded(String value) {
        try {
            return URLDecoder.decode(value, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notEncoded) {
            return value;
        }
    }
}
