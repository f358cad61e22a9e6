package io.covey.cli.messages;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.RecallRequest;
import io.covey.api.SessionsApi.RecallResult;
import io.covey.api.SessionsApi.RecallTarget;
import io.covey.api.SessionsApi.RetainedMatches;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.Effect;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.rest.NoResponseException;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Implements {@code covey recall}. */
@Command(
        name = "recall",
        description = {
            "Removes queued and delayed messages that have not been sent yet, and keeps all others in order.",
            "Example: covey recall --filter 'firmware/#' --dry-run"
        })
public final class RecallCommand extends OperatorCommand {
    private static final int LISTED_MAX = 1_000;

    @Option(names = "--id", paramLabel = "ID", description = "the messages with this User Property message-id")
    @Nullable
    String id;

    @Option(names = "--filter", paramLabel = "FILTER", description = "the messages whose topic matches")
    @Nullable
    String filter;

    @Option(names = "--client", paramLabel = "CLIENT_ID", description = "only from the queue of this client")
    @Nullable
    String clientId;

    @Option(
            names = "--sessions",
            paramLabel = "PATTERN",
            description = "only from the queues of these clients; * matches any characters")
    @Nullable
    String pattern;

    @Option(names = "--tenant", paramLabel = "NAME", description = "the tenant of the messages and clients")
    @Nullable
    String tenant;

    @Option(
            names = "--with-sent",
            description =
                    "also remove the messages that were sent and not acknowledged, so that they are not redelivered")
    boolean withSent;

    @Mixin
    ConfirmOptions confirm = new ConfirmOptions();

    @Override
    public Integer call() throws InterruptedException {
        if (id == null && filter == null) {
            throw new ConfigurationException("expected --id, --filter, or both");
        }
        if (clientId != null && pattern != null) {
            throw new ConfigurationException("--client and --sessions cannot be combined");
        }
        Outcome<RecallResult> outcome = send(new RecallTarget(id, filter, clientId, pattern, tenant));
        print(outcome);
        warn(sum(outcome, RecallResult::newer), "published after the dry run; repeat the recall");
        warn(
                sum(outcome, RecallResult::delayedKept),
                "delayed, and not queued for any client yet; recall without --client and --sessions");
        long skipped = sum(outcome, RecallResult::skipped);
        warn(skipped, "just being published or moved, or deferred for a tenant; repeat the recall");
        RetainedMatches retained = outcome.last().value().retained();
        if (retained != null) {
            warn(retained);
        }
        if (outcome.dryRun()) {
            return outcome.printToken(json());
        }
        return Math.max(reportMissing(outcome, RecallResult::missing), skipped > 0 ? INCOMPLETE : 0);
    }

    private void print(Outcome<RecallResult> outcome) {
        List<String> sentTo = outcome.slices().stream()
                .flatMap(slice -> slice.json().getJsonArray("sentTo", new JsonArray()).stream())
                .map(String::valueOf)
                .distinct()
                .sorted()
                .toList();
        long sent = sum(outcome, RecallResult::sent);
        boolean complete = sent == 0
                || outcome.slices().stream().allMatch(slice -> slice.value().sentToComplete());
        if (json()) {
            JsonObject all = new JsonObject(outcome.json("recalled", "sent", "newer", "delayedKept", "skipped"));
            System.out.println(
                    ApiJson.format(all.put("sentTo", new JsonArray(sentTo)).put("sentToComplete", complete)));
            return;
        }
        System.out.println((outcome.dryRun() ? "dry run, nothing was changed; this would recall " : "recalled ")
                + Effect.describe(outcome.counts())
                + "; already sent and not yet acknowledged: " + sent);
        if (!sentTo.isEmpty()) {
            String redelivery = outcome.dryRun() ? "would not get it again" : "will not get it again";
            System.out.println(
                    withSent
                            ? "these clients may have a message, and " + redelivery + ":"
                            : "these clients may have a message; add --with-sent to stop its redelivery:");
        }
        sentTo.stream().limit(LISTED_MAX).forEach(clientId -> System.out.println("  " + printable(clientId)));
        if (sentTo.size() > LISTED_MAX) {
            System.out.println("  and " + (sentTo.size() - LISTED_MAX) + " more, which --json lists");
        }
        if (!complete) {
            System.err.println("covey: the list of the clients that may have a message is incomplete");
        }
    }

    private Outcome<RecallResult> send(RecallTarget target) throws InterruptedException {
        ManagementClient client = client();
        AtomicInteger requests = new AtomicInteger();
        try {
            return confirm.send(client, SessionsApi.RECALL, (step, withNew) -> {
                requests.incrementAndGet();
                return new RecallRequest(target, step, withNew, withSent);
            });
        } catch (NoResponseException failure) {
            boolean mayHaveStarted = failure.isConnectionLost() || requests.get() > 1;
            if (confirm.isDryRun() || !mayHaveStarted) {
                throw failure;
            }
            throw new ConfigurationException(
                    "lost the connection to " + client.address()
                            + ", so the recall may be incomplete; it is safe to repeat it, also on another node with --management");
        }
    }

    private static void warn(RetainedMatches retained) {
        if (retained.count() > 0) {
            System.err.println("covey: not recalled: " + (retained.complete() ? "" : "at least ")
                    + Effect.describe(Effect.RETAINED, retained.count())
                    + ", which each new subscription gets again; delete for all clients with:");
            retained.filters()
                    .forEach(each -> System.err.println(
                            "  covey retained '" + printable(each).replace("'", "'\\''") + "' --delete"));
        } else if (!retained.complete()) {
            System.err.println(
                    "covey: the search for matching retained messages is incomplete; check `covey retained`");
        }
    }

    private static long sum(Outcome<RecallResult> outcome, ToLongFunction<RecallResult> field) {
        return outcome.slices().stream()
                .map(ApiResponse::value)
                .mapToLong(field)
                .sum();
    }

    private static void warn(long messages, String reason) {
        if (messages > 0) {
            System.err.println("covey: not recalled: " + Effect.describe(Effect.MESSAGES, messages) + ", " + reason);
        }
    }
}
