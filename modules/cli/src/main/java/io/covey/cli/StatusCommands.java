package io.covey.cli;

import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands that summarize a cluster, its bridges and its administrative state. */
final class StatusCommands {
    private StatusCommands() {}

    /** Implements {@code covey status}. */
    @Command(
            name = "status",
            description = "Summarizes the cluster, and lists the settings and files that differ between nodes."
                    + " Exits with status 1 unless all nodes are ready.")
    static final class StatusCommand extends OperatorCommand {
        @Override
        public Integer call() throws InterruptedException {
            JsonObject response = node.client().send("GET", "/api/v1/nodes");
            List<JsonObject> nodes = response.getJsonArray("nodes").stream()
                    .map(JsonObject.class::cast)
                    .toList();
            long ready = nodes.stream()
                    .filter(each -> each.getString("state").equals("ready"))
                    .count();
            int expected = nodes.size();
            if (!json) {
                System.out.println(ready + " of " + expected + " nodes ready; " + sum(nodes, "connections")
                        + " connections, " + sum(nodes, "sessions") + " sessions, " + sum(nodes, "queueMessages")
                        + " queued and " + sum(nodes, "retainedMessages") + " retained messages");
            }
            int status = printList(response, "nodes", "name", "state", "version", "connections", "partitions");
            if (!json) {
                printDifferences(response.getJsonArray("differences", new JsonArray()));
            }
            return ready == expected ? status : INCOMPLETE;
        }

        private static void printDifferences(JsonArray differences) {
            if (differences.isEmpty()) {
                return;
            }
            JsonArray rows = new JsonArray();
            for (Object each : differences) {
                JsonObject difference = (JsonObject) each;
                String nodes = difference.getJsonArray("groups").stream()
                        .map(group -> ((JsonArray) group)
                                .stream().map(String::valueOf).collect(Collectors.joining(", ")))
                        .collect(Collectors.joining(" | "));
                rows.add(JsonObject.of(
                        "key",
                        difference.getString("key"),
                        "differsIn",
                        difference.getString("kind"),
                        "nodesThatAgree",
                        nodes));
            }
            System.out.println();
            System.out.println("The configuration differs between nodes:");
            table(rows, "key", "differsIn", "nodesThatAgree").forEach(System.out::println);
        }

        private static long sum(List<JsonObject> nodes, String field) {
            return nodes.stream().mapToLong(each -> each.getLong(field, 0L)).sum();
        }
    }

    /** Implements {@code covey bridges}. */
    @Command(name = "bridges", description = "Lists the bridges with their state and backlog.")
    static final class BridgesCommand extends OperatorCommand {
        @Override
        public Integer call() throws InterruptedException {
            JsonObject response = node.client().send("GET", "/api/v1/bridges");
            return printList(
                    response, "bridges", "name", "remote", "node", "queued", "dropped", "deadLetters", "state");
        }
    }

    /** Implements {@code covey export}. */
    @Command(
            name = "export",
            description = {
                "Prints the runtime overrides as a configuration file, including their secrets. Comments list the"
                        + " roles, the users' rules, the bans and the tokens."
            })
    static final class ExportCommand extends AdminCommand {
        @Option(names = "--users", description = "print the stored users as a password file instead")
        boolean users;

        @Override
        public Integer call() throws InterruptedException {
            JsonObject response = send("GET", "/api/v1/export", null);
            if (json) {
                System.out.println(response.encodePrettily());
            } else if (users) {
                System.out.print(response.getString("passwordFile"));
            } else {
                // A JSON string is a valid YAML scalar.
                response.getJsonObject("settings")
                        .forEach(each -> System.out.println(each.getKey() + ": " + Json.encode(each.getValue())));
                printComments(response);
            }
            return 0;
        }

        private static void printComments(JsonObject response) {
            long stored = response.getString("passwordFile").lines().count();
            if (stored > 0) {
                System.out.println("# users: " + stored + "; `covey export --users` prints their password file");
            }
            response.getJsonObject("roles").forEach(role -> comment("role " + role.getKey(), role.getValue()));
            response.getJsonArray("users").forEach(user -> comment("user", user));
            response.getJsonArray("bans").forEach(ban -> comment("ban", ban));
            response.getJsonArray("tokens").forEach(token -> comment("token", token));
        }

        private static void comment(String what, Object json) {
            System.out.println(printable("# " + what + ": " + Json.encode(json)));
        }
    }
}
