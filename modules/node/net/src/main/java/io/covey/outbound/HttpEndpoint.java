package io.covey.outbound;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpClient;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.PoolOptions;
import io.vertx.core.net.KeyCertOptions;
import io.vertx.core.net.TrustOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The HTTP/1.1 client for one configured URL. Thread-safe; no method blocks.
 *
 * <p>Each endpoint has its own connection pool and queue, so a stalled server delays no other endpoint. A request waits
 * for a free connection for at most the timeout, and its exchange then gets the whole timeout. Charging the wait to the
 * exchange would make every request fail under overload.
 *
 * <p>Futures complete on the outbound event loop, so their callbacks must not block. They fail with an
 * {@link IOException} whose message contains no credentials. A request may be sent twice: see {@link HttpExchange}.
 * A {@link java.net.ConnectException} means that there was no connection.
 */
public final class HttpEndpoint implements AutoCloseable {
    private static final int QUEUED_MAX = 100_000;
    private static final long CA_RELOAD_MILLIS = 10_000;

    /** Node.js and uvicorn close idle connections after 5 s. Closing first avoids a race with the next request. */
    private static final int IDLE_SECONDS = 4;

    private final HttpSettings settings;
    private final int connections;
    private final int queuedMax;
    private final Vertx vertx;
    private final Runnable releaseVertx;
    private final Context context;
    private final HttpClient client;
    private final long reloadTimer;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Waiting requests, oldest first, each with the timer that rejects it. Used on the event loop only. */
    private final Map<HttpExchange, Long> queued = new LinkedHashMap<>();

    private int inFlight;

    /** Counts exchanges that did not time out, to distinguish a stalled server from one slow request. */
    private long endedInTime;

    /**
     * A complete response, with its body decoded as UTF-8.
     *
     * @param retryAfter the value of the Retry-After header, or the empty string
     */
    public record Response(int status, String body, String retryAfter) {
        public Response(int status, String body) {
            this(status, body, "");
        }
    }

    /**
     * A request to the configured server.
     *
     * @param target the encoded path and query, or the empty string for those of the configured URL
     */
    public record Request(String method, String target, Map<String, String> headers, byte[] body) {}

    /** The request was not sent, because all connections were in use. It does not mean that the server is down. */
    public static final class BusyException extends IOException {
        private static final long serialVersionUID = 1;

        BusyException(int connections) {
            super("all " + connections + " connections are in use");
        }
    }

    HttpEndpoint(HttpSettings settings, int connections, int queuedMax, Vertx vertx, Runnable releaseVertx) {
        this.settings = settings;
        this.connections = connections;
        this.queuedMax = queuedMax;
        this.vertx = vertx;
        this.releaseVertx = releaseVertx;
        this.context = vertx.getOrCreateContext();
        this.client = vertx.createHttpClient(options(settings), new PoolOptions().setHttp1MaxSize(connections));
        this.reloadTimer = settings.trusted == null && settings.certificate == null
                ? -1
                : vertx.setPeriodic(
                        CA_RELOAD_MILLIS,
                        timer -> vertx.executeBlocking(() -> {
                            settings.reloadCertificates();
                            return settings;
                        }));
    }

    /**
     * Creates the client. It connects with the first request.
     *
     * @param connections the maximum number of concurrent requests
     */
    public static HttpEndpoint open(HttpSettings settings, int connections) {
        return new HttpEndpoint(settings, connections, QUEUED_MAX, OutboundLoop.acquire(), OutboundLoop::release);
    }

    private static HttpClientOptions options(HttpSettings settings) {
        HttpClientOptions options = new HttpClientOptions()
                .setProtocolVersion(HttpVersion.HTTP_1_1)
                .setKeepAliveTimeout(IDLE_SECONDS)
                .setConnectTimeout(settings.timeoutMillis)
                .setSslHandshakeTimeout(settings.timeoutMillis)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS);
        if (settings.certificate != null) {
            options.setKeyCertOptions(KeyCertOptions.wrap(settings.certificate));
        }
        return settings.trusted == null ? options : options.setTrustOptions(TrustOptions.wrap(settings.trusted));
    }

    /** Sends a GET and follows redirects, except from https to http. */
    public CompletableFuture<Response> get(Map<String, String> headers) {
        return submit(new HttpExchange(settings, new Request("GET", "", headers, new byte[0]), false));
    }

    /** Sends a POST. A redirect is returned to the caller, because following it would disclose the body. */
    public CompletableFuture<Response> post(Map<String, String> headers, String body) {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        return submit(new HttpExchange(settings, new Request("POST", "", headers, bytes), false));
    }

    /**
     * Sends a request whose outcome is its status. A long response body is truncated instead of failing the request,
     * which the server has already processed.
     */
    public CompletableFuture<Response> send(Request request) {
        return submit(new HttpExchange(settings, request, true));
    }

    /** Connects, with TLS for https, but sends no request. */
    public CompletableFuture<?> connect() {
        return submit(HttpExchange.connectOnly(settings));
    }

    private CompletableFuture<Response> submit(HttpExchange exchange) {
        try {
            context.runOnContext(ignored -> admit(exchange));
        } catch (RejectedExecutionException loopStopped) {
            exchange.result.completeExceptionally(closedException());
        }
        return exchange.result;
    }

    private void admit(HttpExchange exchange) {
        if (closed.get()) {
            exchange.result.completeExceptionally(closedException());
        } else if (inFlight < connections) {
            start(exchange);
        } else if (queued.size() < queuedMax) {
            queued.put(exchange, vertx.setTimer(settings.timeoutMillis, timer -> reject(exchange)));
        } else {
            reject(exchange);
        }
    }

    private void reject(HttpExchange exchange) {
        queued.remove(exchange);
        exchange.result.completeExceptionally(new BusyException(connections));
    }

    private void start(HttpExchange exchange) {
        inFlight++;
        long endedBefore = endedInTime;
        exchange.start(vertx, client, () -> {
            if (!exchange.hasTimedOut()) {
                endedInTime++;
            } else if (endedInTime == endedBefore) {
                failQueued();
            }
            // A new task: the connection returns to the pool first, and immediate failures cannot recurse.
            context.runOnContext(ignored -> startNext());
        });
    }

    /** The server has stalled for a whole timeout. Sending the waiting requests would only double their wait. */
    private void failQueued() {
        List<HttpExchange> waiting = List.copyOf(queued.keySet());
        queued.values().forEach(vertx::cancelTimer);
        queued.clear();
        IOException stalled = new IOException("no request has completed for " + settings.timeoutMillis + " ms");
        waiting.forEach(exchange -> exchange.result.completeExceptionally(stalled));
    }

    private void startNext() {
        inFlight--;
        if (!queued.isEmpty() && !closed.get()) {
            HttpExchange next = queued.keySet().iterator().next();
            vertx.cancelTimer(Objects.requireNonNull(queued.remove(next)));
            start(next);
        }
    }

    private static IOException closedException() {
        return new IOException("the node is stopping");
    }

    /** Returns the scheme, host and port of the URL, which are safe to log. */
    public String origin() {
        return settings.url.origin();
    }

    /** Closes the connections. Pending requests may never complete. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            vertx.cancelTimer(reloadTimer);
            client.close().onComplete(ignored -> releaseVertx.run());
        }
    }
}
