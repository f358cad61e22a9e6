package io.covey.cli.rest;

import io.covey.cli.terminal.ConfigurationOptions;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.ManagementKeys;
import io.covey.server.settings.ManagementEndpoint;
import io.covey.tls.ServerCertificate;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that select the management port of a running node and the credentials for it. */
public final class ManagementAddress {
    private static final Set<String> SCHEMES = Set.of("http", "https");
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final Pattern HOST_AND_PORT = Pattern.compile("([\\w.-]+|\\[[^]]+]):\\d+(/.*)?");
    private static final Pattern SLASHES_AT_END = Pattern.compile("/+$");

    @Option(
            names = "--management",
            paramLabel = "URL",
            description = "URL or host:port of the node's management port (default: the configured port on this host)")
    @Nullable
    String given;

    @Option(
            names = "--credentials",
            paramLabel = "FILE",
            description = "file with user:password or an API token (default: COVEY_CREDENTIALS,"
                    + " COVEY_CREDENTIALS_FILE, or the token file of a node on this host)")
    @Nullable
    Path credentials;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description = "CA certificates, as PEM, that verify an https URL (default: the JVM's trust store)")
    @Nullable
    Path caFile;

    @Spec(Spec.Target.MIXEE)
    @Nullable
    CommandSpec command;

    @Mixin
    ConfigurationOptions options = new ConfigurationOptions();

    /** Returns whether the command line has the option, as opposed to its default. */
    public boolean hasOption(String name) {
        return command != null && command.commandLine().getParseResult().hasMatchedOption(name);
    }

    /** Returns the options that select the configuration of the node on this host. */
    public ConfigurationOptions configurationOptions() {
        return options;
    }

    /** Returns the URL of the management port, without a trailing slash. */
    public String base() {
        String address = given == null ? own(configurationOfNode()) : checked(given);
        return SLASHES_AT_END.matcher(address).replaceFirst("");
    }

    /** Returns whether {@code --management}, {@code --credentials} or {@code --ca-file} was given. */
    public boolean hasExplicitOptions() {
        return given != null || credentials != null || caFile != null;
    }

    /** Creates a REST client for the selected node, with a timeout for each response. */
    public ManagementClient client(Duration timeout) {
        return new ManagementClient(base(), credentials(), trust(), command, timeout);
    }

    /** Starts a GET request for a large response from the selected node. */
    public Download download(String path, Duration idleTimeout) {
        return Download.open(base() + path, credentials(), trust(), idleTimeout);
    }

    /** Returns the given credentials, else those for a node on this host, else none. */
    RequestCredentials credentials() {
        String explicit = ManagementCredentials.header(credentials, System.getenv());
        if (explicit != null) {
            return RequestCredentials.fixed(explicit);
        }
        if (given == null) {
            Configuration own = options.load();
            int port = own.get(ManagementKeys.PORT);
            return RequestCredentials.ofLocalNode(port, ManagementEndpoint.tokenFile(own, port));
        }
        Configuration configuration = configurationIfUsable();
        URI target = URI.create(checked(given));
        String host = String.valueOf(target.getHost());
        if (!LOOPBACK.contains(host)
                && (configuration == null || !host.equals(ManagementEndpoint.host(configuration)))) {
            return RequestCredentials.fixed(null);
        }
        int port = target.getPort();
        return RequestCredentials.ofLocalNode(
                port, configuration == null ? null : ManagementEndpoint.tokenFile(configuration, port));
    }

    private Configuration configurationOfNode() {
        try {
            return options.load();
        } catch (ConfigurationException unusable) {
            throw options.isExplicit()
                    ? unusable
                    : new ConfigurationException(unusable.getMessage()
                            + "; with --management HOST:PORT, this command needs no configuration");
        }
    }

    private @Nullable Configuration configurationIfUsable() {
        try {
            return options.load();
        } catch (ConfigurationException unusable) {
            if (options.isExplicit()) {
                throw unusable;
            }
            return null; // --management needs no configuration, and this user may be unable to read the node's file
        }
    }

    /** Returns the TLS context for an https URL, or null for the JVM's default. */
    public @Nullable SSLContext trust() {
        if (caFile != null) {
            return ManagementTrust.trusting(caFile);
        }
        ServerCertificate own = given == null ? ManagementEndpoint.certificate(options.load()) : null;
        return own == null ? null : ManagementTrust.trusting(own);
    }

    private static String checked(String given) {
        String url = HOST_AND_PORT.matcher(given).matches() ? "http://" + given : given;
        try {
            URI uri = new URI(url);
            if (SCHEMES.contains(String.valueOf(uri.getScheme())) && uri.getRawAuthority() != null) {
                return url;
            }
        } catch (URISyntaxException error) {
            // Reported below, like URLs with other schemes.
        }
        throw new ConfigurationException("--management: '" + given + "' is not allowed; expected http://host:port");
    }

    /** Returns the URL of the configured node's management port, as seen from this host. */
    private static String own(Configuration configuration) {
        String host = ManagementEndpoint.host(configuration);
        String scheme = configuration.get(ManagementKeys.CERTIFICATE_FILE).isEmpty() ? "http" : "https";
        return scheme + "://" + host + ":" + configuration.get(ManagementKeys.PORT);
    }
}
