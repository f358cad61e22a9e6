package io.covey.management;

import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams a backup file of the running cluster, for {@code covey restore}. Each bucket is copied at a different moment,
 * so the backup is crash-consistent. Only one bucket is in memory at a time, and its queues on disk follow in pieces.
 */
public final class BackupRoutes implements Routes {
    private static final int UNAVAILABLE = 503;
    private static final Logger LOG = LoggerFactory.getLogger(BackupRoutes.class);

    private final Vertx vertx;
    private final Source source;
    private boolean busy;

    /** Supplies the parts of a backup file. Its methods may block. */
    public interface Source {
        /** Returns the number of partitions. */
        int partitions();

        /** Returns the header of the backup file. */
        byte[] head();

        /** Copies the bucket of a partition, or returns null if it is currently unavailable. */
        @Nullable
        Part part(int partition) throws InterruptedException;
    }

    /** One partition's section of a backup file. */
    public interface Part {
        /** Returns the next piece, or null after the last. May block. */
        byte @Nullable [] next();
    }

    /** @param vertx provides the management event loop */
    public BackupRoutes(Vertx vertx, Source source) {
        this.vertx = vertx;
        this.source = source;
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/backup").handler(this::begin);
    }

    private void begin(RoutingContext context) {
        AccessGuard.requireOperator(context, "a backup contains all messages");
        if (busy) {
            throw new ApiException(UNAVAILABLE, "another backup is in progress; try again when it is complete");
        }
        busy = true;
        context.addEndHandler(ended -> busy = false);
        next(context, 0);
    }

    private void next(RoutingContext context, int partition) {
        HttpServerResponse response = context.response();
        if (response.closed()) {
            return; // the download was cancelled
        }
        if (partition == source.partitions()) {
            response.end();
            return;
        }
        vertx.executeBlocking(() -> source.part(partition)).onComplete(done -> {
            Part part = done.result();
            if (part == null) {
                fail(context, partition, done.cause());
                return;
            }
            if (partition == 0) {
                response.setChunked(true)
                        .putHeader("content-type", "application/octet-stream")
                        .putHeader("content-disposition", "attachment; filename=covey.backup");
                response.write(Buffer.buffer(source.head()));
            }
            send(context, partition, part);
        });
    }

    private void send(RoutingContext context, int partition, Part part) {
        vertx.executeBlocking(part::next).onComplete(done -> {
            byte[] piece = done.result();
            if (done.failed()) {
                fail(context, partition, done.cause());
            } else if (piece == null) {
                next(context, partition + 1);
            } else {
                context.response().write(Buffer.buffer(piece)).onSuccess(written -> send(context, partition, part));
            }
        });
    }

    /**
     * Aborts the download by closing the connection, so that a partial backup never looks complete.
     * {@code covey restore} rejects the truncated file.
     */
    private static void fail(RoutingContext context, int partition, @Nullable Throwable cause) {
        LOG.warn("backup failed; partition={}", partition, cause);
        if (context.response().headWritten()) {
            context.response().reset();
            context.request().connection().close();
        } else {
            Responses.error(context, UNAVAILABLE, "partition " + partition + " is unavailable; check /health/ready");
        }
    }
}
