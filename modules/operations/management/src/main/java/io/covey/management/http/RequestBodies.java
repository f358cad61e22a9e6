package io.covey.management.http;

import io.covey.broker.memory.NodeAccount;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.netty.buffer.Unpooled;
import io.vertx.core.Handler;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.ext.web.RoutingContext;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.util.ByteArrayBuilder;

/**
 * Receives the bodies of requests, and charges them to the node's memory account until their responses [bounded
 * resources]. A request that could never fit gets status 413, and one that does not fit now 503. Confined to the
 * management event loop.
 */
public final class RequestBodies implements Handler<RoutingContext> {
    /** A smaller body is accepted however full the node is, so that an operator can always ban a client. */
    private static final int SMALL_BYTES = 4 << 10;

    /** The time to send a body, so that a trickle cannot hold memory forever. */
    private static final long UPLOAD_MILLIS_MAX = TimeUnit.MINUTES.toMillis(5);

    /** The work of a request continues when its client disconnects. No route holds a body for longer. */
    private static final long ABANDONED_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** The segments of an incomplete body have up to twice the size of their content. */
    private static final int BUFFER_COPIES = 2;

    private static final int BAD_REQUEST = 400;
    private static final int TIMEOUT = 408;
    private static final int TOO_LARGE = 413;
    private static final int UNAVAILABLE = 503;
    private static final String BODY = "covey.body";

    private final Function<String, BodyCost> costs;
    private final Supplier<NodeAccount> accounts;
    private final Meters meters;

    /** @param costs returns the limit and the cost of the bodies of a path */
    public RequestBodies(Function<String, BodyCost> costs, Supplier<NodeAccount> accounts, Meters meters) {
        this.costs = costs;
        this.accounts = accounts;
        this.meters = meters;
    }

    /** Returns the body of a request, which is empty if it has none. */
    public static Buffer of(RoutingContext context) {
        Buffer body = context.get(BODY);
        return body == null ? Buffer.buffer() : body;
    }

    @Override
    public void handle(RoutingContext context) {
        HttpServerRequest request = context.request();
        String length = request.getHeader(HttpHeaders.CONTENT_LENGTH);
        boolean hasBody =
                length == null ? request.headers().contains(HttpHeaders.TRANSFER_ENCODING) : !length.equals("0");
        if (context.response().closed()) {
            return; // the client has left during its authentication, so no end handler would run
        }
        if (hasBody && !ApiRouter.isRead(request)) {
            new Upload(context).begin(length == null ? 0 : Long.parseLong(length)); // the decoder has validated it
        } else {
            request.resume();
            context.next();
        }
    }

    /** The body of one request. */
    private final class Upload {
        private final RoutingContext context;
        private final BodyCost cost;
        private final NodeAccount account = accounts.get();

        /** In small segments: the collector rounds a large array up to whole regions. */
        private @Nullable ByteArrayBuilder received = new ByteArrayBuilder();

        private long charged;
        private long timer = -1;
        private boolean isHandled;

        Upload(RoutingContext context) {
            this.context = context;
            cost = costs.apply(context.normalizedPath());
        }

        void begin(long announced) {
            context.addEndHandler(ended -> finish(ended.succeeded()));
            if (!admits(announced, BodyCost.COPIES * announced)) {
                return;
            }
            HttpServerRequest request = context.request();
            if (request.headers().contains(HttpHeaders.EXPECT, HttpHeaders.CONTINUE, true)
                    && request.version() == HttpVersion.HTTP_1_1) {
                context.response().writeContinue();
            }
            request.handler(this::append).endHandler(end -> complete()).resume();
        }

        private void append(Buffer chunk) {
            ByteArrayBuilder body = received;
            if (body == null || !charge(body.size() + chunk.length(), BUFFER_COPIES, 0)) {
                return;
            }
            body.write(chunk.getBytes());
            if (timer < 0 && body.size() > SMALL_BYTES) {
                timer = context.vertx()
                        .setTimer(
                                UPLOAD_MILLIS_MAX, late -> reject(TIMEOUT, "slow_body", "the body arrived too slowly"));
            }
        }

        private void complete() {
            ByteArrayBuilder segments = received;
            context.vertx().cancelTimer(timer);
            if (segments == null || !charge(segments.size(), BodyCost.COPIES, 0)) {
                return;
            }
            byte[] body = segments.toByteArray();
            long values = body.length <= SMALL_BYTES ? 0 : cost.ofValues(body, account.requestBytesMax());
            if (charge(body.length, BodyCost.COPIES, values)) {
                isHandled = true;
                received = null;
                context.put(BODY, BufferInternal.buffer(Unpooled.wrappedBuffer(body)))
                        .next();
            }
        }

        private boolean charge(long length, int copies, long values) {
            long bytes = copies * length + values;
            if (!admits(length, bytes)) {
                return false;
            }
            account.addRequestBytes(bytes - charged);
            charged = bytes;
            return true;
        }

        /** Rejects the request unless a body of this length, which needs this much memory, is allowed. */
        private boolean admits(long length, long bytes) {
            if (length > cost.bytesMax()) {
                reject(
                        TOO_LARGE,
                        "body_size",
                        "the body must be at most " + cost.bytesMax() + " bytes; split the request");
            } else if (length <= SMALL_BYTES) {
                return true;
            } else if (bytes > account.requestBytesMax()) {
                reject(
                        TOO_LARGE,
                        "body_size",
                        "the request needs more than the " + (account.requestBytesMax() >> 20)
                                + " MiB of memory that this node has for requests; split it, or raise the node's heap; `covey users import` and `covey sessions --import` send a large file in parts");
            } else if (bytes > account.freeForRequests() + account.heldByRequests()) {
                reject(
                        UNAVAILABLE,
                        "memory",
                        "this node's memory is too full for a request of this size; delete users, sessions or messages, raise the node's heap, or split the request");
            } else if (bytes - charged > account.freeForRequests()) {
                context.response().putHeader(HttpHeaders.RETRY_AFTER, "1");
                reject(
                        UNAVAILABLE,
                        "memory",
                        "other requests hold this node's free memory; retry the request, or split it");
            }
            return received != null;
        }

        private void reject(int status, String reason, String why) {
            meters.counter(Metric.MANAGEMENT_REFUSED, reason).increment();
            release();
            Responses.error(context, status, why);
        }

        private void finish(boolean hasResponded) {
            if (!isHandled && !context.response().headWritten()) {
                context.response().setStatusCode(BAD_REQUEST); // for the audit log, whose end handler runs next
            }
            if (isHandled && !hasResponded && charged > BodyCost.COPIES * SMALL_BYTES) {
                context.vertx().setTimer(ABANDONED_MILLIS, late -> release());
            } else {
                release();
            }
        }

        private void release() {
            context.vertx().cancelTimer(timer);
            received = null;
            account.addRequestBytes(-charged);
            charged = 0;
        }
    }
}
