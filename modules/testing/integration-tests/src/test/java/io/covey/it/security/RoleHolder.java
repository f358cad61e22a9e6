package io.covey.it.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.api.RestApi;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.Endpoint;
import io.covey.cli.Main;
import io.covey.it.CoveyCommand;
import io.covey.it.NodeProcess;
import io.covey.it.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Uses every declared route and command with the token of one role. The dashboard has no other source of data. */
@NullMarked
final class RoleHolder {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final NodeProcess node;
    private final String role;
    private final Path credentials;

    record Response(int status, String body) {}

    RoleHolder(NodeProcess node, String role, Path directory) throws IOException {
        this.node = node;
        this.role = role;
        this.credentials = Files.writeString(directory.resolve(role + ".token"), tokenOf(role));
    }

    private static String tokenOf(String role) {
        return role + "-" + "t".repeat(40);
    }

    /** Writes a file with a token for each role, and returns the setting that loads it. */
    static String tokensFile(Path directory) throws IOException {
        List<String> lines = new ArrayList<>(List.of("publish " + tokenOf("publish") + " own/#"));
        List.of("operate", "read", "monitor", "support").forEach(role -> lines.add(role + " " + tokenOf(role)));
        return "management.tokens-file=" + Files.write(directory.resolve("tokens"), lines);
    }

    Response send(String method, String uri, String body) throws IOException, InterruptedException {
        return read(open(method, uri, body));
    }

    private HttpResponse<InputStream> open(String method, String uri, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.managementPort() + uri))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .header("Authorization", "Bearer " + tokenOf(role))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofInputStream());
    }

    private static Response read(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            return new Response(response.statusCode(), new String(body.readAllBytes(), UTF_8));
        }
    }

    /**
     * Requests every route with each value in each text parameter. Streams last two seconds, and run concurrently.
     *
     * @param duringStreams runs while the streams are open
     * @return the response bodies by request
     */
    Map<String, String> requestAllRoutes(List<String> values, List<String> streamValues, Waiting.Attempt duringStreams)
            throws Exception {
        Map<String, String> bodies = new LinkedHashMap<>();
        Map<String, HttpResponse<InputStream>> streams = new LinkedHashMap<>();
        for (Endpoint<?, ?> endpoint : RestApi.endpoints()) {
            for (String uri : isStream(endpoint) ? Set.<String>of() : urisOf(endpoint, values)) {
                bodies.put(role + " " + endpoint.method() + " " + uri, send(endpoint.method(), uri, "").body);
            }
        }
        for (String page : List.of("/", "/metrics", "/health/live", "/health/ready", "/health/started")) {
            bodies.put(role + " GET " + page, send("GET", page, "").body);
        }
        for (Endpoint<?, ?> endpoint : RestApi.endpoints()) {
            for (String uri : isStream(endpoint) ? urisOf(endpoint, streamValues) : Set.<String>of()) {
                streams.put(role + " GET " + uri, open("GET", uri, ""));
            }
        }
        duringStreams.run();
        for (Map.Entry<String, HttpResponse<InputStream>> stream : streams.entrySet()) {
            bodies.put(stream.getKey(), read(stream.getValue()).body);
        }
        return bodies;
    }

    private static boolean isStream(Endpoint<?, ?> endpoint) {
        return endpoint.documentation().streams().containsKey("text/event-stream");
    }

    /** Returns requests that set the required text parameters, and at most one of the others. */
    private static Set<String> urisOf(Endpoint<?, ?> endpoint, List<String> values) {
        Set<String> uris = new LinkedHashSet<>();
        for (String value : endpoint.method().equals("GET") ? values : values.subList(0, 1)) {
            uris.add(uriOf(endpoint, value, ""));
            endpoint.parameters().forEach(optional -> uris.add(uriOf(endpoint, value, optional.name())));
        }
        return uris;
    }

    private static String uriOf(Endpoint<?, ?> endpoint, String value, String optional) {
        String encoded = URLEncoder.encode(value, UTF_8);
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (ApiField field : endpoint.parameters()) {
            boolean isWanted = field.isRequired() || field.name().equals(optional);
            if (field.type() == String.class && isWanted && !endpoint.isInPath(field)) {
                query.add(field.name() + "=" + encoded);
            } else if (field.type() == boolean.class && isWanted) {
                query.add(field.name() + "=true");
            } else if (field.name().equals("seconds") && isStream(endpoint)) {
                query.add("seconds=2");
            }
        }
        return endpoint.path().replaceAll("\\{\\w+}", encoded) + query;
    }

    /** Runs every command that calls a node, without and with each argument, and with each of its flags. */
    Map<String, String> runAllCommands(List<String> arguments) {
        Map<String, String> outputs = new LinkedHashMap<>();
        Main.commandLine().getSubcommands().forEach((name, command) -> {
            if (command.getCommandSpec().findOption("--credentials") != null) {
                for (List<String> line : linesOf(name, command.getCommandSpec(), arguments)) {
                    outputs.computeIfAbsent(
                            role + " covey " + String.join(" ", line),
                            first -> run(line).output());
                }
            }
        });
        return outputs;
    }

    private static List<List<String>> linesOf(String name, CommandSpec command, List<String> arguments) {
        List<String> start = new ArrayList<>(List.of(name));
        List<String> flags = new ArrayList<>(List.of(""));
        for (OptionSpec option : command.options()) {
            if (option.longestName().equals("--once")) {
                start.add("--once");
            } else if (option.longestName().equals("--seconds")) {
                start.add("--seconds=1");
            } else if (option.typeInfo().isBoolean() && !option.usageHelp() && !option.versionHelp()) {
                flags.add(option.longestName());
            }
        }
        List<List<String>> lines = new ArrayList<>();
        if (start.contains("--seconds=1")) { // each run takes a second
            start.add(arguments.get(0));
            return List.of(start);
        }
        List<String> positionals = new ArrayList<>(List.of(""));
        positionals.addAll(command.positionalParameters().isEmpty() ? List.of() : arguments);
        for (String flag : flags) {
            for (String positional : positionals) {
                List<String> line = new ArrayList<>(start);
                line.addAll(List.of(positional, flag));
                line.removeIf(String::isEmpty);
                lines.add(line);
            }
        }
        return lines;
    }

    CoveyCommand.Result run(List<String> command) {
        return CoveyCommand.attempt("", withCredentials(command));
    }

    List<String> withCredentials(List<String> command) {
        List<String> line = new ArrayList<>(command);
        line.addAll(
                1, List.of("--management=http://127.0.0.1:" + node.managementPort(), "--credentials=" + credentials));
        return line;
    }
}
