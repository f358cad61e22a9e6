package io.covey.management.http;

import io.covey.api.ErrorResponse;
import io.covey.api.binding.ApiJson;
import io.netty.buffer.Unpooled;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Writes JSON responses. */
public final class Responses {
    private static final int OK = 200;
    private static final int UNAVAILABLE = 503;
    private static final String HIDES_PAYLOADS = "covey.hides-payloads";
    private static final String UNMET_CONDITIONS = "unmetConditions";

    /** How long a client may keep sending the body of a rejected request. */
    private static final long BODY_MILLIS_MAX = 10_000;

    private Responses() {}

    /** Returns a handler after which errors with status 503 say what the node is waiting for. */
    public static Handler<RoutingContext> explainUnavailable(Supplier<List<String>> unmetConditions) {
        return context -> context.put(UNMET_CONDITIONS, unmetConditions).next();
    }

    /** Removes the content of messages from the response to this request. */
    public static void hidePayloads(RoutingContext context) {
        context.put(HIDES_PAYLOADS, true);
    }

    public static boolean hidesPayloads(RoutingContext context) {
        return context.get(HIDES_PAYLOADS, false);
    }

    public static void json(RoutingContext context, Object body) {
        json(context, OK, body);
    }

    public static void json(RoutingContext context, int status, Object body) {
        if (!context.response().closed() && !context.response().ended()) { // or the client has left
            send(context, status, "application/json", ApiJson.encode(body, hidesPayloads(context)));
        }
    }

    /** Sends a response, or status 503 if other clients' unread responses leave no memory for it. */
    public static void send(RoutingContext context, int status, String contentType, byte[] body) {
        if (!context.response().headWritten()) {
            context.response().setStatusCode(status).putHeader("content-type", contentType);
        }
        if (!ResponseMemory.tryEnd(context, BufferInternal.buffer(Unpooled.wrappedBuffer(body)))) {
            error(context, UNAVAILABLE, "slow consumers of other responses hold this node's memory; retry");
        }
    }

    /**
     * Sends a newline periodically until the JSON response follows, so that a long action runs into no idle timeout of
     * the client, a proxy or this port. The first newline commits the response to status 200.
     */
    public static void keepAlive(RoutingContext context, long periodMillis) {
        HttpServerResponse response = context.response();
        context.vertx().setPeriodic(periodMillis, timer -> {
            if (response.closed() || response.ended()) {
                context.vertx().cancelTimer(timer);
                return;
            }
            if (!response.headWritten()) {
                response.setChunked(true).putHeader("content-type", "application/json");
            }
            response.write("\n");
        });
    }

    public static void error(RoutingContext context, int status, String why) {
        Supplier<List<String>> unmet = status == UNAVAILABLE ? context.get(UNMET_CONDITIONS) : null;
        List<String> waits = unmet == null ? List.of() : unmet.get();
        String error = waits.isEmpty() ? why : why + "; unmet readiness conditions: " + String.join("; ", waits);
        json(context, status, ErrorResponse.of(error));
        discardBody(context);
    }

    /**
     * Discards the request body, since many clients send it all before reading the response. Closes the connection if
     * that takes too long.
     */
    private static void discardBody(RoutingContext context) {
        HttpServerRequest request = context.request();
        request.resume();
        if (!request.isEnded()) {
            context.vertx().setTimer(BODY_MILLIS_MAX, timer -> {
                if (!request.isEnded()) {
                    request.connection().close();
                }
            });
        }
    }

    /** Returns the exception with which an asynchronous task has failed. */
    public static Throwable causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure instanceof CompletionException && cause != null ? cause : failure;
    }
}
