package io.covey.it.sink;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.covey.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The target of an HTTP sink. It records each line of a request, but responds with 400 to "poison" and 500 to "crash". */
@NullMarked
public final class Webhook implements AutoCloseable {
    private final int port = LoopbackPorts.free(1)[0];
    private final List<String> lines = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();
    private @Nullable HttpServer server;

    public String url() {
        return "http://127.0.0.1:" + port + "/";
    }

    /** Starts listening, also after {@link #stop}. */
    public void start() throws IOException {
        HttpServer started = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 128);
        started.createContext("/", this::handle);
        started.start();
        server = started;
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        boolean accepted = !body.contains("poison") && !body.contains("crash");
        if (accepted) {
            synchronized (this) {
                lines.addAll(body.lines().toList());
                ids.add(exchange.getRequestHeaders().getFirst("webhook-id"));
            }
        }
        exchange.sendResponseHeaders(accepted ? 204 : body.contains("crash") ? 500 : 400, -1);
        exchange.close();
    }

    public synchronized List<String> lines() {
        return List.copyOf(lines);
    }

    /** Returns the lines so far, and forgets them and their delivery ids. */
    public synchronized List<String> takeLines() {
        List<String> taken = lines();
        lines.clear();
        ids.clear();
        return taken;
    }

    /** Returns the delivery id of each accepted request. */
    synchronized List<String> ids() {
        return List.copyOf(ids);
    }

    @Override
    public void close() {
        stop();
    }

    /** Stops listening and closes all connections. */
    public void stop() {
        if (server != null) {
            server.stop(0);
            server = null;
        }
    }
}
