package io.covey.cli.rest;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi;
import io.covey.config.ConfigurationException;
import io.covey.dns.LookupFailures;
import io.vertx.core.json.DecodeException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** Words the failure of a request so that it names the problem: an option, the credentials, the subject or the node. */
public final class RequestErrors {
    /** The options whose names differ from those of their parameters in the REST API. */
    private static final Map<String, List<String>> OPTIONS = Map.of(
            "limit", List.of("--max"), "from", List.of("--rewind"), "filter", List.of("--subscribe", "--unsubscribe"));

    private final String address;
    private final @Nullable CommandSpec command;

    /** @param command the running command, whose options an error may name */
    RequestErrors(String address, @Nullable CommandSpec command) {
        this.address = address;
        this.command = command;
    }

    /** Describes an error response to a request for a path. */
    ConfigurationException rejected(int status, String path, String error) {
        if (error.startsWith("this request has no dry run")) {
            return cannotPreview(address);
        }
        String node = "the node at " + address;
        return new ConfigurationException(printable(
                switch (status) {
                    case 400, 413 ->
                        path.startsWith(ConfigurationApi.RELOAD.path())
                                ? node + " cannot reload: " + error
                                : invalid(error);
                    case 401, 403, 429 -> node + " denied access: " + error + "; see --credentials";
                    case 404 -> notFound(error);
                    case 409, 412 -> error;
                    default -> node + " cannot serve the request: " + error;
                }));
    }

    /** Describes a node of an earlier release, which rejects a dry run or returns no token. */
    static ConfigurationException cannotPreview(String address) {
        return new ConfigurationException(
                "the node at " + address
                        + " cannot preview this action; nothing was changed; upgrade the node first, or use the covey command of its release");
    }

    private String invalid(String error) {
        String parameter = error.split(" ", 2)[0];
        String option = error.startsWith(parameter + " must ") ? optionFor(parameter) : null;
        return option == null
                ? "invalid request: " + error
                : "invalid option: " + option + error.substring(parameter.length());
    }

    private @Nullable String optionFor(String parameter) {
        if (command == null) {
            return null;
        }
        ParseResult given = command.commandLine().getParseResult();
        return Stream.concat(Stream.of("--" + parameter), OPTIONS.getOrDefault(parameter, List.of()).stream())
                .filter(given::hasMatchedOption)
                .findFirst()
                .orElse(null);
    }

    private String notFound(String error) {
        if (error.equals("no such path")) {
            return "the node at " + address + " does not have this route; check --management, and the node's version";
        }
        if (error.startsWith("no session for this client id")
                && command != null
                && !command.positionalParameters().isEmpty()) {
            Object clientId = command.positionalParameters().get(0).getValue();
            return describeNoSession(clientId);
        }
        return error;
    }

    /** Describes a client about which nothing is stored. */
    public static ConfigurationException noSession(String clientId) {
        return new ConfigurationException(printable(describeNoSession(clientId)));
    }

    private static String describeNoSession(Object clientId) {
        return "the client '" + clientId + "' has no session; `covey explain` shows its connection attempts";
    }

    /** Describes a request that has received no response, or none of the REST API. */
    ConfigurationException failed(Exception failure) {
        if (failure instanceof ConnectException) {
            return new NoResponseException(
                    "cannot connect to " + address + ": "
                            + LookupFailures.describe(failure).orElse("connection refused"),
                    false);
        }
        if (failure instanceof HttpTimeoutException) {
            return new NoResponseException(
                    "the node at " + address
                            + " did not respond in time; if you requested a change, it may still take effect",
                    false);
        }
        String reason = failure instanceof DecodeException
                ? "the response is not JSON"
                : Objects.requireNonNullElse(failure.getMessage(), "the connection was closed");
        String remedy = failure instanceof SSLException
                ? "check the scheme of --management, and --ca-file"
                : "check that --management is the management port of a running node";
        return new NoResponseException(
                "no valid response from " + address + ": " + reason + "; " + remedy,
                failure instanceof IOException && !(failure instanceof SSLException));
    }
}
