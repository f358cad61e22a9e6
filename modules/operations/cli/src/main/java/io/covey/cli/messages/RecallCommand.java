package io.covey.cli.messages;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.RecallRequest;
import io.covey.api.SessionsApi.RecallResult;
import io.covey.api.SessionsApi.RecallTarget;
import io.covey.api.SessionsApi.RetainedMatches;
import io.covey.api.confirm.Effect;
import io.covey.cli.operator.OperatorCommand;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.rest.NoResponseException;
import io.covey.config.ConfigurationException;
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
        System.out.println(
                json()
                        ? outcome.json("recalled", "sent", "newer", "delayedKept", "skipped")
                        : (outcome.dryRun() ? "dry run, nothing was changed; this would recall " : "recalled ")
                                + Effect.describe(outcome.counts())
                                + "; already sent and not yet acknowledged: " + sum(outcome, RecallResult::sent));
        warn(sum(outcome, RecallResult::newer), "published after the dry run; repeat the recall");
        warn(
                sum(outcome, RecallResult::delayedKept),
                "delayed, and not queued for any client yet; recall without --client and --sessions");
        long skipped = sum(outcome, RecallResult::skipped);
        warn(skipped, "just being published or moved, deferred for a tenant, or the memory is full; repeat the recall");
        RetainedMatches retained = outcome.last().value().retained();
        if (retained != null) {
            warn(retained);
        }
        if (outcome.dryRun()) {
            return outcome.printToken(json());
        }
        return Math.max(reportMissing(outcome, RecallResult::missing), skipped > 0 ? INCOMPLETE : 0);
    }

    private Outcome<RecallResult> send(RecallTarget target) throws InterruptedException {
        ManagementClient client = client();
        AtomicInteger requests = new AtomicInteger();
        try {
            return confirm.send(client, SessionsApi.RECALL, (step, withNew) -> {
                requests.incrementAndGet();
                return new RecallRequest(target, step, withNew);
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
