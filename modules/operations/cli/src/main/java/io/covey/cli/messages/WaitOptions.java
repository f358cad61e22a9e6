package io.covey.cli.messages;

import io.covey.api.MessagesApi;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ManagementClient;
import io.covey.config.ConfigurationException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options with which {@code covey publish} waits for the receiver. */
final class WaitOptions {
    private static final int TIMEOUT_SECONDS_DEFAULT = 30;
    private static final int UNKNOWN = 3;

    @Option(
            names = "--wait",
            paramLabel = "ack|response",
            description = "wait for the receiver; the exit code is 1 if it rejects the message or that is dropped,"
                    + " and 3 if the outcome is unknown")
    @Nullable
    String until;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long --wait waits, and when the message expires (default: 30)")
    @Nullable
    Integer timeoutSeconds;

    @Option(names = "--client", paramLabel = "CLIENT-ID", description = "the receiver for which --wait waits")
    @Nullable
    String clientId;

    @Option(names = "--response-topic", paramLabel = "TOPIC", description = "the topic on which the receiver responds")
    @Nullable
    String responseTopic;

    boolean isRequested() {
        if (until == null && (timeoutSeconds != null || clientId != null)) {
            throw new ConfigurationException("--timeout and --client need --wait");
        }
        return until != null;
    }

    private int seconds() {
        return Objects.requireNonNullElse(timeoutSeconds, TIMEOUT_SECONDS_DEFAULT);
    }

    Duration duration() {
        return Duration.ofSeconds(until == null ? 0 : 2L * Math.max(0, seconds())); // it may first wait for its turn
    }

    MessagesApi.@Nullable MessageProperties properties() {
        return responseTopic == null ? null : new MessagesApi.MessageProperties(null, responseTopic, null, null);
    }

    /** Publishes the message, prints the outcome or the response's payload, and returns the exit code. */
    int publish(ManagementClient client, MessagesApi.MessageInput message, boolean json) throws InterruptedException {
        ApiResponse<MessagesApi.WaitResult> response = client.send(
                MessagesApi.PUBLISH_AND_WAIT,
                new MessagesApi.WaitRequest(message, Objects.requireNonNull(until), seconds(), clientId));
        MessagesApi.WaitResult result = response.value();
        System.out.println(json ? response.text().strip() : describe(result));
        return switch (result.outcome()) {
            case "acknowledged", "responded" -> 0;
            case "unknown" -> UNKNOWN;
            default -> 1;
        };
    }

    private static String describe(MessagesApi.WaitResult result) {
        MessagesApi.MessageView response = result.response();
        if (response != null) {
            return (response.encoding().equals("text") ? "" : "base64:") + response.payload();
        }
        return result.outcome()
                + (result.clientId() == null ? "" : " client=" + result.clientId())
                + (result.reason() == null ? "" : " reason=" + result.reason());
    }
}
