package io.covey.cli.groups;

import io.covey.api.GroupsApi;
import io.covey.api.GroupsApi.GroupPath;
import io.covey.api.GroupsApi.GroupRewound;
import io.covey.api.GroupsApi.HistoryView;
import io.covey.api.GroupsApi.RewindCancelled;
import io.covey.api.GroupsApi.RewindRequest;
import io.covey.api.GroupsApi.RewindView;
import io.covey.api.confirm.Effect;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.TimeArgument;
import io.covey.config.ConfigurationException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code covey groups} that rewind a group, and the requests for them. */
public final class RewindOptions {
    @Option(
            names = "--rewind",
            paramLabel = "TIME",
            description = "deliver the history again from an age such as 1h, or a date such as '2030-01-31 12:00'")
    @Nullable
    String from;

    @Option(names = "--until", paramLabel = "TIME", description = "with --rewind: end at this age or date")
    @Nullable
    String until;

    @Option(names = "--cancel-rewind", description = "stop the running rewind")
    boolean cancel;

    public boolean rewinds() {
        return from != null;
    }

    /** Returns how many actions were given. */
    public int countActions() {
        if (until != null && from == null) {
            throw new ConfigurationException("--until requires --rewind");
        }
        return (rewinds() ? 1 : 0) + (cancel ? 1 : 0);
    }

    /** Runs the action, and returns the exit status. Without a dry run or a token, a rewind prints its count first. */
    public int run(ManagementClient client, ConfirmOptions confirm, String group, @Nullable String filter, boolean json)
            throws InterruptedException {
        if (from == null) {
            ApiResponse<RewindCancelled> response = client.send(GroupsApi.CANCEL_REWIND, new GroupPath(group));
            System.out.println(
                    json
                            ? response.text()
                            : "cancelled the rewind of " + group + " after about "
                                    + Effect.describe(
                                            Effect.MESSAGES, response.value().sent()));
            return 0;
        }
        String start = time("--rewind", from);
        String end = until == null ? null : time("--until", until);
        Outcome<GroupRewound> outcome = confirm.withoutQueues()
                .sendAfterPreview(
                        client,
                        GroupsApi.REWIND,
                        (step, withNew) -> new RewindRequest(group, start, end, filter, step),
                        preview -> printCount(preview, json));
        if (json) {
            System.out.println(outcome.json());
        } else if (!outcome.dryRun()) {
            System.out.println(describeStart(group, outcome));
        }
        return outcome.dryRun() ? outcome.printToken(json) : 0;
    }

    /** An age stays relative, so that the confirmation of a dry run has the same parameters. */
    private static String time(String option, String text) {
        return TimeArgument.isAge(text)
                ? text.strip()
                : TimeArgument.instant(option, text).toString();
    }

    private static void printCount(Outcome<GroupRewound> preview, boolean json) {
        GroupRewound found = preview.last().value();
        if (!json) {
            System.out.println(Effect.describe(Effect.MESSAGES, preview.count(Effect.MESSAGES))
                    + " to deliver again, from "
                    + seconds(found.from()) + (found.until() == null ? "" : " until " + seconds(found.until()))
                    + (found.queued() == 0
                            ? ""
                            : "; the backlog of " + Effect.describe(Effect.MESSAGES, found.queued()) + " follows"));
        }
        Instant oldest = found.oldest();
        if (oldest != null && oldest.isAfter(found.from())) {
            System.err.println("covey: the oldest message in the history is from " + seconds(oldest));
        }
    }

    private static String describeStart(String group, Outcome<GroupRewound> outcome) {
        GroupRewound started = outcome.last().value();
        long messages = outcome.count(Effect.MESSAGES);
        if (started.repeated()) {
            return "this token has already rewound " + group + "; nothing was changed";
        }
        if (messages == 0) {
            return "nothing to deliver again";
        }
        return "rewinding " + group + " by " + Effect.describe(Effect.MESSAGES, messages)
                + (started.connected() == 0 ? ", as soon as a member connects" : "")
                + "; `covey groups " + group + "` shows the progress";
    }

    /** Prints the history of a group and its last rewind. */
    public static void print(HistoryView history) {
        Instant oldest = history.oldest();
        System.out.println("history: " + Effect.describe(Effect.MESSAGES, history.messages()) + ", " + history.bytes()
                + " bytes" + (oldest == null ? "" : ", since " + seconds(oldest)));
        RewindView rewind = history.rewind();
        if (rewind == null) {
            return;
        }
        long missed = rewind.state().equals("complete") ? rewind.expected() - rewind.sent() - rewind.skipped() : 0;
        System.out.println("last rewind: " + rewind.state() + ", requested at " + seconds(rewind.requestedAt())
                + (rewind.state().equals("cancelled")
                        ? ""
                        : "; sent " + rewind.sent() + " of " + Effect.describe(Effect.MESSAGES, rewind.expected()))
                + (rewind.skipped() > 0
                        ? "; skipped " + rewind.skipped() + " because of the members' ACL or Maximum Packet Size"
                        : "")
                + (missed > 0 ? "; the others had expired or were trimmed" : ""));
    }

    /** Drops the fraction of a second, so that a rewind to the printed time includes the instant. */
    public static Instant seconds(Instant instant) {
        return instant.truncatedTo(ChronoUnit.SECONDS);
    }
}
