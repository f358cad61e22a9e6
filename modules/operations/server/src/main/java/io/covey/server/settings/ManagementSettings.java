package io.covey.server.settings;

import io.covey.auth.grant.ManagementRole;
import io.covey.auth.oidc.OidcProvider;
import io.covey.auth.oidc.OidcSettings;
import io.covey.auth.password.ApiTokenFile;
import io.covey.auth.password.PasswordFile;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.Key;
import io.covey.config.ManagementKeys;
import io.covey.config.UnusableFileException;
import io.covey.management.access.ManagementAccess;
import io.covey.management.access.ManagementAccess.LocalTrust;
import io.covey.management.access.ManagementAuthenticator;
import io.covey.observability.BrokerMetrics;
import io.covey.tls.ServerCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The authentication and TLS settings of the management port.
 *
 * @param usersFile the password file, or null
 * @param roles the roles of the users who do not have the read role
 * @param oidc the OpenID Connect provider, or null
 * @param tokensFile the API token file, or null
 * @param metricsOpen whether the metrics can be read without credentials
 * @param localTrust whether requests from this host need credentials
 * @param hosts the accepted host names of this machine
 * @param certificate the server certificate, or null for plain HTTP
 */
public record ManagementSettings(
        @Nullable Path usersFile,
        Map<String, ManagementRole> roles,
        @Nullable OidcSettings oidc,
        @Nullable Path tokensFile,
        boolean metricsOpen,
        LocalTrust localTrust,
        Set<String> hosts,
        @Nullable ServerCertificate certificate) {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private static final List<Map.Entry<Key<List<String>>, ManagementRole>> ROLE_KEYS = List.of(
            Map.entry(ManagementKeys.OPERATORS, ManagementRole.OPERATE),
            Map.entry(ManagementKeys.MONITORS, ManagementRole.MONITOR),
            Map.entry(ManagementKeys.SUPPORT, ManagementRole.SUPPORT));

    static ManagementSettings of(Configuration configuration) {
        String users = configuration.get(ManagementKeys.USERS_FILE);
        String tokens = configuration.get(ManagementKeys.TOKENS_FILE);
        Map<String, ManagementRole> roles = roles(configuration);
        OidcSettings oidc = OidcSettings.of(configuration);
        boolean metricsOpen = configuration.get(ManagementKeys.METRICS_OPEN);
        Set<String> hosts = new HashSet<>(hostName());
        configuration.get(ManagementKeys.ALLOWED_HOSTS).forEach(host -> hosts.add(host.toLowerCase(Locale.ROOT)));
        return new ManagementSettings(
                users.isEmpty() ? null : Path.of(users),
                roles,
                oidc,
                tokens.isEmpty() ? null : Path.of(tokens),
                metricsOpen,
                oidc == null ? localTrust(configuration) : LocalTrust.UNTRUSTED,
                hosts,
                ManagementEndpoint.certificate(configuration));
    }

    private static Map<String, ManagementRole> roles(Configuration configuration) {
        Map<String, ManagementRole> roles = new HashMap<>();
        Map<String, Key<List<String>>> listedIn = new HashMap<>();
        for (Map.Entry<Key<List<String>>, ManagementRole> role : ROLE_KEYS) {
            Key<List<String>> key = role.getKey();
            for (String user : users(configuration, key)) {
                Key<List<String>> other = listedIn.put(user, key);
                if (other != null) {
                    throw configuration.notAllowed(key, configuration.text(key), "users who are not in " + other);
                }
                roles.put(user, role.getValue());
            }
        }
        return Map.copyOf(roles);
    }

    private static Set<String> users(Configuration configuration, Key<List<String>> key) {
        if (!configuration.get(key).isEmpty()
                && configuration.get(ManagementKeys.USERS_FILE).isEmpty()) {
            throw new ConfigurationException(
                    key + ": '" + configuration.text(key) + "' (from " + configuration.source(key)
                            + ") is not allowed without management.users-file, which defines the users");
        }
        return Set.copyOf(configuration.get(key));
    }

    private static LocalTrust localTrust(Configuration configuration) {
        return switch (configuration.get(ManagementKeys.TRUST_LOCAL)) {
            case "true" -> LocalTrust.TRUSTED;
            case "false" -> LocalTrust.UNTRUSTED;
            default -> LocalTrust.AUTO;
        };
    }

    /** Returns this machine's host name if it is available without a DNS lookup; otherwise an empty set. */
    private static Set<String> hostName() {
        try {
            return Set.of(Files.readString(HOST_NAME).strip().toLowerCase(Locale.ROOT));
        } catch (IOException notLinux) {
            return Set.of();
        }
    }

    public ManagementAccess access(ManagementAuthenticator users, @Nullable OidcProvider provider) {
        return new ManagementAccess(users, hosts, metricsOpen, localTrust, certificate, provider);
    }

    /** Reloads the certificate if it has changed. Blocks on disk I/O. */
    public void refreshCertificate() {
        if (certificate != null) {
            certificate.refresh();
        }
    }

    /** Registers the metric for the certificate's expiry. */
    public void registerMetrics(BrokerMetrics metrics) {
        ServerCertificate shown = certificate;
        if (shown != null) {
            metrics.addCertificate("(management)", shown::expires);
        }
    }

    /** Logs a warning if the certificate has expired or expires soon. */
    public void warn(CertificateExpiryLog log) {
        if (certificate != null) {
            log.check(
                    "the management port",
                    certificate.files(),
                    certificate.expires(),
                    "browsers and API clients reject it");
        }
    }

    /** Describes what remote clients can access, for the log. */
    public String describeRemoteAccess(ManagementAuthenticator users) {
        String withoutCredentials = metricsOpen ? "health and metrics" : "health";
        return users.hasCredentials() || oidc != null
                ? withoutCredentials + ", the rest with credentials"
                : withoutCredentials + " only, until there is a management user or an API token";
    }

    /** Validates the user and token files. */
    public void check(Configuration configuration) {
        try {
            if (usersFile != null) {
                PasswordFile users = PasswordFile.read(usersFile);
                for (Key<List<String>> key :
                        ROLE_KEYS.stream().map(Map.Entry::getKey).toList()) {
                    for (String user : configuration.get(key)) {
                        if (!users.has(user)) {
                            throw new ConfigurationException(key + ": '" + user + "' (from " + configuration.source(key)
                                    + ") is not a user in " + usersFile);
                        }
                    }
                }
            }
        } catch (UnusableFileException error) {
            throw configuration.unusable(ManagementKeys.USERS_FILE, error);
        }
        try {
            if (tokensFile != null) {
                ApiTokenFile.read(tokensFile);
            }
        } catch (UnusableFileException error) {
            throw configuration.unusable(ManagementKeys.TOKENS_FILE, error);
        }
    }
}
