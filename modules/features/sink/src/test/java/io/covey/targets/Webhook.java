package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** An HTTP server on the loopback interface that records its requests. */
final class Webhook implements AutoCloseable {
    static final Reply OK = new Reply(204, "");
    static final Reply HANG = new Reply(-1, "");
    static final Reply DISCONNECT = new Reply(-2, "");

    record Request(String method, String target, Headers headers, byte[] body) {
        String text() {
            return new String(body, UTF_8);
        }

        String header(String name) {
            return headers.getFirst(name);
        }
    }

    record Reply(int status, String body, Map<String, String> headers) {
        Reply(int status, String body) {
            this(status, body, Map.of());
        }
    }

    final List<Request> requests = new CopyOnWriteArrayList<>();
    volatile Function<Request, Reply> behavior = request -> OK;

    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    Webhook(int port) throws IOException {
        this(HttpServer.create(), port);
    }

    Webhook(HttpServer server, int port) throws IOException {
        this.server = server;
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        Request request = new Request(
                exchange.getRequestMethod(),
                exchange.getRequestURI().toString(),
                exchange.getRequestHeaders(),
                exchange.getRequestBody().readAllBytes());
        requests.add(request);
        Reply reply = behavior.apply(request);
        if (reply.equals(DISCONNECT)) {
            throw new IOException("the server closes the connection when its handler fails");
        }
        if (!reply.equals(HANG)) {
            byte[] body = reply.body().getBytes(UTF_8);
            reply.headers().forEach(exchange.getResponseHeaders()::add);
            exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        }
    }

    int port() {
        return server.getAddress().getPort();
    }

    /** Returns the assignment of a sink's URL. */
    String url(String target) {
        return "url=http://127.0.0.1:" + port() + target;
    }

    List<String> bodies() {
        return requests.stream().map(Request::text).toList();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
