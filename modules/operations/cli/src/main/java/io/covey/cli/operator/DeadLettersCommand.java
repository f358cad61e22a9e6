package io.covey.cli.operator;

import io.covey.api.DeadLettersApi;
import io.covey.api.DeadLettersApi.DeadLetterEndpoints;
import io.covey.api.DeadLettersApi.DeadLetterList;
import io.covey.api.DeadLettersApi.DeadLetterQuery;
import io.covey.api.DeadLettersApi.DeadLetterQueueList;
import io.covey.api.DeadLettersApi.DeadLetterQueueView;
import io.covey.api.DeadLettersApi.DeadLetterView;
import io.covey.api.DeadLettersApi.PurgeRequest;
import io.covey.api.DeadLettersApi.Purged;
import io.covey.api.DeadLettersApi.ReplayRequest;
import io.covey.api.DeadLettersApi.Replayed;
import io.covey.api.MessagesApi;
import io.covey.api.binding.ApiJson;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ConfirmOptions;
import io.covey.cli.rest.ConfirmOptions.Outcome;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey dead-letters}. */
@Command(
        name = "dead-letters",
        description = {
            "Lists the queues that have dead letters, or lists, replays or deletes those of one queue.",
            "Example: covey dead-letters sinks.archive --replay"
        })
public final class DeadLettersCommand extends OperatorCommand {
    private static final String DENIED = "denied.";
    private static final String ALL_DENIED = DENIED + "*";

    @Parameters(
            arity = "0..1",
            paramLabel = "QUEUE",
            description =
                    "a name from the list, such as sinks.archive; with --replay, denied.* stands for the queues of all users")
    @Nullable
    String queue;

    @Mixin
    Options options = new Options();

    @Override
    public Integer call() throws InterruptedException {
        options.list |= queue != null && !options.replay && !options.purge && options.purgedTenant == null;
        if (options.countActions() != (queue == null ? 0 : 1)) {
            throw new ConfigurationException(
                    "expected a QUEUE with at most one of --replay, --purge and --purge-tenant");
        }
        if (ALL_DENIED.equals(queue)) {
            return replayAllDenied();
        }
        if (queue != null) {
            return options.run(this, DeadLettersApi.OF_QUEUES, queue);
        }
        ApiResponse<DeadLetterQueueList> response = client().send(DeadLettersApi.LIST);
        print(
                response,
                new Table<>(response.value().queues())
                        .column("QUEUE", DeadLetterQueueView::name)
                        .column("DEAD LETTERS", DeadLetterQueueView::deadLetters)
                        .column("BYTES", DeadLetterQueueView::bytes));
        if (response.value().truncated()) {
            System.err.println("covey: there are more queues; replay or purge these to see them");
        }
        return reportMissing(response.value().missing());
    }

    /** Replays the queue of each user once. A listing is bounded, so it lists again until it finds no further queue. */
    private int replayAllDenied() throws InterruptedException {
        if (!options.replay || options.limit != null) {
            throw new ConfigurationException(
                    ALL_DENIED + " accepts only --replay; `covey dead-letters` lists the queues");
        }
        Set<String> seen = new HashSet<>();
        Replayed total = new Replayed(0, 0, 0, 0, 0);
        DeadLetterQueueList listing;
        int seenBefore;
        do {
            seenBefore = seen.size();
            listing = client().send(DeadLettersApi.LIST).value();
            for (DeadLetterQueueView each : listing.queues()) {
                if (each.name().startsWith(DENIED) && seen.add(each.name())) {
                    Replayed one = options.replayInSlices(client(), DeadLettersApi.OF_QUEUES, each.name());
                    total = new Replayed(
                            total.replayed() + one.replayed(),
                            total.failed() + one.failed(),
                            0,
                            total.expired() + one.expired(),
                            0);
                }
            }
        } while (listing.truncated() && seen.size() > seenBefore);
        System.out.println(json() ? ApiJson.format(total) : Options.summary(total));
        if (listing.truncated()) {
            System.err.println(
                    "covey: further queues were not replayed; purge those that are still denied, and repeat the command");
        }
        int missing = reportMissing(listing.missing());
        return total.failed() > 0 || listing.truncated() ? Options.FAILED_AGAIN : missing;
    }

    /** The actions on one queue, which the commands for sinks, sources, bridges and groups have too. */
    static final class Options {
        private static final int LISTED = 100;

        /** The exit status when replayed dead letters have failed again. */
        private static final int FAILED_AGAIN = 1;

        /** The exit status when a tenant still has dead letters after a purge. */
        private static final int INCOMPLETE = 1;

        @Option(names = "--dead-letters", description = "list the oldest dead letters")
        boolean list;

        @Option(names = "--replay", description = "queue the dead letters for delivery again")
        boolean replay;

        @Option(names = "--purge", description = "delete all dead letters")
        boolean purge;

        @Option(
                names = "--purge-tenant",
                paramLabel = "TENANT",
                description = "delete one tenant's dead letters; not for a source")
        @Nullable
        String purgedTenant;

        @Option(
                names = "--limit",
                paramLabel = "COUNT",
                description = "the most dead letters to list (default: 100) or replay (default: all)")
        @Nullable
        Long limit;

        @Mixin
        ConfirmOptions confirm = new ConfirmOptions();

        /** Returns how many actions were given. Rejects options that none of them would use. */
        long countActions() {
            return countActions(false);
        }

        /** @param hasOtherAction whether the command has another action that uses {@link #confirm} */
        long countActions(boolean hasOtherAction) {
            confirm.requireAction(
                    hasOtherAction || purge || purgedTenant != null, "an action that deletes, such as --purge");
            if (limit != null && !list && !replay) {
                throw new ConfigurationException("--limit applies only to --dead-letters and --replay");
            }
            return Stream.of(list, replay, purge, purgedTenant != null)
                    .filter(given -> given)
                    .count();
        }

        /** Runs the one action that was given. Returns the exit status. */
        int run(OperatorCommand command, DeadLetterEndpoints endpoints, String name) throws InterruptedException {
            if (replay) {
                Replayed total = replayInSlices(command.client(), endpoints, name);
                System.out.println(command.json() ? ApiJson.format(total) : summary(total));
                return total.failed() > 0 ? FAILED_AGAIN : 0;
            }
            if (purge || purgedTenant != null) {
                return purge(command, endpoints, name, purgedTenant);
            }
            int max = limit == null ? LISTED : (int) Math.max(Integer.MIN_VALUE, Math.min(Integer.MAX_VALUE, limit));
            ApiResponse<DeadLetterList> response = command.client()
                    .send(endpoints.list(), new DeadLetterQuery(name, max, MessagesApi.LISTED_PAYLOAD_BYTES));
            command.print(
                    response,
                    new Table<>(response.value().deadLetters())
                            .column("FAILED AT", DeadLetterView::failedAt)
                            .column("CLIENT ID", DeadLetterView::clientId)
                            .column("TOPIC", DeadLetterView::topic)
                            .column("KIND", DeadLetterView::kind)
                            .column("PAYLOAD", Options::payload)
                            .column("RECEIVERS", DeadLetterView::receivers)
                            .column("REASON", DeadLetterView::reason));
            reportTruncation(response.value());
            OperatorCommand.reportTruncated(
                    command.json()
                            ? 0
                            : response.value().deadLetters().stream()
                                    .filter(letter -> Boolean.TRUE.equals(letter.truncated()))
                                    .count());
            return 0;
        }

        private int purge(OperatorCommand command, DeadLetterEndpoints endpoints, String name, @Nullable String tenant)
                throws InterruptedException {
            if ("".equals(tenant)) { // a request without a tenant deletes all
                throw new ConfigurationException("--purge-tenant needs the name of a tenant");
            }
            Outcome<Purged> outcome = confirm.withoutQueues()
                    .send(
                            command.client(),
                            endpoints.purge(),
                            (step, withNew) -> new PurgeRequest(name, tenant, null, step));
            if (outcome.dryRun()) {
                return outcome.printPreview(command.json());
            }
            long purged = outcome.slices().stream()
                    .mapToLong(each -> each.value().purged())
                    .sum();
            Purged slice = outcome.last().value();
            while (Objects.requireNonNullElse(slice.remaining(), 0L)
                    > 0) { // an unconfirmed request runs for a few seconds
                slice = command.client()
                        .send(endpoints.purge(), new PurgeRequest(name, tenant, slice.remaining(), Confirmation.NONE))
                        .value();
                purged += slice.purged();
            }
            long left = Objects.requireNonNullElse(slice.left(), 0L);
            System.out.println(
                    command.json()
                            ? ApiJson.format(new Purged(
                                    purged,
                                    slice.remaining(),
                                    slice.left(),
                                    new Effect(Map.of(Effect.DEAD_LETTERS, purged), null, null)))
                            : purged + " dead letters" + (tenant == null ? "" : " of " + tenant) + " purged"
                                    + (left > 0
                                            ? "; " + left + " arrived or moved meanwhile, so repeat the command"
                                            : ""));
            return left > 0 ? INCOMPLETE : 0;
        }

        private static @Nullable String payload(DeadLetterView letter) {
            return "base64".equals(letter.encoding()) ? "base64:" + letter.payload() : letter.payload();
        }

        private static void reportTruncation(DeadLetterList listing) {
            int shown = listing.deadLetters().size();
            if (listing.total() > shown) {
                System.err.println("covey: showing the oldest " + shown + " of " + listing.total() + " dead letters; "
                        + (listing.truncated()
                                ? "more do not fit in one response, so replay these with --limit to see the next"
                                : "--limit lists up to 1000"));
            }
        }

        private static String summary(Replayed total) {
            long queued = total.replayed() - total.failed() - total.filtered();
            return total.replayed() + " dead letters replayed: "
                    + (total.failed() > 0 ? total.failed() + " failed again and remain dead letters, " : "")
                    + (total.filtered() > 0 ? total.filtered() + " filtered out by the rule, " : "")
                    + queued + " queued for delivery" + (queued > 0 ? "; the target can still reject them" : "")
                    + (total.expired() > 0 ? "; " + total.expired() + " others had expired and were dropped" : "");
        }

        /** Sends several requests, because each one replays for only a few seconds. Returns the total. */
        private Replayed replayInSlices(ManagementClient client, DeadLetterEndpoints endpoints, String name)
                throws InterruptedException {
            long replayed = 0;
            long failed = 0;
            long filtered = 0;
            long expired = 0;
            Long remaining = limit;
            do {
                Replayed slice = client.send(endpoints.replay(), new ReplayRequest(name, remaining))
                        .value();
                replayed += slice.replayed();
                failed += slice.failed();
                filtered += slice.filtered();
                expired += slice.expired();
                remaining = slice.remaining();
                if (remaining > 0) {
                    System.err.println("covey: " + replayed + " dead letters replayed, " + remaining + " remaining");
                }
            } while (remaining > 0);
            return new Replayed(replayed, failed, filtered, expired, 0);
        }
    }
}
