package io.covey.management.http;

import io.covey.api.binding.ApiJson;
import io.vertx.core.http.HttpServerResponse;
import org.jspecify.annotations.Nullable;

/**
 * A streaming HTTP response, as server-sent events or as newline-delimited JSON. Confined to the management event loop.
 */
public final class EventStream {
    private final HttpServerResponse response;
    private final boolean events;

    private EventStream(HttpServerResponse response, boolean events) {
        this.response = response;
        this.events = events;
    }

    /**
     * Starts a streaming response.
     *
     * @param events true for server-sent events, false for newline-delimited JSON
     */
    public static EventStream begin(HttpServerResponse response, boolean events) {
        response.setChunked(true)
                .putHeader("content-type", events ? "text/event-stream" : "application/x-ndjson")
                .putHeader("x-accel-buffering", "no"); // disables response buffering in nginx
        EventStream stream = new EventStream(response, events);
        stream.sendHeartbeat();
        return stream;
    }

    /** Sends a heartbeat, so that neither the server's idle timeout nor a proxy closes the connection. */
    public void sendHeartbeat() {
        write(events ? ": still here\n\n" : " "); // JSON parsers ignore leading spaces
    }

    /** Returns whether the write queue is full because the client reads too slowly. */
    public boolean isFull() {
        return response.writeQueueFull();
    }

    public void send(Record data) {
        String json = ApiJson.toJson(data).encode();
        write(events ? "data: " + json + "\n\n" : json + "\n");
    }

    /** Sends a named event. Valid only for server-sent events. */
    public void send(String event, @Nullable Record data) {
        write("event: " + event + "\ndata: "
                + (data == null ? "{}" : ApiJson.toJson(data).encode()) + "\n\n");
    }

    public void end() {
        if (!response.ended() && !response.closed()) {
            response.end();
        }
    }

    private void write(String text) {
        if (!response.ended() && !response.closed()) {
            response.write(text);
        }
    }
}
