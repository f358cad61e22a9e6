package io.covey.cli.rest;

import io.covey.api.binding.ApiJson;
import io.covey.api.binding.Endpoint;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of every destructive command, and the requests that preview it, confirm it and follow its slices. */
public final class ConfirmOptions {

    /** A scan or a move takes time in proportion to the data. The node keeps the connection alive meanwhile. */
    private static final Duration TIMEOUT = Duration.ofDays(1);

    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(1);
    private static final int INCOMPLETE = 1;

    @Option(names = "--dry-run", description = "show what would be affected, and change nothing")
    boolean dryRun;

    @Option(
            names = "--confirm",
            paramLabel = "TOKEN",
            description = "affect only what the dry run that printed this token has covered")
    @Nullable
    String token;

    @Option(
            names = "--with-new-messages",
            description = "with --confirm: also remove the messages that have reached the same sessions since")
    boolean withNewMessages;

    /** Builds the request of one step. */
    public interface Request<Q> {
        Q with(Confirmation confirmation, boolean withNewMessages);
    }

    /**
     * The responses to a command.
     *
     * @param slices one response per request, without that of a preview that the command has confirmed itself
     * @param counts the sums over the slices
     */
    public record Outcome<R>(
            List<ApiResponse<R>> slices,
            Map<String, Long> counts,
            boolean dryRun,
            @Nullable String token) {

        public ApiResponse<R> last() {
            return slices.get(slices.size() - 1);
        }

        public long count(String kind) {
            return counts.getOrDefault(kind, 0L);
        }

        /** Returns the last response, with the sums over all slices in its effect and in these fields. */
        public String json(String... summed) {
            JsonObject json = last().json().copy();
            for (String field : summed) {
                if (json.containsKey(field)) {
                    json.put(
                            field,
                            slices.stream()
                                    .mapToLong(slice -> slice.json().getLong(field, 0L))
                                    .sum());
                }
            }
            return ApiJson.format(json.put("effect", ApiJson.toJson(new Effect(counts, token, null))));
        }

        /** Prints the result of a dry run. Returns the exit status. */
        public int printPreview(boolean json) {
            printCounts(json);
            return printToken(json);
        }

        /** Prints what a dry run has counted. */
        public void printCounts(boolean json) {
            System.out.println(
                    json ? json() : "dry run, nothing was changed; this would affect " + Effect.describe(counts));
        }

        /** Prints how to confirm a dry run. Returns the exit status. */
        public int printToken(boolean json) {
            if (token == null) {
                System.err.println(
                        "covey: some partitions did not respond, so the preview is incomplete; nothing was changed; retry");
                return INCOMPLETE;
            }
            if (!json) {
                System.err.println("covey: to affect no more than this, replace --dry-run with --confirm " + token);
            }
            return 0;
        }
    }

    public boolean isDryRun() {
        return dryRun;
    }

    /** Returns the parameters of the first request. */
    public Confirmation confirmation() {
        if (dryRun && token != null) {
            throw new ConfigurationException("--dry-run and --confirm cannot be combined");
        }
        if (withNewMessages && token == null) {
            throw new ConfigurationException("--with-new-messages requires --confirm");
        }
        return new Confirmation(dryRun, token);
    }

    /** Rejects these options unless the command line has a destructive action. */
    public void requireAction(boolean given, String action) {
        if (!given && (dryRun || token != null || withNewMessages)) {
            throw new ConfigurationException((dryRun ? "--dry-run" : "--confirm") + " requires " + action);
        }
    }

    /** Rejects {@code --with-new-messages} for an action that deletes no sessions or queues. */
    public ConfirmOptions withoutQueues() {
        if (withNewMessages) {
            throw new ConfigurationException(
                    "--with-new-messages applies only to sessions, queues, groups and tenants");
        }
        return this;
    }

    /** Like {@link #send}, but first previews an unconfirmed request, so that it runs in slices and reports its progress. */
    public <Q, R> Outcome<R> sendInSlices(ManagementClient client, Endpoint<Q, R> endpoint, Request<Q> request)
            throws InterruptedException {
        return sendAfterPreview(client, endpoint, request, preview -> {});
    }

    /** Like {@link #sendInSlices}, and passes the preview to the caller before anything changes, also in a dry run. */
    public <Q, R> Outcome<R> sendAfterPreview(
            ManagementClient client, Endpoint<Q, R> endpoint, Request<Q> request, Consumer<Outcome<R>> previewed)
            throws InterruptedException {
        if (confirmation().confirm() != null) {
            return send(client, endpoint, request);
        }
        Outcome<R> preview = follow(client, endpoint, request, Confirmation.DRY_RUN, false);
        previewed.accept(preview);
        String confirm = preview.token();
        return confirm == null || dryRun ? preview : follow(client, endpoint, request, Confirmation.of(confirm), true);
    }

    /** Sends a request as the options say, and continues it to its last slice. */
    public <Q, R> Outcome<R> send(ManagementClient client, Endpoint<Q, R> endpoint, Request<Q> request)
            throws InterruptedException {
        return follow(client, endpoint, request, confirmation(), withNewMessages);
    }

    private static <Q, R> Outcome<R> follow(
            ManagementClient client,
            Endpoint<Q, R> endpoint,
            Request<Q> request,
            Confirmation first,
            boolean withNewMessages)
            throws InterruptedException {
        ManagementClient patient = client.withTimeout(TIMEOUT);
        List<ApiResponse<R>> slices = new ArrayList<>();
        Map<String, Long> counts = new LinkedHashMap<>();
        try (Interruption interruption = new Interruption(first.confirm() != null)) {
            Confirmation step = first;
            long reportedNanos = System.nanoTime();
            while (true) {
                ApiResponse<R> response = patient.send(endpoint, request.with(step, withNewMessages));
                String error = response.json().getString("error");
                if (error != null) { // a long request has sent its status before it failed
                    throw new ConfigurationException(error);
                }
                if (step.dryRun() && !response.json().containsKey("effect")) {
                    throw RequestErrors.cannotPreview(client.address());
                }
                Effect effect = ApiJson.read(response.json().getJsonObject("effect", new JsonObject()), Effect.class);
                slices.add(response);
                effect.counts().forEach((kind, count) -> counts.merge(kind, count, Long::sum));
                String next = effect.next();
                if (next == null) {
                    return new Outcome<>(slices, counts, first.dryRun(), effect.confirm());
                }
                if (interruption.isRequested()) {
                    System.err.println("covey: cancelled after " + Effect.describe(counts) + "; continue within "
                            + Effect.NEXT_VALID_MINUTES + " minutes with --confirm " + next);
                    throw new ConfigurationException("the command was interrupted");
                }
                if (System.nanoTime() - reportedNanos >= PROGRESS_PERIOD.toNanos()) {
                    reportedNanos = System.nanoTime();
                    System.err.println("covey: done so far: " + Effect.describe(counts));
                }
                step = Confirmation.of(next);
            }
        }
    }

    /** Delays the exit after Ctrl-C until the running slice has been reported. A longer request is cancelled by the exit. */
    private static final class Interruption implements AutoCloseable {
        private static final long WAIT_SECONDS = 5;

        private final CountDownLatch reported = new CountDownLatch(1);
        private final Thread hook = new Thread(this::await, "covey-cancel");
        private volatile boolean requested;

        Interruption(boolean waits) {
            if (waits) {
                Runtime.getRuntime().addShutdownHook(hook);
            }
        }

        private void await() {
            requested = true;
            try {
                if (!reported.await(WAIT_SECONDS, TimeUnit.SECONDS)) {
                    System.err.println("covey: cancelled; `covey audit` shows what the last request has done");
                }
            } catch (InterruptedException exiting) {
                Thread.currentThread().interrupt();
            }
        }

        boolean isRequested() {
            return requested;
        }

        @Override
        public void close() {
            reported.countDown();
            if (!requested) {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }
}
