package io.covey.auth.sql;

import io.covey.access.CertificateAttributes;
import io.covey.auth.provider.AuthRequest;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A configured query with placeholders for client properties. The values are bound as parameters and never concatenated
 * into the SQL.
 *
 * @param text the SQL with {@code ?} for each placeholder
 * @param placeholders their names in order; certificate fields are in braces
 */
public record SqlQuery(String text, List<String> placeholders) {
    private static final String PASSWORD = "P";

    /** Maps EMQX's {@code ${}} placeholder names to Covey's. */
    private static final Map<String, String> FOREIGN =
            Map.of("username", "u", "clientid", "c", "password", PASSWORD, "peerhost", "a", "cert_common_name", "{cn}");

    private static final String PLACEHOLDER = "%([ucaP])(?![A-Za-z0-9_])|%\\{([^{}]+)}|\\$\\{([^{}]+)}";
    private static final Pattern ONE = Pattern.compile(PLACEHOLDER);

    /** Matches the relevant tokens: quoted text, a comment, a placeholder, or another program's parameter syntax. */
    private static final Pattern TOKEN = Pattern.compile(
            "'(?:[^']|'')*+'|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*.*?\\*/|" + PLACEHOLDER + "|\\?|\\$\\d",
            Pattern.DOTALL);

    /**
     * Parses the query of a configuration key.
     *
     * @throws ConfigurationException if it is invalid
     */
    public static SqlQuery of(Configuration configuration, Key<String> key) {
        String written = configuration.text(key);
        StringBuilder text = new StringBuilder();
        List<String> placeholders = new ArrayList<>();
        Matcher token = TOKEN.matcher(written);
        while (token.find()) {
            String found = token.group();
            boolean isQuoted = found.startsWith("'") || found.startsWith("\"");
            Matcher placeholder = ONE.matcher(isQuoted ? found.substring(1, found.length() - 1) : found);
            if (placeholder.matches()) {
                placeholders.add(name(placeholder, configuration, key));
                token.appendReplacement(text, "?");
            } else if (isQuoted && placeholder.reset().find()) {
                throw configuration.notAllowed(
                        key,
                        found,
                        placeholder.group() + " outside of quotes; 'dev-' || %c concatenates strings in PostgreSQL, and"
                                + " concat('dev-', %c) in MariaDB and MySQL");
            } else if (found.equals("?") || found.matches("\\$\\d")) {
                throw configuration.notAllowed(key, found, "%u for the user name and %c for the client id");
            } else {
                token.appendReplacement(text, Matcher.quoteReplacement(found));
            }
        }
        token.appendTail(text);
        if (placeholders.stream().allMatch(PASSWORD::equals)) {
            throw configuration.notAllowed(
                    key, written, "a query with %u for the user name or %c for the client id in it");
        }
        return new SqlQuery(text.toString(), List.copyOf(placeholders));
    }

    private static String name(Matcher placeholder, Configuration configuration, Key<String> key) {
        if (placeholder.group(1) != null) {
            return placeholder.group(1);
        }
        if (placeholder.group(2) != null) {
            return "{" + placeholder.group(2) + "}";
        }
        String name = FOREIGN.get(placeholder.group(3));
        if (name == null) {
            throw configuration.notAllowed(
                    key,
                    placeholder.group(),
                    "%u (user name), %c (client id), %P (password), %a (IP address) and %{cn} (of the certificate)");
        }
        return name;
    }

    /** Returns whether the database compares the password itself. */
    boolean hasPassword() {
        return placeholders.contains(PASSWORD);
    }

    /** Returns whether the query returns no row for a wrong password, as far as its text shows. */
    boolean filtersByPassword() {
        Iterator<String> names = placeholders.iterator();
        return PasswordClause.isFilter(TOKEN.matcher(text)
                .replaceAll(token -> token.group().equals("?") && names.next().equals(PASSWORD) ? " ? " : " "));
    }

    /** Returns whether the user name is the only value in the query. */
    boolean hasOnlyUserName() {
        return placeholders.stream().allMatch("u"::equals);
    }

    /** Returns the placeholder values for a client, in order. A missing value is null. */
    List<@Nullable String> values(AuthRequest client) {
        return values(client, client.userName());
    }

    /** Returns the values of the placeholders, with the given name for {@code %u}. */
    List<@Nullable String> values(AuthRequest client, @Nullable String userName) {
        Map<String, String> certificate = CertificateAttributes.of(client.peer().certificate());
        List<@Nullable String> values = new ArrayList<>();
        for (String placeholder : placeholders) {
            values.add(
                    switch (placeholder) {
                        case "u" -> userName;
                        case "c" -> client.clientId();
                        case "a" -> client.host();
                        case "{tenant}" -> client.namespace().tenant();
                        case PASSWORD ->
                            client.connect().password() == null
                                    ? null
                                    : new String(client.password(), StandardCharsets.UTF_8);
                        default -> certificate.get(placeholder.substring(1, placeholder.length() - 1));
                    });
        }
        return values;
    }
}
