package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that inspect and manage the clients of a running cluster. */
final class ClientCommands {
    /** A move takes time in proportion to the queue, which only the disk limits. */
    private static final Duration MOVE_TIMEOUT = Duration.ofDays(1);

    private static final String ALL = "/api/v1/clients";

    private ClientCommands() {}

    private static String path(String clientId) {
        return ALL + "/" + OperatorCommand.encoded(clientId);
    }

    /** Implements {@code covey clients}. */
    @Command(
            name = "clients",
            description = {
                "Lists connected and offline clients, sorted by client id.",
                "Example: covey clients --user anna --state offline"
            })
    static final class ClientsCommand extends ListCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "CLIENT-ID",
                description = "only client ids that contain this text, or that match it if it contains *")
        @Nullable
        String clientId;

        @Option(names = "--user", description = "only user names that contain this text")
        @Nullable
        String user;

        @Option(names = "--address", description = "only addresses with this prefix")
        @Nullable
        String address;

        @Option(names = "--listener", description = "only clients of this listener")
        @Nullable
        String listener;

        @Option(names = "--protocol", description = "only this MQTT version: 3.1, 3.1.1 or 5.0")
        @Nullable
        String protocol;

        @Option(names = "--state", description = "only clients in this state: connected or offline")
        @Nullable
        String state;

        @Option(names = "--queued", description = "only clients with queued messages")
        boolean queued;

        @Option(names = "--dropped", description = "only clients whose queues have dropped messages")
        boolean dropped;

        @Override
        public Integer call() throws InterruptedException {
            String wanted = state == null ? null : state.strip().toLowerCase(Locale.ROOT);
            if (wanted != null && !List.of("", "connected", "offline", "away").contains(wanted)) {
                throw new ConfigurationException(
                        "--state: '" + state + "' is not allowed; expected connected or offline");
            }
            String path = with(with(with(ALL, "clientId", clientId), "user", user), "address", address);
            path = with(
                    with(with(path, "listener", listener), "protocol", protocol),
                    "state",
                    "offline".equals(wanted) ? "away" : wanted);
            path = with(with(path, "queued", queued), "dropped", dropped);
            return printPage(
                    path,
                    "clients",
                    "clientId",
                    "state",
                    "user",
                    "address",
                    "protocol",
                    "node",
                    "subscriptions",
                    "queueMessages",
                    "dropped");
        }
    }

    /** Implements {@code covey client}. */
    @Command(
            name = "client",
            description = {
                "Shows one client: session, connection, subscriptions, queue and history. Can also"
                        + " change its subscriptions, even while it is offline.",
                "Example: covey client device1 --subscribe 'orders/#'"
            })
    static final class ClientCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(names = "--subscribe", paramLabel = "FILTER", description = "subscribe the client to this topic filter")
        @Nullable
        String subscribe;

        @Option(names = "--qos", description = "the QoS for --subscribe: 0, 1 or 2 (default: ${DEFAULT-VALUE})")
        int qos = 1;

        @Option(
                names = "--unsubscribe",
                paramLabel = "FILTER",
                description = "unsubscribe the client from this topic filter")
        @Nullable
        String unsubscribe;

        @Override
        public Integer call() throws InterruptedException {
            if (subscribe != null && unsubscribe != null) {
                throw new ConfigurationException("--subscribe and --unsubscribe cannot be combined");
            }
            if (subscribe != null) {
                return act(
                        this,
                        clientId,
                        action("subscribe").put("filter", subscribe).put("qos", qos));
            }
            if (unsubscribe != null) {
                return act(this, clientId, action("unsubscribe").put("filter", unsubscribe));
            }
            JsonObject response = node.client().send("GET", path(clientId));
            if (json) {
                System.out.println(response.encodePrettily());
                return reportMissing(response);
            }
            for (String field : List.of("state", "user", "address", "listener", "protocol", "node", "connectedAt")) {
                System.out.printf("%-15s %s%n", field, displayValue(response, field));
            }
            System.out.printf(
                    "%-15s %s%n", "sending", response.getJsonObject("sending").getString("reason"));
            System.out.printf("%-15s %s%n", "queue", describeQueue(response.getJsonObject("queue")));
            System.out.printf("%-15s %s%n%n", "dropped", describeDrops(response.getJsonObject("drops")));
            print(response.getJsonArray("subscriptionList"), "filter", "qos", "noLocal", "retainAsPublished");
            print(response.getJsonArray("history"), "at", "event", "node", "address", "times", "why");
            return reportMissing(response);
        }

        private static String describeQueue(JsonObject queue) {
            Long oldest = queue.getLong("oldestAgeSeconds");
            return "messages: " + queue.getLong("messages") + " (" + queue.getLong("waiting") + " waiting, "
                    + queue.getLong("inFlight") + " in flight), bytes: " + queue.getLong("bytes")
                    + (oldest == null ? "" : ", oldest: " + oldest + " s");
        }

        private static String describeDrops(JsonObject drops) {
            String reasons = drops.fieldNames().stream()
                    .filter(reason -> drops.getLong(reason) > 0)
                    .map(reason -> reason.replace('_', ' ') + ": " + drops.getLong(reason))
                    .collect(Collectors.joining(", "));
            return reasons.isEmpty() ? "none" : reasons;
        }

        private static String displayValue(JsonObject client, String field) {
            String otherwise = client.getBoolean("contactKnown", true) ? "-" : "unknown: no node has a record of it";
            Object value = field(client, field);
            return value == null ? otherwise : printable(value.toString());
        }

        private static void print(JsonArray rows, String... columns) {
            table(rows, columns).forEach(System.out::println);
            System.out.println();
        }
    }

    /** Implements {@code covey explain}. */
    @Command(
            name = "explain",
            description = {
                "Diagnoses why a client cannot connect or why its messages are missing or late.",
                "Example: covey explain device1 orders/17"
            })
    static final class ExplainCommand extends OperatorCommand {
        @Parameters(index = "0", paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "TOPIC",
                description = "a topic that the client should receive")
        @Nullable
        String topic;

        @Override
        public Integer call() throws InterruptedException {
            JsonObject response =
                    node.client().send("GET", with(with("/api/v1/explain", "client", clientId), "topic", topic));
            if (json) {
                System.out.println(response.encodePrettily());
                return reportMissing(response);
            }
            table(response.getJsonArray("steps"), "result", "text").forEach(System.out::println);
            System.out.println();
            System.out.println(printable(response.getJsonObject("verdict").getString("text")));
            System.out.println(printable(response.getJsonObject("advice").getString("text")));
            return reportMissing(response);
        }
    }

    /** Implements {@code covey queue}. */
    @Command(name = "queue", description = "Shows, purges or moves the queued messages of a client.")
    static final class QueueCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 20;

        @Option(names = "--purge", description = "delete all messages that have not been sent")
        boolean purge;

        @Option(
                names = "--move",
                paramLabel = "CLIENT-ID",
                description = "move all unsent messages to this client, whose session must exist")
        @Nullable
        String move;

        @Override
        public Integer call() throws InterruptedException {
            if (purge && move != null) {
                throw new ConfigurationException("--purge and --move cannot be combined");
            }
            if (purge) {
                return act(this, clientId, action("purge"));
            }
            if (move != null) {
                return act(this, clientId, action("move").put("to", move));
            }
            JsonObject response = node.client().send("GET", with(path(clientId) + "/queue", "limit", limit));
            int status = printList(response, "messages", "sequence", "state", "publishedAt", "qos", "topic", "payload");
            if (!json) {
                System.out.println(
                        response.getJsonArray("messages").size() + " of " + response.getInteger("total") + " messages");
            }
            return status;
        }
    }

    /** Implements {@code covey kick}. */
    @Command(name = "kick", description = "Closes a client's connection. The client may connect again.")
    static final class KickCommand extends OperatorCommand {
        @Parameters(paramLabel = "CLIENT-ID", description = "the exact client id")
        String clientId = "";

        @Option(
                names = {"--delete", "--end"},
                description = "also delete the session, including its subscriptions and queue")
        boolean deleteSession;

        @Override
        public Integer call() throws InterruptedException {
            return act(this, clientId, action(deleteSession ? "end" : "disconnect"));
        }
    }

    private static JsonObject action(String name) {
        return new JsonObject().put("action", name);
    }

    private static int act(OperatorCommand command, String clientId, JsonObject action) throws InterruptedException {
        Duration timeout = action.containsKey("to") ? MOVE_TIMEOUT : ManagementClient.TIMEOUT;
        JsonObject response = command.node.client().send("POST", path(clientId) + "/actions", action, timeout);
        if (command.json) {
            System.out.println(response.encodePrettily());
        }
        for (Object failed : response.getJsonArray("failed")) {
            System.err.println("covey: " + ((JsonObject) failed).getString("error"));
        }
        int status = OperatorCommand.reportMissing(response);
        if (!command.json && response.getInteger("done", 0) > 0) {
            System.out.println(OperatorCommand.printable(confirmation(clientId, action)));
        }
        return response.getJsonArray("failed").isEmpty() ? status : OperatorCommand.INCOMPLETE;
    }

    private static String confirmation(String clientId, JsonObject action) {
        return switch (action.getString("action")) {
            case "subscribe" -> "subscribed " + clientId + " to " + action.getString("filter");
            case "unsubscribe" -> "unsubscribed " + clientId + " from " + action.getString("filter");
            case "purge" -> "purged the queue of " + clientId;
            case "move" -> "moved the queue of " + clientId + " to " + action.getString("to");
            case "end" -> "deleted the session of " + clientId;
            default -> clientId + " is disconnected";
        };
    }
}
