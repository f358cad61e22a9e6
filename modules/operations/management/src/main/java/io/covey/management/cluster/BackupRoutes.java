package io.covey.management.cluster;

import io.covey.admin.Administration;
import io.covey.admin.LastBackup;
import io.covey.admin.StoreFullException;
import io.covey.admin.StoreUnavailableException;
import io.covey.api.ClusterApi;
import io.covey.management.access.AccessGuard;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a backup file of the running cluster, for {@code covey restore}. */
public final class BackupRoutes implements Routes {
    private static final int CONFLICT = 409;
    private static final int UNAVAILABLE = 503;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.BackupRoutes");

    private final Vertx vertx;
    private final Source source;
    private final Administration administration;
    private final Meters meters;
    private boolean busy;

    /** Makes backups. */
    public interface Source {
        /** Fixes the state that the backup will have. Blocks. */
        Content open() throws IOException, InterruptedException;
    }

    /**
     * The content of one backup file.
     *
     * @param clusterId the value of {@link ClusterApi#CLUSTER_ID_HEADER}
     * @param next returns the next piece, or null after the last; blocks
     * @param release frees what the nodes keep for this backup
     */
    public record Content(String clusterId, Callable<byte @Nullable []> next, Runnable release) {}

    /** @param vertx provides the management event loop */
    public BackupRoutes(Vertx vertx, Source source, Administration administration, Meters meters) {
        this.vertx = vertx;
        this.source = source;
        this.administration = administration;
        this.meters = meters;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(ClusterApi.BACKUP, reply -> begin(reply.context()))
                .on(ClusterApi.CONFIRM_BACKUP, this::confirm);
    }

    static ClusterApi.BackupStatus status(Meters meters) {
        long age = (long) meters.sum(Metric.BACKUP_AGE_SECONDS);
        return new ClusterApi.BackupStatus(
                age < 0 ? null : age, (long) meters.sum(Metric.BACKUP_AGE_LIMIT_SECONDS), meters.sum(Metric.DRILL) > 0);
    }

    private void rejectInDrill() {
        if (status(meters).drill()) {
            throw new ApiException(CONFLICT, "backups are disabled in a restore drill");
        }
    }

    private void confirm(Reply<ClusterApi.BackupStatus> reply) {
        AuditLog.setWhat(reply.context(), "records a complete backup");
        rejectInDrill();
        CompletableFuture<ClusterApi.BackupStatus> recorded = administration.run(() -> {
            administration.lastBackup().record();
            return status(meters);
        });
        Future.fromCompletionStage(recorded, vertx.getOrCreateContext())
                .onSuccess(reply::send)
                .onFailure(failure -> {
                    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                    boolean isExpected =
                            cause instanceof StoreUnavailableException || cause instanceof StoreFullException;
                    reply.fail(isExpected ? new ApiException(UNAVAILABLE, String.valueOf(cause.getMessage())) : cause);
                });
    }

    private void begin(RoutingContext context) {
        AccessGuard.requireOperator(context, "a backup contains all messages");
        rejectInDrill();
        if (busy) {
            throw new ApiException(UNAVAILABLE, "another backup is in progress; try again when it is complete");
        }
        busy = true;
        Future<Optional<LastBackup.Restored>> lineage = Future.fromCompletionStage(
                        administration.run(administration.lastBackup()::begin), vertx.getOrCreateContext())
                .onFailure(
                        cause -> LOG.warn("cannot record the cluster's id for a backup; cause={}", cause.getMessage()));
        // A file without the record is still a complete backup.
        Future<Content> opened = lineage.transform(recorded -> vertx.executeBlocking(source::open, false));
        context.addEndHandler(ended -> opened.onComplete(done -> {
            busy = false;
            if (done.succeeded()) {
                done.result().release().run();
            }
        }));
        opened.onFailure(cause -> fail(context, cause)).onSuccess(content -> {
            context.response()
                    .setChunked(true)
                    .putHeader(ClusterApi.CLUSTER_ID_HEADER, content.clusterId())
                    .putHeader("content-type", "application/octet-stream")
                    .putHeader("content-disposition", "attachment; filename=covey.backup");
            if (lineage.succeeded()) {
                lineage.result()
                        .ifPresent(restored -> context.response()
                                .putHeader(
                                        ClusterApi.RESTORED_HEADER,
                                        restored.origin() + " "
                                                + restored.since().getEpochSecond()));
            }
            send(context, content);
        });
    }

    private void send(RoutingContext context, Content content) {
        HttpServerResponse response = context.response();
        vertx.executeBlocking(content.next(), false).onComplete(done -> {
            byte[] piece = done.result();
            if (response.closed()) {
                LOG.info("backup cancelled by the client");
            } else if (done.failed()) {
                fail(context, done.cause());
            } else if (piece == null) {
                response.end();
            } else {
                response.write(Buffer.buffer(piece)).onSuccess(written -> send(context, content));
            }
        });
    }

    /**
     * Aborts the download by closing the connection, so that a partial backup never looks complete.
     * {@code covey restore} rejects the truncated file.
     */
    private static void fail(RoutingContext context, Throwable cause) {
        LOG.warn("backup failed", cause);
        if (context.response().headWritten()) {
            context.response().reset();
            context.request().connection().close();
        } else {
            Responses.error(context, UNAVAILABLE, "cannot make a backup: " + cause.getMessage());
        }
    }
}
