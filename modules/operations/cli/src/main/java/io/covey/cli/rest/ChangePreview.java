package io.covey.cli.rest;

import static io.covey.cli.terminal.Terminal.printable;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.AffectedClient;
import io.covey.api.ConfigurationApi.ChangeEffect;
import io.covey.api.ConfigurationApi.PreviewRequest;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.Release;
import io.covey.api.SessionsApi;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.bucket.model.SessionKind;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Reports the effect of a change of settings or rules before it is made, and on a terminal asks whether to make a harmful one. */
public final class ChangePreview {
    /** A script does not wait for an answer, so it does not wait long for the numbers either. */
    private static final int SCRIPT_SECONDS = 2;

    private static final int EXAMPLES_MAX = 5;
    private static final int INCOMPLETE = 1;

    @Option(names = "--dry-run", description = "show the effect of the change, and change nothing")
    boolean dryRun;

    @Option(
            names = "--yes",
            description = "confirm the effect without being asked; a script needs it to delete stored messages")
    boolean yes;

    @Option(
            names = "--confirm",
            paramLabel = "TOKEN",
            description = "affect only what the dry run that printed this token has covered")
    @Nullable
    String token;

    @Option(
            names = "--with-new-messages",
            description = "also accept the effect on messages that arrive or age after the preview")
    boolean withNewMessages;

    @Option(
            names = "--discard-withheld",
            description = "first delete the withheld messages of the sessions to which the change would deliver some")
    boolean discardWithheld;

    /** Makes a change, and returns the exit status. */
    public interface Change {
        int make(ChangeConfirmation confirmation) throws InterruptedException;
    }

    /** Returns the preview for a command whose other actions have these options. */
    public static ChangePreview of(ConfirmOptions options, boolean yes) {
        ChangePreview preview = new ChangePreview();
        preview.dryRun = options.dryRun;
        preview.token = options.token;
        preview.withNewMessages = options.withNewMessages;
        preview.yes = yes;
        return preview;
    }

    /** Returns the confirmation that the command line has. */
    public ChangeConfirmation confirmation() {
        if (token != null && (dryRun || discardWithheld)) {
            throw new ConfigurationException("--confirm cannot be combined with --dry-run or --discard-withheld");
        }
        return new ChangeConfirmation(token, withNewMessages);
    }

    /** Refuses the options for an action that changes nothing that has a preview. */
    public void requireUnused(String expected) {
        if (dryRun || yes) {
            throw new ConfigurationException("--dry-run and --yes require " + expected);
        }
        if (token != null || withNewMessages) {
            throw new ConfigurationException("--confirm and --with-new-messages require " + expected);
        }
        requireNoDiscard(expected);
    }

    /** Rejects {@code --discard-withheld} for an action whose preview does not report withheld messages. */
    public void requireNoDiscard(String expected) {
        if (discardWithheld) {
            throw new ConfigurationException("--discard-withheld requires " + expected);
        }
    }

    /** Returns whether the change depends on a complete preview. */
    public boolean isNeeded() {
        return isAwaited() || discardWithheld;
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns whether the command line has {@code --yes}. */
    public boolean isAccepted() {
        return yes;
    }

    /** Returns whether someone reads the effect before the change is made. */
    public boolean isAwaited() {
        return dryRun || (!yes && Terminal.isInteractive());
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
        if (confirmation().confirm() != null) {
            return change.make(confirmation());
        }
        boolean isNeeded = isNeeded();
        PreviewRequest request =
                new PreviewRequest(isNeeded ? ConfigurationApi.PREVIEW_SECONDS_MAX : SCRIPT_SECONDS, proposed);
        ApiResponse<ChangeEffect> response;
        try {
            response = client.send(ConfigurationApi.PREVIEW, request);
        } catch (ConfigurationException failed) {
            if (isNeeded) {
                throw failed;
            }
            // A script continues, because the node itself rejects a change that would delete stored messages.
            int status = change.make(ChangeConfirmation.NONE);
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
        if (isAwaited() && needsConfirmation(effect)) {
            printProblems(effect); // otherwise the change reports its errors and warnings itself
            if (!isApproved()) {
                return INCOMPLETE;
            }
        }
        if (discardWithheld && effect.failed().isEmpty()) {
            discard(client, request, effect);
        }
        String confirm = effect.effect() == null ? null : effect.effect().confirm();
        if (isAwaited()) {
            return change.make(new ChangeConfirmation(confirm, withNewMessages));
        }
        // With --yes, nobody has read the numbers, so they need not hold.
        return change.make(
                yes && effect.confirmationRequired() ? new ChangeConfirmation(confirm, true) : ChangeConfirmation.NONE);
    }

    /** A preview lists a limited number of sessions, so it is repeated until it has listed all. */
    private static void discard(ManagementClient client, PreviewRequest request, ChangeEffect first)
            throws InterruptedException {
        for (ChangeEffect effect = first;
                ;
                effect = client.send(ConfigurationApi.PREVIEW, request).value()) {
            Release release = effect.release();
            if (release != null && release.offlineSessions() > 0) {
                throw new ConfigurationException("--discard-withheld: the change was not made, because offline sessions"
                        + " keep denied messages in their ordinary queues; remove those and the withheld ones with"
                        + " `covey recall --filter FILTER --sessions PATTERN`, and repeat the change without"
                        + " --discard-withheld");
            }
            List<String> clientIds = release == null ? List.of() : release.clientIds();
            if (clientIds.isEmpty() && effect.timedOut()) {
                throw new ConfigurationException(
                        "--discard-withheld: not all sessions could be examined, so the change was not made; retry");
            }
            for (String clientId : clientIds) {
                var deletion =
                        new SessionsApi.SessionDeletion(SessionKind.withheldFrom(clientId), Confirmation.NONE, false);
                if (client.send(SessionsApi.DELETE, deletion).value().partitionsMissing() > 0) {
                    throw new ConfigurationException("--discard-withheld: the partition of " + printable(clientId)
                            + " did not respond, so the change was not made; retry");
                }
            }
            if (!clientIds.isEmpty()) {
                System.err.println("covey: discarded the withheld messages of " + count(clientIds.size(), "session"));
            }
            if (release == null || (release.sessions() == clientIds.size() && !effect.timedOut())) {
                return;
            }
        }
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
        ChangeConfirmation bound = new ChangeConfirmation(effect.confirm(), withNewMessages);
        if (Stream.of(Effect.CLIENTS, Effect.SESSIONS, Effect.DELAYED, Effect.DEAD_LETTERS)
                .allMatch(kind -> effect.count(kind) == 0)) {
            return deletion.make(bound);
        }
        System.err.println("covey: " + text);
        return isApproved() ? deletion.make(bound) : INCOMPLETE;
    }

    static boolean needsConfirmation(ChangeEffect effect) {
        return !effect.examples().isEmpty()
                || effect.droppedMessages() > 0
                || !effect.stored().isEmpty()
                || effect.release() != null
                || !effect.complete()
                || !effect.notEvaluated().isEmpty()
                || !effect.failed().isEmpty()
                || !effect.warnings().isEmpty();
    }

    private static boolean isApproved() {
        boolean approved = Terminal.confirm("Apply the change?");
        if (!approved) {
            System.err.println("covey: nothing was changed");
        }
        return approved;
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
            if (effect.effect() != null && needsConfirmation(effect)) {
                System.err.println("covey: to affect no more than this, replace --dry-run with --confirm "
                        + effect.effect().confirm());
            }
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
        effect.stored().forEach(each -> lines.add(printable(each.describe())));
        Release release = effect.release();
        if (release != null && release.sessions() > 0) {
            lines.add("up to " + count(release.messages(), "withheld message") + " of "
                    + count(release.sessions(), "session") + ", such as "
                    + printable(release.clientIds().getFirst())
                    + ", would be delivered unless --discard-withheld is given");
        }
        if (release != null && release.offlineSessions() > 0) {
            lines.add(count(release.offlineSessions(), "offline session") + ", such as "
                    + printable(String.join(
                            ", ",
                            release.offlineClientIds().stream()
                                    .limit(EXAMPLES_MAX)
                                    .toList()))
                    + ", would get any queued messages on topics that are denied now");
        }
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
