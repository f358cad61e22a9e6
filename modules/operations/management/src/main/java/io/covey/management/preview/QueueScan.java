package io.covey.management.preview;

import io.covey.auth.AccessPreview;
import io.covey.broker.Node;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionFilter;
import io.covey.bucket.model.SessionKind;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads the sessions with queued messages page by page, and counts the messages that a change would deny. Confined to its context. */
final class QueueScan {
    private static final int PAGE_SESSIONS = 1_000;
    private static final int PAGE_MILLIS = 2_000;
    private static final SessionFilter QUEUED =
            new SessionFilter("*", List.of(), SessionFilter.ConnectionState.ANY, true, false, 0);

    private final Context context;
    private final Node node;
    private final @Nullable AccessPreview access;
    private final @Nullable ReleaseScan release;
    private final long deadlineNanos;
    private final Tally tally;
    private final Promise<Void> done = Promise.promise();

    /**
     * @param access null if the change denies no subscription
     * @param release null if the change grants no topic
     */
    QueueScan(
            Context context,
            Node node,
            @Nullable AccessPreview access,
            @Nullable ReleaseScan release,
            long deadlineNanos,
            Tally tally) {
        this.context = context;
        this.node = node;
        this.access = access;
        this.release = release;
        this.deadlineNanos = deadlineNanos;
        this.tally = tally;
    }

    /** Returns a future that never fails. What cannot be examined makes the tally incomplete. */
    Future<Void> run() {
        read("");
        return done.future();
    }

    private void read(String after) {
        node.findClients(QUEUED, after, PAGE_SESSIONS, PAGE_MILLIS, new QueryCallback<>() {
            @Override
            public void found(QueryPage<SessionSummary> page) {
                context.runOnContext(turn -> examine(page));
            }

            @Override
            public void unavailable(String reason) {
                context.runOnContext(turn -> stop());
            }
        });
    }

    private void stop() {
        tally.markIncomplete();
        done.complete();
    }

    private void examine(QueryPage<SessionSummary> page) {
        Future.join(page.first().stream().map(this::examine).toList()).onComplete(examined -> {
            if (examined.failed() || !page.missing().isEmpty()) {
                tally.markIncomplete();
            }
            if (page.next() == null) {
                done.complete();
            } else if (System.nanoTime() - deadlineNanos > 0) {
                stop();
            } else {
                read(page.next());
            }
        });
    }

    private Future<?> examine(SessionSummary session) {
        String clientId = session.clientId();
        if (SessionKind.of(clientId) != SessionKind.CLIENT) {
            return Future.succeededFuture();
        }
        CompletableFuture<@Nullable Result> described = new CompletableFuture<>();
        node.command(clientId, new Command.DescribeSession(clientId), described::complete);
        return Future.fromCompletionStage(described, context).compose(result -> {
            if (!(result instanceof Result.SessionDescribed found)) {
                return Future.failedFuture("the partition did not respond");
            }
            Result.SessionDescription details = found.session();
            if (details == null) {
                return Future.succeededFuture();
            }
            boolean isUnchecked = !session.connected()
                    && details.queue().messages() > details.queue().withheld();
            return Future.all(
                    examineLoss(session, details),
                    release != null && isUnchecked
                            ? release.examineOffline(clientId, details)
                            : Future.succeededFuture());
        });
    }

    private Future<?> examineLoss(SessionSummary session, Result.SessionDescription details) {
        if (access == null) {
            return Future.succeededFuture();
        }
        if (!access.knowsUser(details.user(), details.prepared())) {
            tally.addUnknownUser();
        }
        return Future.fromCompletionStage(
                        access.ofSession(session.clientId(), details.user(), details.subscriptions()), context)
                .onSuccess(loss -> count(session, loss));
    }

    private void count(SessionSummary session, AccessPreview.Loss loss) {
        if (loss.deniedFilter() == null) {
            return;
        }
        tally.addDeniedQueue(session.queueMessages());
        if (!session.connected()) { // the node of a connected client counts it
            tally.addClient(session.clientId(), loss);
        }
    }
}
