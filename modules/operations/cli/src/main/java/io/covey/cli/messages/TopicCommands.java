package io.covey.cli.messages;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ErrorResponse;
import io.covey.api.MessagesApi;
import io.covey.api.MessagesApi.LostMessages;
import io.covey.api.MessagesApi.MessageInput;
import io.covey.api.MessagesApi.MessageView;
import io.covey.api.MessagesApi.PublishRequest;
import io.covey.api.MessagesApi.PublishResult;
import io.covey.api.MessagesApi.SubscribeQuery;
import io.covey.api.RetainedApi;
import io.covey.api.RetainedApi.RetainedDeleted;
import io.covey.api.RetainedApi.RetainedDeletion;
import io.covey.api.RetainedApi.RetainedList;
import io.covey.api.RetainedApi.RetainedQuery;
import io.covey.api.SubscriptionsApi;
import io.covey.api.SubscriptionsApi.ReceiverList;
import io.covey.api.SubscriptionsApi.ReceiverQuery;
import io.covey.api.SubscriptionsApi.Subscriber;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.Effect;
import io.covey.cli.operator.ListCommand;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that work with the topics and messages of a running cluster. */
public final class TopicCommands {
    private TopicCommands() {}

    /** Returns a value that may be given as an argument or as an option. */
    private static @Nullable String either(@Nullable String argument, @Nullable String option, String name) {
        if (argument != null && option != null) {
            throw new ConfigurationException(
                    name + " cannot be combined with the argument '" + argument + "'; give the value once");
        }
        return argument == null ? option : argument;
    }

    /** Implements {@code covey subscriptions}. */
    @Command(name = "subscriptions", description = "Lists the subscriptions that match a topic.")
    public static final class SubscriptionsCommand extends OperatorCommand {
        @Parameters(paramLabel = "TOPIC", description = "the topic name")
        String topic = "";

        @Option(names = "--limit", description = "maximum number of rows (default: ${DEFAULT-VALUE})")
        int limit = 100;

        @Override
        public Integer call() throws InterruptedException {
            ApiResponse<ReceiverList> response =
                    client().send(SubscriptionsApi.RECEIVERS, new ReceiverQuery(topic, limit));
            print(
                    response,
                    new Table<>(response.value().receivers())
                            .column("CLIENT ID", Subscriber::clientId)
                            .column("STATE", row -> clientState(row.state()))
                            .column("QOS", Subscriber::qos)
                            .column("SHARE", Subscriber::share)
                            .column("FILTER", Subscriber::filter));
            return reportMissing(response.value().missing());
        }
    }

    /** Implements {@code covey retained}. */
    @Command(
            name = "retained",
            description = {
                "Lists retained messages, or deletes them.",
                "Example: covey retained 'sensors/#' --delete --dry-run"
            })
    public static final class RetainedCommand extends ListCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "FILTER",
                description = "the topic filter; required with --delete (default: #)")
        @Nullable
        String given;

        @Option(names = "--contains", paramLabel = "TEXT", description = "only topics that contain this text")
        @Nullable
        String contains;

        @Option(names = "--older-days", description = "only messages that were published at least this many days ago")
        int olderDays;

        @Option(names = "--delete", description = "delete the selected messages")
        boolean delete;

        @Mixin
        ConfirmOptions confirm = new ConfirmOptions();

        @Override
        public Integer call() throws InterruptedException {
            if (olderDays < 0) {
                throw new ConfigurationException(
                        "--older-days: '" + olderDays + "' is not allowed; expected 0 or more");
            }
            long olderSeconds = TimeUnit.DAYS.toSeconds(olderDays);
            confirm.requireAction(delete, "--delete");
            if (delete && given == null) {
                throw new ConfigurationException("--delete requires a topic filter; '#' selects all retained messages");
            }
            String filter = given == null ? "#" : given;
            if (delete) {
                return delete(filter, olderSeconds);
            }
            RetainedQuery query = new RetainedQuery(
                    filter, contains, olderSeconds, "topic", limit, after, MessagesApi.LISTED_PAYLOAD_BYTES);
            ApiResponse<RetainedList> response = client().send(RetainedApi.LIST, query);
            print(
                    response,
                    new Table<>(response.value().messages())
                            .column("TOPIC", MessageView::topic)
                            .column("PUBLISHED AT", MessageView::publishedAt)
                            .column("QOS", MessageView::qos)
                            .column("BYTES", MessageView::bytes)
                            .column("PAYLOAD", MessageView::payload));
            reportTruncated(
                    json()
                            ? 0
                            : response.value().messages().stream()
                                    .filter(MessageView::truncated)
                                    .count());
            printCursor(response.value().next());
            return reportMissing(response.value().missing());
        }

        private int delete(String filter, long olderSeconds) throws InterruptedException {
            if (after != null) {
                throw new ConfigurationException("--delete and --after cannot be combined");
            }
            if (hasOption("--limit")) {
                throw new ConfigurationException("--delete and --limit cannot be combined; preview with --dry-run");
            }
            Outcome<RetainedDeleted> outcome = confirm.withoutQueues()
                    .sendInSlices(
                            client(),
                            RetainedApi.DELETE,
                            (step, withNew) -> new RetainedDeletion(filter, contains, olderSeconds, step));
            long selected = outcome.slices().stream()
                    .mapToLong(slice -> slice.value().selected())
                    .sum();
            long count = outcome.count(Effect.RETAINED);
            if (json()) {
                System.out.println(outcome.json("selected", "deleted"));
            } else {
                List<String> topics = outcome.slices().get(0).value().topics();
                topics.forEach(topic -> System.out.println(printable(topic)));
                if (selected > topics.size()) {
                    System.out.println("... and " + (selected - topics.size()) + " more, which are not listed");
                }
                System.out.println(count + (outcome.dryRun() ? " would be deleted" : " deleted"));
            }
            int status = reportMissing(outcome, RetainedDeleted::missing);
            if (count < selected) {
                System.err.println("covey: the broker rejected some deletions; retry the command");
                return INCOMPLETE;
            }
            return outcome.dryRun() ? outcome.printToken(json()) : status;
        }
    }

    /** Implements {@code covey publish}. */
    @Command(
            name = "publish",
            description =
                    "Publishes a message through a running node. Without MESSAGE, standard input is the" + " payload.")
    public static final class PublishCommand extends OperatorCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "the topic name")
        @Nullable
        String topicArgument;

        @Parameters(index = "1", arity = "0..1", paramLabel = "MESSAGE", description = "the payload as text")
        @Nullable
        String messageArgument;

        @Option(
                names = {"-t", "--topic"},
                paramLabel = "TOPIC",
                description = "the topic name, as in mosquitto_pub")
        @Nullable
        String topicOption;

        @Option(
                names = {"-m", "--message"},
                paramLabel = "MESSAGE",
                description = "the payload, as in mosquitto_pub")
        @Nullable
        String messageOption;

        @Option(
                names = {"-q", "--qos"},
                description = "the QoS: 0, 1 or 2 (default: ${DEFAULT-VALUE})")
        int qos = 1;

        @Option(
                names = {"-r", "--retain"},
                description = "set the RETAIN flag; an empty payload deletes the retained message")
        boolean retain;

        @Mixin
        WaitOptions waiting = new WaitOptions();

        @Override
        protected Duration timeout() {
            return super.timeout().plus(waiting.duration());
        }

        @Override
        public Integer call() throws InterruptedException {
            String topic = required(either(topicArgument, topicOption, "--topic"), "a topic");
            String message = either(messageArgument, messageOption, "--message");
            String payload = message == null ? Base64.getEncoder().encodeToString(input()) : message;
            MessageInput input = new MessageInput(
                    topic, payload, message == null ? "base64" : "text", qos, retain, waiting.properties());
            if (waiting.isRequested()) {
                return waiting.publish(client(), input, json());
            }
            ApiResponse<PublishResult> response = client().send(MessagesApi.PUBLISH, new PublishRequest(input, 0));
            if (json()) {
                System.out.println(response.text());
            } else if (Boolean.FALSE.equals(response.value().receivers())) {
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
    @Command(
            name = "subscribe",
            description = {
                "Subscribes to a topic filter and prints the messages as they arrive.",
                "It never joins a group: for $share/NAME/FILTER, it prints copies of the new messages."
            })
    public static final class SubscribeCommand extends OperatorCommand {
        @Parameters(arity = "0..1", paramLabel = "FILTER", description = "the topic filter")
        @Nullable
        String filterArgument;

        @Option(
                names = {"-t", "--topic"},
                paramLabel = "FILTER",
                description = "the topic filter, as in mosquitto_sub")
        @Nullable
        String filterOption;

        @Option(
                names = "--seconds",
                description = "stop after this many seconds, at most 3600 (default: ${DEFAULT-VALUE})")
        int seconds = 3_600;

        @Override
        public Integer call() throws InterruptedException {
            String filter = required(either(filterArgument, filterOption, "--topic"), "a topic filter");
            SubscribeQuery query = new SubscribeQuery(filter, seconds, MessagesApi.STREAMED_PAYLOAD_BYTES);
            client().streamEvents(MessagesApi.SUBSCRIBE, query, (event, data) -> {
                if (event.equals("lost")) {
                    System.err.println(
                            "covey: " + ApiJson.read(data, LostMessages.class).messages()
                                    + " messages were dropped, because they arrived too fast");
                } else if (event.equals("end")) {
                    System.err.println(
                            "covey: " + ApiJson.read(data, ErrorResponse.class).error());
                } else if (event.isEmpty()) {
                    MessageView message = ApiJson.read(data, MessageView.class);
                    System.out.println(json() ? data.encode() : printable(message.topic() + " " + message.payload()));
                }
            });
            return 0;
        }
    }
}
