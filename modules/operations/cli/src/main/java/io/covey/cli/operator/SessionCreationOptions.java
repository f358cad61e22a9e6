package io.covey.cli.operator;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.SessionCreated;
import io.covey.api.SessionsApi.SessionCreation;
import io.covey.api.SessionsApi.SessionTemplate;
import io.covey.api.SessionsApi.SessionsImported;
import io.covey.api.binding.ApiJson;
import io.covey.cli.imports.ImportFile;
import io.covey.cli.imports.SessionUpload;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ManagementAddress;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code covey sessions} that create sessions before their clients' first connections. */
final class SessionCreationOptions {
    private static final int INCOMPLETE = 1;
    private static final int PRINTED_MAX = 20;

    @Option(names = "--create", description = "create the session of the client id, unless it exists")
    boolean create;

    @Option(
            names = "--import",
            paramLabel = "FILE",
            description = "create the sessions of a file: one client id per line, or CSV with the column client_id")
    @Nullable
    Path file;

    @Option(
            names = "--subscribe",
            paramLabel = "FILTER",
            description = "a subscription of each new session, such as 'cmd/$${clientid}/#'; repeat it for several")
    @Nullable
    List<String> filters;

    @Option(names = "--qos", description = "the QoS of those subscriptions, 1 or 2 (default: 1)")
    @Nullable
    Integer qos;

    @Option(
            names = "--expiry",
            paramLabel = "TIME",
            description = "how long a new session waits for its client, such as 30d (default: mqtt.session.expiry.max)")
    @Nullable
    String expiry;

    @Option(names = "--user", description = "the only user who may open a new session")
    @Nullable
    String user;

    @Option(
            names = "--first-user",
            description = "give a new session without a user to the first user who connects with its client id")
    boolean firstUser;

    @Option(names = "--tenant", description = "the tenant of the new sessions")
    @Nullable
    String tenant;

    @Option(
            names = "--encoding",
            description = "the encoding of an imported file, such as windows-1252, UTF-16 or GBK (default: UTF-8)")
    @Nullable
    String encoding;

    @Option(names = "--yes", description = "with --encoding: confirm the decoded text without being asked")
    boolean yes;

    /** Returns whether sessions are to be created. Throws if the options do not fit together. */
    boolean isRequested(ManagementAddress node) {
        if (file == null && (encoding != null || yes)) {
            throw new ConfigurationException((yes ? "--yes" : "--encoding") + " requires --import");
        }
        boolean requested = create || file != null;
        if (!requested
                && Stream.of("--subscribe", "--qos", "--expiry", "--user", "--first-user", "--tenant")
                        .anyMatch(node::hasOption)) {
            throw new ConfigurationException(
                    "--subscribe, --qos, --expiry, --user, --first-user and --tenant require --create or --import");
        }
        if (requested
                && Stream.of("--delete", "--offline", "--order", "--max", "--confirm", "--with-new-messages")
                        .anyMatch(node::hasOption)) {
            throw new ConfigurationException(
                    "--create and --import cannot be combined with --delete, --offline, --order, --max or --confirm");
        }
        return requested;
    }

    /** Creates the sessions, and returns the exit status. */
    int run(ManagementAddress node, @Nullable String clientId, boolean json) throws InterruptedException {
        if (file != null && clientId == null && !create) {
            return importFile(node, file, json);
        }
        if (file != null || clientId == null || clientId.isEmpty()) {
            throw new ConfigurationException("give either a client id and --create, or --import FILE");
        }
        if (clientId.contains("*")) {
            throw new ConfigurationException(
                    "--create takes no pattern; list the client ids in a file, and use --import");
        }
        ApiResponse<SessionCreated> response = node.client(AdminCommand.IMPORT_TIMEOUT)
                .send(SessionsApi.CREATE, new SessionCreation(clientId, template()));
        String id = printable(response.value().clientId());
        String done = response.value().created() ? "created the session of " + id : "the session of " + id + " exists";
        System.out.println(json ? response.text() : done);
        return 0;
    }

    private SessionTemplate template() {
        for (String filter : filters == null ? List.<String>of() : filters) {
            if (filter.contains("//") || filter.endsWith("/")) {
                // All sessions would share this filter, and an import cannot correct them.
                throw new ConfigurationException("--subscribe: '" + filter + "' has an empty level; put ${clientid} in"
                        + " single quotes, or list such a filter in the file");
            }
        }
        return new SessionTemplate(
                filters,
                qos,
                expiry == null ? null : TimeArgument.seconds("--expiry", expiry),
                user,
                tenant,
                firstUser ? true : null);
    }

    private int importFile(ManagementAddress node, Path path, boolean json) throws InterruptedException {
        SessionsImported result;
        try {
            ImportFile sessions = ImportFile.open(path, encoding).confirmEncoding(yes || node.hasOption("--dry-run"));
            SessionTemplate defaults = template();
            result = new SessionUpload(node.client(AdminCommand.IMPORT_TIMEOUT), defaults, node.hasOption("--dry-run"))
                    .send(sessions);
        } catch (IOException unreadable) {
            throw new ConfigurationException("cannot read " + path + ": " + TextFile.reason(unreadable));
        }

        long failed = result.differing() + result.rejected() + result.unconfirmed();
        if (json) {
            System.out.println(ApiJson.format(ApiJson.toJson(result)));
        } else {
            print(result, failed);
        }
        return failed > 0 ? INCOMPLETE : 0;
    }

    private static void print(SessionsImported result, long failed) {
        result.warnings().forEach(warning -> System.err.println("covey: warning: " + printable(warning)));
        result.lines().stream()
                .filter(line -> !line.outcome().equals("skipped"))
                .limit(PRINTED_MAX)
                .forEach(line -> System.err.println(printable("line " + line.line() + ": " + line.outcome() + " '"
                        + line.clientId() + "': " + line.reason())));
        if (failed > PRINTED_MAX) {
            System.err.println(
                    "and " + (failed - PRINTED_MAX) + " more lines; --json lists up to 1000 of each outcome");
        }
        System.out.println((result.dryRun() ? "dry run, nothing was changed; " : "") + "sessions: " + result.created()
                + (result.dryRun() ? " to create, " : " created, ") + result.skipped() + " skipped, "
                + result.differing() + " differing, "
                + result.rejected() + " rejected, " + result.unconfirmed() + " unconfirmed");
    }
}
