package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.covey.config.Spelling;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that show cluster nodes, their configuration and rejected connections. */
final class ClusterCommands {
    static final String CONFIGURATION = "/api/v1/configuration";

    private static final int EDIT_DISTANCE_MAX = 3;

    private ClusterCommands() {}

    /** Implements {@code covey top}. */
    @Command(name = "top", description = "Shows the nodes and their load, refreshing until interrupted.")
    static final class TopCommand extends OperatorCommand {
        private static final String CLEAR = "\033[H\033[2J";

        @Option(names = "--once", description = "print once and exit")
        boolean once;

        @Option(
                names = "--every",
                paramLabel = "SECONDS",
                description = "the refresh interval (default: ${DEFAULT-VALUE})")
        int everySeconds = 2;

        @Override
        @SuppressWarnings("SystemConsoleNull") // the console only decides whether the screen is cleared
        public Integer call() throws InterruptedException {
            ManagementClient client = node.client();
            while (true) {
                JsonObject response = client.send("GET", "/api/v1/nodes");
                if (!once && !json && System.console() != null) {
                    System.out.print(CLEAR);
                }
                int status = printList(
                        response,
                        "nodes",
                        "name",
                        "state",
                        "connections",
                        "sessions",
                        "queueMessages",
                        "receivedPerSecond",
                        "sentPerSecond",
                        "droppedPerSecond",
                        "acknowledgeMillisP99",
                        "processorLoad",
                        "partitions",
                        "version");
                if (once || json) {
                    return status;
                }
                TimeUnit.SECONDS.sleep(Math.max(1, everySeconds));
            }
        }
    }

    /** Implements {@code covey rejections}. */
    @Command(
            name = "rejections",
            aliases = "refusals",
            description = "Lists refused connections and protocol errors with their reasons, newest first.")
    static final class RejectionsCommand extends OperatorCommand {
        @Parameters(arity = "0..1", paramLabel = "CLIENT-ID", description = "only client ids that contain this text")
        @Nullable
        String clientId;

        @Option(names = "--user", description = "only user names that contain this text")
        @Nullable
        String user;

        @Option(names = "--address", description = "only addresses with this prefix")
        @Nullable
        String address;

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 50;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/refusals", "clientId", clientId), "user", user);
            path = with(with(path, "address", address), "limit", limit);
            return printList(
                    node.client().send("GET", path),
                    "refusals",
                    "at",
                    "clientId",
                    "user",
                    "address",
                    "times",
                    "why",
                    "remedy");
        }
    }

    /** Implements {@code covey configuration}. */
    @Command(
            name = "configuration",
            description = {
                "Shows the effective settings of a node, or overrides settings for the whole cluster.",
                "Example: covey configuration mqtt.connections=5000"
            })
    static final class ConfigurationCommand extends AdminCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "KEY[=VALUE]",
                description = "a key prefix to show, or a key and its new value; docs/configuration.md marks the"
                        + " reloadable keys")
        List<String> keys = List.of();

        @Option(
                names = "--reset",
                paramLabel = "KEY",
                description = "remove the override of a key, or of all keys of a section such as bridges.cloud")
        @Nullable
        String reset;

        @Option(
                names = "--import",
                paramLabel = "FILE",
                description = "store the settings, users, roles, bans and tokens in a file of `covey export --all`")
        @Nullable
        Path imported;

        @Override
        public Integer call() throws InterruptedException {
            if (imported != null) {
                return importAll(imported);
            }
            if (reset != null) {
                if (!keys.isEmpty()) {
                    throw new ConfigurationException("--reset cannot be combined with KEY arguments");
                }
                return report(send("DELETE", with(CONFIGURATION, "key", reset), null), "reset " + reset);
            }
            JsonObject changes = new JsonObject();
            for (String key : keys) {
                int equals = key.indexOf('=');
                if (equals > 0) {
                    changes.put(key.substring(0, equals).strip(), key.substring(equals + 1));
                }
            }
            if (changes.isEmpty()) {
                return show();
            }
            if (changes.size() < keys.size()) {
                throw new ConfigurationException(
                        "KEY and KEY=VALUE arguments cannot be combined; use KEY to show settings, or KEY=VALUE"
                                + " to change them");
            }
            return change(this, changes);
        }

        private int importAll(Path file) throws InterruptedException {
            if (reset != null || !keys.isEmpty()) {
                throw new ConfigurationException("--import cannot be combined with --reset or KEY arguments");
            }
            JsonObject response = node.client().send("POST", "/api/v1/import", ExportFile.read(file), IMPORT_TIMEOUT);
            return report(
                    response,
                    response.getJsonObject("imported").stream()
                            .map(count -> count.getKey() + ": " + count.getValue())
                            .collect(Collectors.joining(", ", "imported ", "")));
        }

        private int show() throws InterruptedException {
            JsonObject response = node.client().send("GET", CONFIGURATION);
            JsonArray wanted = new JsonArray(response.getJsonArray("settings").stream()
                    .filter(setting -> keys.isEmpty()
                            || keys.stream().anyMatch(((JsonObject) setting).getString("key")::startsWith))
                    .toList());
            if (wanted.isEmpty() && !json) {
                List<String> known = response.getJsonArray("settings").stream()
                        .map(setting -> ((JsonObject) setting).getString("key"))
                        .toList();
                String near = Spelling.nearest(keys.get(0), known, EDIT_DISTANCE_MAX);
                System.err.println("covey: no key starts with '" + String.join("' or '", keys) + "'"
                        + (near.isEmpty() ? "" : "; did you mean " + near + "?"));
                return 0;
            }
            return printList(response.put("settings", wanted), "settings", "key", "value", "source");
        }
    }

    /** Changes settings on all nodes. Returns the exit status. */
    private static int change(AdminCommand command, JsonObject changes) throws InterruptedException {
        JsonObject response = command.send("PATCH", CONFIGURATION, changes);
        if (!response.getBoolean("stored", false)) {
            System.err.println("covey: the cluster cannot store the change now; a node loses it when it restarts");
        }
        return command.report(response, "changed " + String.join(", ", changes.fieldNames()));
    }

    /** Prints the nodes that have not applied a change. Returns the exit status. */
    static int reportSkippedNodes(JsonObject response) {
        JsonArray failed = response.getJsonArray("failed");
        JsonArray missing = response.getJsonObject("missing").getJsonArray("nodes");
        for (Object each : failed) {
            JsonObject node = (JsonObject) each;
            System.err.println("covey: " + node.getString("node") + ": " + node.getString("error"));
        }
        boolean isStored = response.getBoolean("stored", false);
        for (Object node : missing) {
            System.err.println("covey: " + node + ": down or not responding; "
                    + (isStored ? "it applies the change when it returns" : "retry when this node is ready"));
        }
        return failed.isEmpty() && (missing.isEmpty() || isStored) ? 0 : OperatorCommand.INCOMPLETE;
    }

    /** Implements {@code covey reload}. */
    @Command(
            name = "reload",
            description = {
                "Reloads the configuration file, users and ACL rules on every node, as SIGHUP does on one.",
                "Exit status 0: all nodes reloaded; 1: some did not; 2: none did."
            })
    static final class ReloadCommand extends OperatorCommand {
        @Option(names = "--local", description = "reload only the node that receives the request")
        boolean local;

        @Override
        public Integer call() throws InterruptedException {
            JsonObject response = node.client().send("POST", with("/api/v1/reload", "local", local));
            if (json) {
                System.out.println(response.encodePrettily());
            } else {
                response.getJsonArray("reloaded").forEach(each -> print((JsonObject) each));
            }
            return reportSkippedNodes(response);
        }

        private static void print(JsonObject reloaded) {
            List<String> keys = reloaded.getJsonArray("restartRequired").stream()
                    .map(String::valueOf)
                    .toList();
            System.out.println(reloaded.getString("node") + ": reloaded"
                    + (keys.isEmpty() ? "" : "; restart required for " + String.join(", ", keys)));
        }
    }

    /** Implements {@code covey log-level}. */
    @Command(name = "log-level", description = "Shows the log level, or overrides it for the whole cluster.")
    static final class LogLevelCommand extends AdminCommand {
        @Parameters(arity = "0..1", paramLabel = "LEVEL", description = "error, warn, info, debug or trace")
        @Nullable
        String level;

        @Override
        public Integer call() throws InterruptedException {
            if (level != null) {
                return change(this, new JsonObject().put("log.level", level));
            }
            JsonObject response = node.client().send("GET", CONFIGURATION);
            response.getJsonArray("settings").stream()
                    .map(JsonObject.class::cast)
                    .filter(setting -> setting.getString("key").equals("log.level"))
                    .forEach(setting ->
                            System.out.println(json ? setting.encodePrettily() : setting.getString("value")));
            return 0;
        }
    }

    /** Implements {@code covey trace}. */
    @Command(
            name = "trace",
            description = {
                "Streams a live trace of messages and connections from all nodes.",
                "Example: covey trace --client device1"
            })
    static final class TraceCommand extends OperatorCommand {
        @Option(names = "--client", paramLabel = "CLIENT-ID", description = "only this client, as sender or receiver")
        @Nullable
        String client;

        @Option(names = "--topic", paramLabel = "FILTER", description = "only topics that match this filter")
        @Nullable
        String topic;

        @Option(names = "--address", description = "only clients whose address has this prefix")
        @Nullable
        String address;

        @Option(names = "--seconds", description = "stop after this many seconds (default: ${DEFAULT-VALUE})")
        int seconds = 60;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/trace", "client", client), "topic", topic);
            path = with(with(path, "address", address), "seconds", seconds);
            node.client().streamEvents(path, (event, data) -> {
                if (json) {
                    System.out.println(data.encode());
                } else if (data.containsKey("step")) {
                    System.out.println(data.getString("at") + " " + data.getString("node") + " "
                            + data.getString("step") + " " + printable(data.getString("clientId", "")) + " "
                            + printable(data.getString("topic", "")) + " " + printable(data.getString("text", "")));
                } else {
                    System.err.println("covey: " + event + " " + data.encode());
                }
            });
            return 0;
        }
    }
}
