package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationLoader;
import io.covey.it.CoveyCommand;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Generates settings with markers in place of secrets. The names and descriptions of the declared keys say what they
 * can hold, and {@code covey check} decides which of them fit together.
 */
@NullMarked
final class MarkedSettings {
    /** Starts every marker. The rest names the key and the part of its value. */
    static final String MARKER = "Xq7";

    private static final Pattern SECRET_NAME =
            Pattern.compile(".*(password|secret|token|authorization|credentials|user-name|api-key)");
    /** Browsers are sent to these. */
    private static final Set<String> PUBLIC_URLS = Set.of("management.oidc.redirect-url", "listeners.tcp.paths");

    /** What {@code covey check} has printed, by the setting that was tried. */
    final Map<String, String> checks = new LinkedHashMap<>();

    /** Returns all declared keys with the values that the role operate would see if each had some text. */
    static List<Configuration.Entry> declared(Map<String, String> base) {
        Configuration loaded = ConfigurationLoader.load(base, "the test");
        Map<String, String> texts = new HashMap<>();
        loaded.keys().forEach(key -> texts.put(key, "text"));
        return loaded.with(texts, "the test").entries();
    }

    /** Returns valid and invalid values with markers, or none if the key cannot hold a secret. */
    static List<String> valuesOf(Configuration.Entry entry, String address) {
        String key = entry.key();
        String about = key + " " + entry.meaning();
        boolean isText = entry.choices().isEmpty()
                && entry.unit().isEmpty()
                && !entry.defaultValue().matches("\\d+");
        List<String> shapes = new ArrayList<>();
        if (entry.value().equals("****") || (isText && SECRET_NAME.matcher(key).matches())) {
            shapes.addAll(List.of("~", "~\u0007"));
        } else if (!isText || key.matches(".*[.-]file") || PUBLIC_URLS.contains(key)) {
            return List.of();
        } else if (key.endsWith("issuer")) {
            shapes.addAll(List.of(
                    "http://~User:~Password@HOST/realm", "http://~Token@HOST/?key=~Query", "htp://~Token@HOST"));
        } else if (key.endsWith("proxy")) {
            shapes.addAll(List.of("http://~User:~Password@HOST", "~User:~Password@HOST/~Path"));
        } else if (key.endsWith("url") || entry.meaning().matches("(\\w+: )?(the )?(\\w+ )?URL\\b.*")) {
            shapes.addAll(List.of(
                    "http://~User:~Password@HOST/hooks/~Path?code=~Query",
                    "jdbc:postgresql://HOST/db?password=~Password&options=~Option",
                    "jdbc:mariadb://HOST/db?sslMode=disable&keyStorePassword=~Password&license=~Option",
                    "jdbc:postgresql://ann:~Password@HOST/db",
                    "htp://HOST/~Path ~Rest",
                    "HOST/~Path",
                    "http://HOST/~Path/${"));
        } else if (key.matches(".*\\.(address|servers)")) {
            shapes.addAll(List.of("HOST,~User:~Password@HOST", "mqtt://~User:~Password@HOST"));
        } else if (about.contains("NAME: VALUE")) {
            shapes.addAll(
                    List.of("X-Api-Key: ~; X-Other: Token ~Word", "~", "Authorization: ~", "A: ~\u0007", "A: ~${"));
        } else if (about.contains("NAME=VALUE")) {
            shapes.addAll(List.of("sasl.oauthbearer.token.endpoint.url=http://HOST/~Path", "ssl.key.password=~", "~"));
        } else if (key.matches(".*\\.(body|payload)")) {
            shapes.addAll(List.of("{\"routing_key\": \"~\", \"at\": \"${payload}\"}", "{\"key\": ~", "~ ${"));
        } else if (key.matches(".*[.-](statement|query)")) {
            shapes.addAll(List.of(
                    "INSERT INTO t VALUES ('~', ${topic})",
                    "SELECT hash || '~' FROM t WHERE u = ${username}",
                    "INSERT INTO t VALUES ('', '~', $$~Dollar$$, E'\\'~Escaped', ${topic})"));
        } else if (key.endsWith(".sql")) {
            shapes.addAll(
                    List.of("SELECT '~' '~Next' FROM \"in\"", "SELECT regex_match(topic, '(~') AS a FROM \"in\""));
        }
        String marker = MARKER + key.replaceAll("\\W", "_");
        return shapes.stream()
                .map(shape -> shape.replace("~", marker).replace("HOST", address))
                .toList();
    }

    /**
     * Tries all values of the keys that start with a prefix, and keeps the first valid one of each key.
     *
     * @param base valid settings
     * @param without keys that keep their value
     */
    Map<String, String> mark(Map<String, String> base, String prefix, String address, String... without) {
        Map<String, String> marked = new LinkedHashMap<>(base);
        CoveyCommand.Result unmarked = check(base);
        assertThat(unmarked.status()).as(unmarked.output()).isZero();
        for (Configuration.Entry entry : declared(base)) {
            if (entry.key().startsWith(prefix)
                    && !List.of(without).contains(entry.key().substring(prefix.length()))) {
                List<String> valid = valuesOf(entry, address).stream()
                        .filter(value -> isValid(marked, entry.key(), value))
                        .toList();
                valid.stream().findFirst().ifPresent(value -> marked.put(entry.key(), value));
            }
        }
        return marked;
    }

    private boolean isValid(Map<String, String> base, String key, String value) {
        Map<String, String> settings = new LinkedHashMap<>(base);
        settings.put(key, value);
        CoveyCommand.Result result = check(settings);
        checks.put("covey check " + checks.size() + " of " + key, result.output());
        return result.status() == 0;
    }

    private static CoveyCommand.Result check(Map<String, String> settings) {
        List<String> command = new ArrayList<>(List.of("check", "--config=/dev/null"));
        settings.forEach((name, text) -> command.add("--set=" + name + "=" + text));
        return CoveyCommand.attempt("", command);
    }
}
