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
    static final class Subscriptions extends OperatorCommand {
        @Parameters(paramLabel = "TOPIC", description = "the topic name")
        String topic = "";

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 100;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/subscriptions", "topic", topic), "limit", limit);
            return printList(
                    node.client().ask("GET", path), "receivers", "clientId", "state", "qos", "share", "filter");
        }
    }

    /** Implements {@code covey retained}. */
    @Command(
            name = "retained",
            description = {
                "Lists retained messages, or deletes them.",
                "Example: covey retained 'sensors/#' --delete --dry-run"
            })
    static final class Retained extends ListCommand {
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
            JsonObject answer;
            do { // each request deletes a limited number of messages
                answer = client.ask("DELETE", with(path, "dryRun", dryRun));
                selected += answer.getInteger("selected");
                deleted += answer.getInteger("deleted");
            } while (!dryRun && answer.getBoolean("more") && answer.getInteger("deleted") > 0);
            if (json) {
                System.out.println(
                        answer.put("selected", selected).put("deleted", deleted).encodePrettily());
            } else {
                answer.getJsonArray("topics").forEach(topic -> System.out.println(printable(topic.toString())));
                System.out.println(
                        dryRun
                                ? selected + (answer.getBoolean("more") ? " or more" : "") + " would be deleted"
                                : deleted + " deleted");
            }
            if (!dryRun && answer.getInteger("deleted") < answer.getInteger("selected")) {
                System.err.println("covey: the broker rejected some deletions; retry the command");
                tellMissing(answer);
                return INCOMPLETE;
            }
            return tellMissing(answer);
        }
    }

    /** Implements {@code covey publish}. */
    @Command(
            name = "publish",
            description =
                    "Publishes a message through a running node. Without MESSAGE, standard input is the" + " payload.")
    static final class Publish extends OperatorCommand {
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
            JsonObject answer = node.client().ask("POST", "/api/v1/publish", body);
            if (json) {
                System.out.println(answer.encodePrettily());
            } else if (Boolean.FALSE.equals(answer.getValue("receivers"))) {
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
    static final class Subscribe extends OperatorCommand {
        @Parameters(paramLabel = "FILTER", description = "the topic filter")
        String filter = "";

        @Option(
                names = "--seconds",
                description = "stop after this many seconds, at most 3600 (default: ${DEFAULT-VALUE})")
        int seconds = 3_600;

        @Override
        public Integer call() throws InterruptedException {
            String path = with(with("/api/v1/subscribe", "filter", filter), "seconds", seconds);
            node.client().follow(path, (event, data) -> {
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
