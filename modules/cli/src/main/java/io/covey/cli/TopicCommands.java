package io.covey.cli;

import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that work with the topics and messages of a running cluster. */
final class TopicCommands {
    private TopicCommands() {}

    /** Implements {@code covey subscriptions}. */
    @Command(name = "subscriptions", description = "Lists the subscriptions that match a topic.")
    static final class SubscriptionsCommand extends OperatorCommand {
        @Parameters(paramLabel = "TOPIC", description = "the topic name")
        String topic = "";

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 100;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/subscriptions", "topic", topic), "limit", limit);
            return printList(
                    node.client().send("GET", path), "receivers", "clientId", "state", "qos", "share", "filter");
        }
    }

    /** Implements {@code covey retained}. */
    @Command(
            name = "retained",
            description = {
                "Lists retained messages, or deletes them.",
                "Example: covey retained 'sensors/#' --delete --dry-run"
            })
    static final class RetainedCommand extends ListCommand {
        @Parameters(arity = "0..1", paramLabel = "FILTER", description = "the topic filter (default: ${DEFAULT-VALUE})")
        String filter = "#";

        @Option(names = "--contains", paramLabel = "TEXT", description = "only topics that contain this text")
        @Nullable
        String contains;

        @Option(names = "--older-days", description = "only messages that were published at least this many days ago")
        int olderDays;

        @Option(names = "--delete", description = "delete the selected messages")
        boolean delete;

        @Option(names = "--dry-run", description = "with --delete, only show what would be deleted")
        boolean dryRun;

        @Override
        public Integer call() throws InterruptedException {
            if (olderDays < 0) {
                throw new ConfigurationException(
                        "--older-days: '" + olderDays + "' is not allowed; expected 0 or more");
            }
            String path = with(with("/api/v1/retained", "filter", filter), "contains", contains);
            path = with(path, "olderSeconds", olderDays == 0 ? null : TimeUnit.DAYS.toSeconds(olderDays));
            if (delete) {
                return delete(path);
            }
            return printPage(path, "messages", "topic", "publishedAt", "qos", "bytes", "payload");
        }

        private int delete(String path) throws InterruptedException {
            if (after != null) {
                throw new ConfigurationException("--delete and --after cannot be combined");
            }
            ManagementClient client = node.client();
            int selected = 0;
            int deleted = 0;
            JsonObject response;
            do { // each request deletes a limited number of messages
                response = client.send("DELETE", with(path, "dryRun", dryRun));
                selected += response.getInteger("selected");
                deleted += response.getInteger("deleted");
            } while (!dryRun && response.getBoolean("more") && response.getInteger("deleted") > 0);
            if (json) {
                System.out.println(response.put("selected", selected)
                        .put("deleted", deleted)
                        .encodePrettily());
            } else {
                response.getJsonArray("topics").forEach(topic -> System.out.println(printable(topic.toString())));
                System.out.println(
                        dryRun
                                ? selected + (response.getBoolean("more") ? " or more" : "") + " would be deleted"
                                : deleted + " deleted");
            }
            if (!dryRun && response.getInteger("deleted") < response.getInteger("selected")) {
                System.err.println("covey: the broker rejected some deletions; retry the command");
                reportMissing(response);
                return INCOMPLETE;
            }
            return reportMissing(response);
        }
    }

    /** Implements {@code covey publish}. */
    @Command(
            name = "publish",
            description =
                    "Publishes a message through a running node. Without MESSAGE, standard input is the" + " payload.")
    static final class PublishCommand extends OperatorCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic name")
        String topic = "";

        @Parameters(index = "1", arity = "0..1", paramLabel = "MESSAGE", description = "the payload as text")
        @Nullable
        String message;

        @Option(names = "--qos", description = "the QoS: 0, 1 or 2 (default: ${DEFAULT-VALUE})")
        int qos = 1;

        @Option(names = "--retain", description = "set the RETAIN flag; an empty payload deletes the retained message")
        boolean retain;

        @Override
        public Integer call() throws InterruptedException {
            JsonObject body =
                    new JsonObject().put("topic", topic).put("qos", qos).put("retain", retain);
            if (message == null) {
                body.put("payload", Base64.getEncoder().encodeToString(input())).put("encoding", "base64");
            } else {
                body.put("payload", message);
            }
            JsonObject response = node.client().send("POST", "/api/v1/publish", body);
            if (json) {
                System.out.println(response.encodePrettily());
            } else if (Boolean.FALSE.equals(response.getValue("receivers"))) {
                System.out.println("published; no matching subscribers");
            }
            return 0;
        }

        private static byte[] input() {
            try {
                return System.in.readAllBytes();
            } catch (IOException failure) {
                throw new ConfigurationException("cannot read standard input: " + failure.getMessage());
            }
        }
    }

    /** Implements {@code covey subscribe}. */
    @Command(name = "subscribe", description = "Subscribes to a topic filter and prints the messages as they arrive.")
    static final class SubscribeCommand extends OperatorCommand {
        @Parameters(paramLabel = "FILTER", description = "the topic filter")
        String filter = "";

        @Option(
                names = "--seconds",
                description = "stop after this many seconds, at most 3600 (default: ${DEFAULT-VALUE})")
        int seconds = 3_600;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/subscribe", "filter", filter), "seconds", seconds);
            node.client().streamEvents(path, (event, data) -> {
                if (event.equals("lost")) {
                    System.err.println("covey: " + data.getInteger("messages")
                            + " messages were dropped, because they arrived too fast");
                } else if (event.equals("end")) {
                    System.err.println("covey: " + data.getString("error"));
                } else if (event.isEmpty()) {
                    System.out.println(
                            json
                                    ? data.encode()
                                    : printable(data.getString("topic")) + " " + printable(data.getString("payload")));
                }
            });
            return 0;
        }
    }
}
