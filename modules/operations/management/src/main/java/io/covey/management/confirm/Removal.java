package io.covey.management.confirm;

import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One destructive request: a dry run, its confirmation, or a request without a preview. Confined to the management event
 * loop.
 *
 * <p>Two things bind a confirmation to its preview. The request skips what has changed after {@link #asOfMillis}. Where
 * no timestamp shows that, it counts again first, and {@link #requireCovered} rejects it if it would remove more.
 */
public final class Removal {

    /** A confirmed request starts no page after this time, so that its caller can show the progress. */
    private static final long SLICE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The first slices are shorter, each half as long as the next, so that an early cancellation spares the most. */
    private static final int SHORT_SLICES = 4;

    /** Shorter than the usual response timeouts of clients. */
    private static final long KEEP_ALIVE_MILLIS = 2_000;

    /** Longer, because the first newline commits the response to status 200, and a confirmation may need 412. */
    private static final long CONFIRMED_KEEP_ALIVE_MILLIS = 20_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.Removal");

    private final RoutingContext context;
    private final boolean dryRun;
    private final List<?> request;
    private final long startMillis;
    private final long startNanos = System.nanoTime();
    private final @Nullable PreviewToken preview;
    private final List<String> kinds;
    private final Counts counts;
    private final Scan scan;
    private final String what;
    private final Promise<Void> ended = Promise.promise();
    private boolean allowsNewMessages;
    private int countedPages;
    private long sliceStartNanos = System.nanoTime();
    private @Nullable String rest;

    /**
     * Validates the confirmation.
     *
     * @param selection see {@link PreviewToken#of}
     * @param what describes the request for the audit log
     * @param nowMillis the cluster time
     * @param kinds what the request counts
     */
    public Removal(
            Reply<?> reply, Confirmation given, List<?> selection, String what, long nowMillis, String... kinds) {
        this.context = reply.context();
        this.dryRun = given.dryRun();
        this.request = selection;
        this.startMillis = nowMillis;
        this.kinds = List.of(kinds);
        this.counts = new Counts(this.kinds);
        this.scan = new Scan(context);
        this.what = what;
        AuditLog.setWhat(context, what);
        String confirm = given.confirm();
        if (dryRun && confirm != null) {
            throw new ApiException("dryRun and confirm cannot be combined");
        }
        this.preview = confirm == null ? null : PreviewToken.verify(confirm, selection, nowMillis);
        AuditLog.awaitOnCancel(context, ended.future());
    }

    /** Exempts the number of messages from {@link #requireCovered}. */
    public void allowNewMessages(boolean allowed) {
        allowsNewMessages = allowed;
    }

    public boolean allowsNewMessages() {
        return allowsNewMessages;
    }

    /** Returns whether the request must leave the messages that its preview has not covered. */
    public boolean sparesNewMessages() {
        return preview != null && !allowsNewMessages;
    }

    public boolean isDryRun() {
        return dryRun;
    }

    public boolean isConfirmed() {
        return preview != null;
    }

    /** Returns the cursor at which an earlier slice has ended, or null. */
    public @Nullable String resumesAfter() {
        return preview == null ? null : preview.after();
    }

    /** Returns the cluster time of the preview, or of the start of this request if it confirms none. */
    public long asOfMillis() {
        return preview == null ? startMillis : preview.asOfMillis();
    }

    /** Returns how many of a kind the preview has counted. There is no bound without a preview. */
    public long previewed(String kind) {
        return preview == null ? Long.MAX_VALUE : preview.count(kind);
    }

    /** Returns what the dry run has found, or what the request has removed, so far. */
    public Counts counts() {
        return counts;
    }

    public Scan scan() {
        return scan;
    }

    /** Returns whether a confirmed request has run long enough for one slice. */
    public boolean isSliceOver() {
        return preview != null
                && System.nanoTime() - sliceStartNanos > (SLICE_NANOS >> Math.max(0, SHORT_SLICES - preview.slices()));
    }

    /** Returns the cursor at which this request has stopped, or null if it has reached the end. */
    public @Nullable String rest() {
        return rest;
    }

    /** Records that another request must continue after a cursor. */
    public void leaveRest(String cursor) {
        rest = cursor;
    }

    /** Keeps the connection from timing out until the response follows. */
    public void keepAlive() {
        Responses.keepAlive(context, preview == null ? KEEP_ALIVE_MILLIS : CONFIRMED_KEEP_ALIVE_MILLIS);
    }

    /**
     * Runs the step that precedes a removal. A dry run counts into {@link #counts}, the first slice of a confirmation
     * counts for {@link #requireCovered}, and other requests do not count.
     */
    public Future<?> survey(Function<Counts, Future<?>> count) {
        if (dryRun) {
            return count.apply(counts);
        }
        if (preview == null || preview.after() != null) {
            return Future.succeededFuture();
        }
        Counts now = new Counts(kinds);
        return count.apply(now).map(counted -> {
            if (scan.missing().partitions() > 0) {
                throw new ApiException(
                        RunningBroker.UNAVAILABLE,
                        "some partitions did not respond, so the dry run cannot be verified; nothing was changed; retry");
            }
            requireCovered(now);
            sliceStartNanos = System.nanoTime();
            return now;
        });
    }

    /** Rejects a confirmation with status 412 if the request would now remove more than its preview has counted. */
    public void requireCovered(Counts now) {
        if (preview == null) {
            return;
        }
        preview.requireCovers(now, kind -> allowsNewMessages && kind.equals(Effect.MESSAGES), "remove");
        if (!allowsNewMessages && now.get(Effect.MESSAGES) > 0 && now.queues() != preview.queues()) {
            throw new ApiException(
                    PreviewToken.PRECONDITION_FAILED,
                    "the queues have changed since the dry run, and may have new messages; nothing was changed;"
                            + " repeat the dry run, or confirm with withNewMessages=true, or --with-new-messages");
        }
    }

    /**
     * Counts a selection in a dry run, and otherwise removes it page by page, starting after a cursor. A recount of
     * several pages is a slice of its own, so that a caller who cancels meanwhile loses nothing.
     */
    public <T> Future<Effect> run(Selection<T> selection, String after) {
        keepAlive();
        Future<?> surveyed = dryRun || selection.mayGrow()
                ? survey(into -> scan.run(selection, after, () -> false, items -> {
                    countedPages++;
                    items.forEach(item -> selection.count(item, into));
                    return Future.succeededFuture();
                }))
                : Future.succeededFuture();
        if (dryRun) {
            return surveyed.map(counted -> finish());
        }
        String start = Objects.requireNonNullElse(resumesAfter(), after);
        return surveyed.compose(covered -> countedPages > 1 && !selection.needsOwnRecount()
                        ? Future.succeededFuture(Optional.of(start))
                        : scan.run(
                                selection,
                                start,
                                selection::pauses,
                                items -> selection.remove(items, counts).onComplete(removed -> audit())))
                .map(next -> {
                    next.ifPresent(this::leaveRest);
                    return finish();
                });
    }

    /**
     * Repeats a step until it has removed {@code max} items, removes none, or the request is cancelled.
     *
     * @param step removes at most the given number, and returns how many
     */
    public Future<?> repeat(String kind, long max, LongFunction<Future<Long>> step) {
        Promise<Void> done = Promise.promise();
        repeat(kind, max, step, done);
        return done.future();
    }

    private void repeat(String kind, long left, LongFunction<Future<Long>> step, Promise<Void> done) {
        if (left <= 0 || scan.isCancelled()) {
            done.complete();
            return;
        }
        Future.succeededFuture(left)
                .compose(step::apply)
                .onComplete(
                        removed -> {
                            counts.add(kind, removed);
                            audit();
                            repeat(kind, removed == 0 ? 0 : left - removed, step, done);
                        },
                        done::fail);
    }

    /** Keeps the audit entry current, because the request may fail in its next step. */
    private void audit() {
        AuditLog.setWhat(context, what + "; " + Effect.describe(counts.toMap()));
    }

    /** Returns the effect for the response, and records it. */
    public Effect finish() {
        if (dryRun) {
            PreviewToken token = PreviewToken.of(request, startMillis, counts);
            return new Effect(counts.toMap(), scan.missing().partitions() > 0 ? null : token.encode(), null);
        }
        audit();
        ended.tryComplete();
        if (scan.isCancelled()) {
            LOG.info("the caller has cancelled a request; path={} done={}", context.normalizedPath(), counts.toMap());
        }
        return new Effect(
                counts.toMap(),
                null,
                preview == null || rest == null
                        ? null
                        : preview.continuing(
                                        rest,
                                        startMillis + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
                                .encode());
    }

    /** Fails the request. The error says what it had removed by then. */
    public void fail(Throwable failure) {
        ended.tryComplete();
        boolean removedAny = !dryRun && counts.toMap().values().stream().anyMatch(count -> count > 0);
        context.fail(
                removedAny && failure instanceof ApiException cause
                        ? new ApiException(
                                cause.status(), cause.why() + "; done before that: " + Effect.describe(counts.toMap()))
                        : failure);
    }
}
