package io.covey.management.preview;

import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.Release;
import io.covey.auth.AccessPreview;
import io.covey.broker.Node;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.Result.RestrictedSessions;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Finds the withheld messages that a change would deliver, one slice of sessions at a time. Confined to its context. */
final class ReleaseScan {
    private final Context context;
    private final Node node;
    private final AccessPreview access;
    private final long deadlineNanos;
    private final List<String> clientIds = new ArrayList<>();
    private long messages;
    private long sessions;
    private long offlineSessions;
    private final List<String> offlineClientIds = new ArrayList<>();

    ReleaseScan(Context context, Node node, AccessPreview access, long deadlineNanos) {
        this.context = context;
        this.node = node;
        this.access = access;
        this.deadlineNanos = deadlineNanos;
    }

    /** Returns a future that fails if the time runs out, or a partition does not respond. */
    Future<?> run() {
        return read(0, 0);
    }

    /** Examines an offline session with queued messages, which no connection has checked yet. */
    Future<?> examineOffline(String clientId, Result.SessionDescription session) {
        return Future.fromCompletionStage(
                        access.returnsTopics(clientId, session.user(), session.subscriptions()), context)
                .onSuccess(returns -> {
                    if (returns && offlineSessions++ < ConfigurationApi.RELEASED_CLIENTS_MAX) {
                        offlineClientIds.add(clientId);
                    }
                });
    }

    /** Returns what has been found so far, or null for nothing. */
    @Nullable
    Release found() {
        return sessions + offlineSessions == 0
                ? null
                : new Release(
                        messages, sessions, List.copyOf(clientIds), offlineSessions, List.copyOf(offlineClientIds));
    }

    private Future<Void> read(int partition, long after) {
        if (partition == node.partitions()) {
            return Future.succeededFuture();
        }
        if (System.nanoTime() - deadlineNanos > 0) {
            return Future.failedFuture("the time has run out");
        }
        CompletableFuture<@Nullable Result> listed = new CompletableFuture<>();
        node.command(partition, new AccessCommand.ListRestricted(after, true), listed::complete);
        return Future.fromCompletionStage(listed, context).compose(result -> {
            if (!(result instanceof RestrictedSessions slice)) {
                return Future.failedFuture("the partition did not respond");
            }
            return Future.all(slice.sessions().stream().map(this::examine).toList())
                    .compose(examined -> read(slice.next() == 0 ? partition + 1 : partition, slice.next()));
        });
    }

    private Future<Boolean> examine(RestrictedSessions.Session session) {
        return Future.fromCompletionStage(access.releases(session), context).onSuccess(releases -> {
            if (releases) {
                messages += session.withheld();
                if (sessions++ < ConfigurationApi.RELEASED_CLIENTS_MAX) {
                    clientIds.add(session.clientId());
                }
            }
        });
    }
}
