package io.covey.auth.oidc;

import io.covey.auth.grant.ManagementRole;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.HttpKeys;
import io.covey.config.Key;
import io.covey.config.ManagementKeys;
import io.covey.config.OidcKeys;
import io.covey.config.Secret;
import io.covey.config.TextFile;
import io.covey.outbound.HttpSettings;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The validated section {@code management.oidc}. Reading it starts no thread and contacts no server. */
public final class OidcSettings {
    /** The path of the redirect URL, below that of the dashboard. */
    public static final String CALLBACK_PATH = "/auth/callback";

    private static final int TOKEN_FILE_BYTES_MAX = 1 << 16;

    private static final HttpKeys HTTP =
            new HttpKeys(OidcKeys.ISSUER, OidcKeys.TIMEOUT, OidcKeys.CA_FILE, OidcKeys.PROXY, null);

    /** The most powerful role first. */
    private static final List<Map.Entry<ManagementRole, Key<List<String>>>> ROLES = List.of(
            Map.entry(ManagementRole.OPERATE, OidcKeys.OPERATE),
            Map.entry(ManagementRole.SUPPORT, OidcKeys.SUPPORT),
            Map.entry(ManagementRole.READ, OidcKeys.READ),
            Map.entry(ManagementRole.MONITOR, OidcKeys.MONITOR));

    final Configuration configuration;
    final String issuer;
    final Secret clientSecret;
    final Secret proxyPassword;

    private OidcSettings(Configuration configuration) {
        this.configuration = configuration;
        this.issuer = configuration.get(OidcKeys.ISSUER);
        this.clientSecret = configuration.get(OidcKeys.CLIENT_SECRET);
        this.proxyPassword = configuration.get(OidcKeys.PROXY_PASSWORD);
        if (!proxyPassword.text().isEmpty()
                && !configuration.get(OidcKeys.PROXY).contains("@")) {
            throw configuration.notAllowed(
                    OidcKeys.PROXY,
                    configuration.get(OidcKeys.PROXY),
                    "http://USER@HOST:PORT, because " + OidcKeys.PROXY_PASSWORD + " is set");
        }
        require(OidcKeys.AUDIENCE, "the value of the claim aud, or tokens for other applications would be accepted");
        require(OidcKeys.ROLE_CLAIM, "the name of a claim such as groups; there is no default role");
        if (ROLES.stream().allMatch(role -> configuration.get(role.getValue()).isEmpty())) {
            require(
                    OidcKeys.OPERATE,
                    "at least one value of the role claim here, or in management.oidc.read, support or monitor");
        }
        if (configuration.get(ManagementKeys.TRUST_LOCAL).equals("true")) {
            throw configuration.notAllowed(
                    ManagementKeys.TRUST_LOCAL,
                    "true",
                    "false, because a local proxy would bypass management.oidc.issuer");
        }
        if (isSet(configuration, OidcKeys.CLIENT_SECRET) || isSet(configuration, OidcKeys.REDIRECT_URL)) {
            require(OidcKeys.CLIENT_ID, "the client id that the provider has registered for the dashboard");
        }
        checkUrls();
        ROLES.forEach(role -> rejectSplitNames(role.getValue()));
        try {
            credentials();
        } catch (IOException unreadable) {
            throw new ConfigurationException(OidcKeys.TOKEN_FILE + " (from " + configuration.source(OidcKeys.TOKEN_FILE)
                    + "): cannot read " + configuration.get(OidcKeys.TOKEN_FILE) + ": " + TextFile.reason(unreadable));
        }
    }

    /** Returns the settings, or null if no provider is configured. Throws a {@link ConfigurationException}. */
    public static @Nullable OidcSettings of(Configuration configuration) {
        if (!configuration.get(OidcKeys.ISSUER).isEmpty()) {
            return new OidcSettings(configuration);
        }
        for (Key<?> key : List.of(OidcKeys.AUDIENCE, OidcKeys.ROLE_CLAIM, OidcKeys.CLIENT_ID, OidcKeys.JWKS_URL)) {
            if (!configuration.text(key).isEmpty()) {
                throw configuration.notAllowed(key, configuration.text(key), "no value without management.oidc.issuer");
            }
        }
        return null;
    }

    private static boolean isSet(Configuration configuration, Key<?> key) {
        return !"default".equals(configuration.source(key))
                && !configuration.text(key).isEmpty();
    }

    private void require(Key<?> key, String expected) {
        if (configuration.text(key).isEmpty()) {
            throw configuration.notAllowed(key, "", expected);
        }
    }

    /** A part of a distinguished name would grant the role to any group that is named like that part. */
    private void rejectSplitNames(Key<List<String>> role) {
        for (String value : configuration.get(role)) {
            if (value.matches("(?i)(OU|DC|O)=[^,]*") && configuration.get(role).size() > 1) {
                throw configuration.notAllowed(
                        role, value, "a whole group name; quote it in a YAML list, or write its commas as \\,");
            }
        }
    }

    /** Returns the settings on which the role of a session depends, and the client secret. */
    String sessionContext() {
        return Stream.of(
                        OidcKeys.ISSUER,
                        OidcKeys.CLIENT_ID,
                        OidcKeys.CLIENT_SECRET,
                        OidcKeys.ROLE_CLAIM,
                        OidcKeys.OPERATE,
                        OidcKeys.READ,
                        OidcKeys.MONITOR,
                        OidcKeys.SUPPORT)
                // An empty key would invalidate the sessions that earlier releases have signed.
                .filter(key -> !key.equals(OidcKeys.SUPPORT)
                        || !configuration.get(OidcKeys.SUPPORT).isEmpty())
                .map(configuration::text)
                .collect(Collectors.joining("\n"));
    }

    private void checkUrls() {
        String keysUrl = configuration.get(OidcKeys.JWKS_URL);
        if (!keysUrl.isEmpty() && !isUrl(keysUrl)) {
            throw configuration.notAllowed(OidcKeys.JWKS_URL, keysUrl, "a URL that starts with http:// or https://");
        }
        if (needsDiscovery() && issuer.contains("/.well-known/")) {
            throw configuration.notAllowed(
                    OidcKeys.ISSUER, issuer, "the URL without /.well-known/openid-configuration");
        }
        http(needsDiscovery() ? issuer : keysUrl);
        String redirect = redirectUrl();
        if (!redirect.isEmpty() && !(isUrl(redirect) && redirect.endsWith(CALLBACK_PATH))) {
            throw configuration.notAllowed(
                    OidcKeys.REDIRECT_URL, redirect, "a URL such as https://covey.example" + CALLBACK_PATH);
        }
    }

    private static boolean isUrl(String text) {
        try {
            return text.matches("https?://.+") && new URI(text).getRawAuthority() != null;
        } catch (URISyntaxException invalid) {
            return false;
        }
    }

    boolean needsDiscovery() {
        return allowsSignIn() || configuration.get(OidcKeys.JWKS_URL).isEmpty();
    }

    HttpSettings http(String url) {
        return HttpSettings.readWithProxyPassword(configuration, HTTP, url, proxyPassword);
    }

    /** Returns the headers with which the keys and the discovery document are fetched. Blocks on disk I/O. */
    Map<String, String> credentials() throws IOException {
        String file = configuration.get(OidcKeys.TOKEN_FILE);
        if (file.isEmpty()) {
            return Map.of();
        }
        String token = String.join("", TextFile.lines(Path.of(file), TOKEN_FILE_BYTES_MAX));
        return Map.of("Authorization", "Bearer " + TextFile.strip(token));
    }

    /** Returns the most powerful role that any of these claim values grants, or null. */
    @Nullable
    ManagementRole roleOf(List<String> values) {
        return ROLES.stream()
                .filter(role -> configuration.get(role.getValue()).stream().anyMatch(values::contains))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(null);
    }

    /** Returns whether people can sign in to the dashboard, as opposed to only presenting a token. */
    public boolean allowsSignIn() {
        return !configuration.get(OidcKeys.CLIENT_ID).isEmpty();
    }

    /** Returns the header in which a proxy passes the token, or the empty string. */
    public String header() {
        return configuration.get(OidcKeys.HEADER);
    }

    /** Returns the configured redirect URL, or the empty string. */
    public String redirectUrl() {
        return configuration.get(OidcKeys.REDIRECT_URL);
    }
}
