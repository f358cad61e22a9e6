package io.covey.management.http;

import io.covey.broker.memory.NodeAccount;
import io.covey.observability.Meters;
import io.covey.observability.Metric;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Bounds the memory of responses [bounded resources]. A few queries run at a time, and a large response counts in the
 * node's memory account until its client has read it. Confined to the management event loop.
 */
public final class ResponseMemory {
    private static final int SMALL_BYTES = 32 << 10;

    /** One query may run for each such part of what requests may hold. */
    private static final long QUERY_BYTES = 8 << 20;

    private static final int QUERIES_MIN = 4;

    /** A slower query probably waits for another node, and holds no memory yet. */
    private static final long QUERY_MILLIS_MAX = 250;

    private static final Pattern BELOW_FIRST_LEVEL = Pattern.compile("^(/api/v1/[^/]*)/.*");
    private static final String KEY = "covey.response-memory";

    private final Supplier<NodeAccount> accounts;
    private final Meters meters;

    /** The queries that wait, by the first level of their path. Round-robin lets a flood delay only its own path. */
    private final Map<String, Queue<RoutingContext>> waiting = new LinkedHashMap<>();

    private final Set<RoutingContext> running = Collections.newSetFromMap(new IdentityHashMap<>());
    private long unreadBytes;

    public ResponseMemory(Supplier<NodeAccount> accounts, Meters meters) {
        this.accounts = accounts;
        this.meters = meters;
    }

    /** Registers a request, so that its response is charged to the account. */
    public void watch(RoutingContext context) {
        context.put(KEY, this).next();
    }

    /** Passes a query on once few others are running. Each connection has at most one waiting. */
    public void throttle(RoutingContext context) {
        if (!ApiRouter.isRead(context.request())) {
            context.next();
        } else if (running.size() < Math.max(QUERIES_MIN, accounts.get().requestBytesMax() / QUERY_BYTES)) {
            run(context);
        } else {
            String kind = BELOW_FIRST_LEVEL.matcher(context.normalizedPath()).replaceFirst("$1");
            Queue<RoutingContext> queue = waiting.computeIfAbsent(kind, first -> new ArrayDeque<>());
            queue.removeIf(each -> each.response().closed());
            queue.add(context);
        }
    }

    private void run(RoutingContext context) {
        running.add(context);
        long timer = context.vertx().setTimer(QUERY_MILLIS_MAX, late -> finished(context));
        context.addHeadersEndHandler(sent -> {
            context.vertx().cancelTimer(timer);
            context.vertx().runOnContext(next -> finished(context));
        });
        context.next();
    }

    private void finished(RoutingContext context) {
        if (!running.remove(context)) {
            return;
        }
        while (!waiting.isEmpty()) {
            String kind = waiting.keySet().iterator().next();
            Queue<RoutingContext> queue = Objects.requireNonNull(waiting.remove(kind));
            RoutingContext next = queue.remove();
            if (!queue.isEmpty()) {
                waiting.put(kind, queue);
            }
            if (!next.response().closed()) { // a route would never learn that it has to clean up
                run(next);
                return;
            }
        }
    }

    /**
     * Ends a response. Returns false instead if it is that of a query, and unread ones have taken the memory for it.
     */
    static boolean tryEnd(RoutingContext context, Buffer body) {
        ResponseMemory memory = context.get(KEY);
        if (memory == null || body.length() <= SMALL_BYTES) {
            context.response().end(body);
            return true;
        }
        return memory.tryEndLarge(context, body);
    }

    private boolean tryEndLarge(RoutingContext context, Buffer body) {
        NodeAccount account = accounts.get();
        int bytes = body.length();
        boolean isReplaceable =
                ApiRouter.isRead(context.request()) && !context.response().headWritten();
        if (isReplaceable && unreadBytes > 0 && unreadBytes + 2L * bytes > account.freeForRequests()) {
            meters.counter(Metric.MANAGEMENT_REFUSED, "memory").increment();
            return false;
        }
        unreadBytes += bytes;
        account.addRequestBytes(bytes);
        context.response().end(body).onComplete(written -> {
            unreadBytes -= bytes;
            account.addRequestBytes(-bytes);
        });
        return true;
    }
}
