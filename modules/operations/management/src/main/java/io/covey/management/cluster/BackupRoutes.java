package io.covey.management.cluster;

import io.covey.api.ClusterApi;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams a backup file of the running cluster, for {@code covey restore}. */
public final class BackupRoutes implements Routes {
    private static final int UNAVAILABLE = 503;
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.BackupRoutes");

    private final Vertx vertx;
    private final Source source;
    private boolean busy;

    /** Makes backups. */
    public interface Source {
        /** Fixes the state that the backup will have. Blocks. */
        Content open() throws IOException, InterruptedException;
    }

    /**
     * The content of one backup file.
     *
     * @param next returns the next piece, or null after the last; blocks
     * @param release frees what the nodes keep for this backup
     */
    public record Content(Callable<byte @Nullable []> next, Runnable release) {}

    /** @param vertx provides the management event loop */
    public BackupRoutes(Vertx vertx, Source source) {
        this.vertx = vertx;
        this.source = source;
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router).on(ClusterApi.BACKUP, reply -> begin(reply.context()));
    }

    private void begin(RoutingContext context) {
        AccessGuard.requireOperator(context, "a backup contains all messages");
        if (busy) {
            throw new ApiException(UNAVAILABLE, "another backup is in progress; try again when it is complete");
        }
        busy = true;
        Future<Content> opened = vertx.executeBlocking(source::open, false);
        context.addEndHandler(ended -> opened.onComplete(done -> {
            busy = false;
            if (done.succeeded()) {
                done.result().release().run();
            }
        }));
        opened.onFailure(cause -> fail(context, cause)).onSuccess(content -> {
            context.response()
                    .setChunked(true)
                    .putHeader("content-type", "application/octet-stream")
                    .putHeader("content-disposition", "attachment; filename=covey.backup");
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
