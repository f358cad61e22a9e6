package io.covey.cli.rest;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AffectedClient;
import io.covey.api.ConfigurationApi.ChangeEffect;
import io.covey.api.ConfigurationApi.PreviewRequest;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.Effect;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Reports the effect of a change of settings or rules before it is made, and on a terminal asks whether to make a harmful one. */
@SuppressWarnings("SystemConsoleNull") // on JDK 22 and later, null without a terminal if jdk.console is java.base
public final class ChangePreview {
    /** A script does not wait for an answer, so it does not wait long for the numbers either. */
    private static final int SCRIPT_SECONDS = 2;

    private static final int EXAMPLES_MAX = 5;
    private static final int INCOMPLETE = 1;

    @Option(names = "--dry-run", description = "show the effect of the change, and change nothing")
    boolean dryRun;

    @Option(
            names = "--yes",
            description = "on a terminal, do not ask before clients are disconnected or denied, or messages dropped")
    boolean yes;

    /** Makes a change, and returns the exit status. */
    public interface Change {
        int make() throws InterruptedException;
    }

    /** Refuses the options for an action that changes nothing that has a preview. */
    public void requireUnused(String expected) {
        if (dryRun || yes) {
            throw new ConfigurationException("--dry-run and --yes require " + expected);
        }
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns whether someone reads the effect before the change is made. */
    public boolean isAwaited() {
        return dryRun || (!yes && System.console() != null);
    }

    /** Reports the effect, and then makes the change unless this is a dry run or the operator declines. Returns the exit status. */
    public int run(ManagementClient client, boolean json, ProposedChange proposed, Change change)
            throws InterruptedException {
        return run(client, json, proposed, List.of(), change);
    }

    /**
     * Reports the effect of a change that consists of more than a node can preview, and then makes it unless this is a dry
     * run or the operator declines. Returns the exit status.
     *
     * @param notEvaluated names the other parts of the change
     */
    public int run(
            ManagementClient client, boolean json, ProposedChange proposed, List<String> notEvaluated, Change change)
            throws InterruptedException {
        ApiResponse<ChangeEffect> response;
        try {
            response = client.send(
                    ConfigurationApi.PREVIEW,
                    new PreviewRequest(isAwaited() ? ConfigurationApi.PREVIEW_SECONDS_MAX : SCRIPT_SECONDS, proposed));
        } catch (ConfigurationException failed) {
            if (isAwaited()) {
                throw failed;
            }
            // A script continues whatever the preview says, also on a node that a rolling upgrade has not reached yet.
            int status = change.make();
            System.err.println("covey: the effect could not be previewed: " + failed.getMessage());
            return status;
        }
        if (!notEvaluated.isEmpty()) {
            JsonObject extended = response.json()
                    .copy()
                    .put(
                            "notEvaluated",
                            new JsonArray(Stream.concat(response.value().notEvaluated().stream(), notEvaluated.stream())
                                    .toList()));
            response = new ApiResponse<>(ApiJson.read(extended, ChangeEffect.class), extended);
        }
        ChangeEffect effect = response.value();
        if (dryRun) {
            return reportDryRun(json, response);
        }
        describe(effect).forEach(line -> System.err.println("covey: " + line));
        if (!isAwaited() || !needsConfirmation(effect)) {
            return change.make(); // reports its errors and warnings itself
        }
        printProblems(effect);
        return ask(change);
    }

    /**
     * Reports what a deletion would affect, and on a terminal asks before it disconnects clients. Returns the exit status.
     * Call it only if the effect {@link #isAwaited}.
     */
    public int run(boolean json, Map<String, Long> counts, Change deletion) throws InterruptedException {
        return run(json, new Effect(counts, null, null), deletion);
    }

    /** Like {@link #run(boolean, Map, Change)}, for a node's dry run. It also asks before sessions or messages are deleted. */
    public int run(boolean json, Effect effect, Change deletion) throws InterruptedException {
        String text = "this would affect " + Effect.describe(effect.counts());
        if (dryRun) {
            System.out.println(
                    json
                            ? ApiJson.format(JsonObject.of("effect", ApiJson.toJson(effect)))
                            : "dry run, nothing was changed; " + text);
            if (!json && effect.confirm() != null) {
                System.err.println(
                        "covey: to affect no more than this, replace --dry-run with --confirm " + effect.confirm());
            }
            return 0;
        }
        if (Stream.of(Effect.CLIENTS, Effect.SESSIONS, Effect.DELAYED, Effect.DEAD_LETTERS)
                .allMatch(kind -> effect.count(kind) == 0)) {
            return deletion.make();
        }
        System.err.println("covey: " + text);
        return ask(deletion);
    }

    static boolean needsConfirmation(ChangeEffect effect) {
        return !effect.examples().isEmpty()
                || effect.droppedMessages() > 0
                || !effect.complete()
                || !effect.notEvaluated().isEmpty()
                || !effect.failed().isEmpty()
                || !effect.warnings().isEmpty();
    }

    private static int ask(Change change) throws InterruptedException {
        Console terminal = Objects.requireNonNull(System.console());
        if (String.valueOf(terminal.readLine("Apply the change? [y/N] "))
                .strip()
                .matches("(?i)y(es)?")) {
            return change.make();
        }
        System.err.println("covey: nothing was changed");
        return INCOMPLETE;
    }

    private static void printProblems(ChangeEffect effect) {
        effect.failed()
                .forEach(each -> System.err.println(
                        "covey: " + each.node() + " would reject the change: " + printable(each.error())));
        effect.warnings().forEach(warning -> System.err.println("covey: warning: " + printable(warning)));
    }

    private static int reportDryRun(boolean json, ApiResponse<ChangeEffect> response) {
        ChangeEffect effect = response.value();
        printProblems(effect);
        if (json) {
            System.out.println(response.text());
        } else if (!effect.nodes().isEmpty()) {
            effect.nodes().forEach(node -> {
                if (!node.changed().isEmpty()) {
                    System.out.println(node.node() + ": would change " + String.join(", ", node.changed()));
                }
                if (!node.restartRequired().isEmpty()) {
                    System.out.println(
                            node.node() + ": restart required for " + String.join(", ", node.restartRequired()));
                }
            });
            List<String> lines = describe(effect);
            (lines.isEmpty() ? List.of("no client would be disconnected or denied, and no message dropped") : lines)
                    .forEach(System.out::println);
            System.out.println("dry run, nothing was changed");
        }
        if (effect.nodes().isEmpty()) {
            throw new ConfigurationException("the change is invalid");
        }
        effect.missing().nodes().forEach(node -> System.err.println("covey: " + node + ": down or not responding"));
        return effect.failed().isEmpty()
                        && effect.complete()
                        && effect.missing().nodes().isEmpty()
                ? 0
                : INCOMPLETE;
    }

    private static List<String> describe(ChangeEffect effect) {
        List<String> lines = new ArrayList<>();
        if (effect.disconnected() > 0) {
            lines.add(count(effect.disconnected(), "client") + " would be disconnected");
        }
        if (effect.denied() > 0) {
            lines.add(count(effect.denied(), "client") + " would be denied topics that are in use");
        }
        if (effect.droppedMessages() > 0) {
            lines.add("up to " + count(effect.droppedMessages(), "queued message") + " of "
                    + count(effect.queues(), "session") + " would be dropped or withheld");
        }
        effect.examples().stream()
                .limit(EXAMPLES_MAX)
                .forEach(each -> lines.add(printable("  " + each.clientId() + ": " + describe(each))));
        if (effect.timedOut()) {
            lines.add("not all clients could be examined in time, so more may be affected");
        }
        if (effect.unknownUsers() > 0) {
            lines.add("the user of " + count(effect.unknownUsers(), "session")
                    + " with queued messages is unknown, so more may be affected");
        }
        if (!effect.notEvaluated().isEmpty()) {
            lines.add("the effect of these keys on clients and messages is not predicted: "
                    + String.join(", ", effect.notEvaluated()));
        }
        return lines;
    }

    private static String describe(AffectedClient client) {
        return switch (client.effect()) {
            case "subscription" -> "loses topics of its subscription " + client.detail();
            case "publish" -> "may no longer publish to " + client.detail();
            case "limit" -> "its queue exceeds the limit by " + count(Long.parseLong(client.detail()), "message");
            default -> client.detail();
        };
    }

    private static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
