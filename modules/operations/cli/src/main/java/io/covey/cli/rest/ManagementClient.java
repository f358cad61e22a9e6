package io.covey.cli.rest;

import io.covey.api.TokensApi;
import io.covey.api.binding.ApiJson;
import io.covey.api.binding.Endpoint;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.config.ConfigurationException;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A client for the REST API of a running node. Throws a {@link ConfigurationException} with a one-line message if a
 * request is rejected or gets no response.
 */
public final class ManagementClient {
    /** The connect timeout, and the usual response timeout. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** A node responds to a query within this time, even if others do not. */
    private static final Duration LATE = Duration.ofSeconds(2);

    private static final int ACCEPTED = 202;
    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;
    private static final int PRECONDITION_FAILED = 412;
    private static final int UNAVAILABLE = 503;
    private static final int RETRIES_MAX = 20;

    private static final Queue<HttpClient> OPEN = new ConcurrentLinkedQueue<>();

    private final String address;
    private final RequestCredentials credentials;
    private final HttpClient client;
    private final RequestErrors errors;
    private final Duration timeout;

    /**
     * @param address the URL of the management port, without a trailing slash
     * @param trust the TLS context for an https URL, or null for the JVM's default
     * @param command the running command, whose options an error may name
     */
    ManagementClient(
            String address,
            RequestCredentials credentials,
            @Nullable SSLContext trust,
            @Nullable CommandSpec command,
            Duration timeout) {
        this.timeout = timeout;
        this.errors = new RequestErrors(address, command);
        this.address = address;
        this.credentials = credentials;
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(TIMEOUT);
        if (address.startsWith("http:")) {
            builder.sslContext(unusedContext()).sslParameters(new SSLParameters());
        } else if (trust != null) {
            builder.sslContext(trust);
        }
        this.client = builder.build();
        OPEN.add(client);
    }

    /** Returns a context that is not initialized. The default one takes a tenth of a second to load ciphers and CAs. */
    private static SSLContext unusedContext() {
        try {
            return SSLContext.getInstance("TLS");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has TLS", missing);
        }
    }

    /** Stops all clients. The JVM would wait 300 ms for their selector threads when it exits. */
    public static void stopAll() {
        for (HttpClient open = OPEN.poll(); open != null; open = OPEN.poll()) {
            open.shutdownNow();
        }
    }

    private ManagementClient(ManagementClient other, Duration timeout) {
        this.address = other.address;
        this.credentials = other.credentials;
        this.client = other.client;
        this.errors = other.errors;
        this.timeout = timeout;
    }

    /** Returns a client with another response timeout, which shares this one's connections. */
    ManagementClient withTimeout(Duration other) {
        return new ManagementClient(this, other);
    }

    public <R> ApiResponse<R> send(Endpoint<Void, R> endpoint) throws InterruptedException {
        return exchange(endpoint, endpoint.path(), null);
    }

    public <Q, R> ApiResponse<R> send(Endpoint<Q, R> endpoint, Q request) throws InterruptedException {
        return exchange(endpoint, endpoint.uri(request), endpoint.body(request));
    }

    /**
     * Sends a conditional request. Returns nothing if its subject no longer has this version.
     *
     * @param version empty for an unconditional request
     */
    public <Q, R> Optional<ApiResponse<R>> sendIfMatch(Endpoint<Q, R> endpoint, Q request, String version)
            throws InterruptedException {
        return exchange(
                endpoint,
                endpoint.uri(request),
                endpoint.body(request),
                version,
                version.isEmpty() ? 0 : PRECONDITION_FAILED);
    }

    /** Sends a query. Returns nothing if its subject does not exist. */
    public <Q, R> Optional<ApiResponse<R>> find(Endpoint<Q, R> endpoint, Q request) throws InterruptedException {
        return exchange(endpoint, endpoint.uri(request), null, "", NOT_FOUND);
    }

    /** Sends a body from a user's file unchanged, so that the node rejects misspelled fields. */
    public <R> ApiResponse<R> sendDocument(Endpoint<?, R> endpoint, JsonObject body, ChangeConfirmation given)
            throws InterruptedException {
        String query = given.confirm() == null
                ? ""
                : "?confirm=" + URLEncoder.encode(given.confirm(), StandardCharsets.UTF_8) + "&withNewMessages="
                        + given.withNewMessages();
        return exchange(endpoint, endpoint.path() + query, body);
    }

    private <R> ApiResponse<R> exchange(Endpoint<?, R> endpoint, String path, @Nullable JsonObject body)
            throws InterruptedException {
        return exchange(endpoint, path, body, "", 0).orElseThrow();
    }

    /** @param emptyStatus the status for which to return nothing, or 0 */
    private <R> Optional<ApiResponse<R>> exchange(
            Endpoint<?, R> endpoint, String path, @Nullable JsonObject body, String version, int emptyStatus)
            throws InterruptedException {
        try {
            HttpRequest.Builder builder = request(path);
            if (!version.isEmpty()) {
                builder.header("If-Match", '"' + version + '"');
            }
            HttpRequest request = builder.method(
                            endpoint.method(),
                            body == null
                                    ? HttpRequest.BodyPublishers.noBody()
                                    : HttpRequest.BodyPublishers.ofString(body.encode()))
                    .timeout(timeout)
                    .build();
            HttpResponse<String> response = await(request);
            for (int retries = 0; retries < RETRIES_MAX && isRetryable(response); retries++) {
                TimeUnit.SECONDS.sleep(1);
                response = await(request);
            }
            if (namesTokenFile(response)) {
                return exchange(endpoint, path, body, version, emptyStatus);
            }
            if (response.statusCode() == emptyStatus) {
                return Optional.empty();
            }
            JsonObject json = read(response.statusCode(), path, response.body());
            return Optional.of(new ApiResponse<>(ApiJson.read(json, endpoint.responseType()), json));
        } catch (IOException | IllegalArgumentException | DecodeException failure) {
            throw errors.failed(failure);
        }
    }

    /**
     * Returns whether the node has rejected the request before processing it, for example because others hold its
     * memory.
     */
    private static boolean isRetryable(HttpResponse<?> response) {
        return response.statusCode() == UNAVAILABLE
                && response.headers().firstValue("Retry-After").isPresent();
    }

    /** Sends a request. If a query is late, says on standard error what the command is waiting for. */
    private HttpResponse<String> await(HttpRequest request) throws IOException, InterruptedException {
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        if (request.method().equals("GET")) {
            var unused = late.completeOnTimeout(true, LATE.toMillis(), TimeUnit.MILLISECONDS)
                    .thenAccept(isLate -> {
                        if (isLate) {
                            System.err.println("covey: waiting for the node at " + address);
                        }
                    });
        }
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } finally {
            late.complete(false);
        }
    }

    private HttpRequest.Builder request(String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address + path));
        credentials.addTo(request::header);
        return request;
    }

    private boolean namesTokenFile(HttpResponse<?> response) {
        return credentials.follow(
                response.headers().firstValue(TokensApi.TOKEN_FILE_HEADER).orElse(null));
    }

    /** Returns the URL of the management port, without a trailing slash. */
    public String address() {
        return address;
    }

    private JsonObject read(int status, String path, String text) {
        JsonObject body = new JsonObject(text);
        if (status > ACCEPTED) {
            String error = body.getString("error", ""); // the other fields of an error differ between routes
            String cause = error.isEmpty() ? "status " + status : error;
            throw errors.rejected(status, path, status == UNAUTHORIZED ? credentials.explain(cause) : cause);
        }
        return body;
    }

    /**
     * Reads server-sent events until the node closes the stream.
     *
     * @param each receives the name of each event (empty if it has none) and its data
     */
    public <Q> void streamEvents(Endpoint<Q, ?> endpoint, Q query, BiConsumer<String, JsonObject> each)
            throws InterruptedException {
        String path = endpoint.uri(query);
        try {
            HttpResponse<Stream<String>> response =
                    client.send(request(path).build(), HttpResponse.BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                if (namesTokenFile(response)) {
                    streamEvents(endpoint, query, each);
                    return;
                }
                if (response.statusCode() > ACCEPTED) {
                    read(response.statusCode(), path, lines.collect(Collectors.joining("\n")));
                }
                String[] event = {""};
                lines.forEach(line -> {
                    if (line.startsWith("event: ")) {
                        event[0] = line.substring("event: ".length());
                    } else if (line.startsWith("data: ")) {
                        each.accept(event[0], new JsonObject(line.substring("data: ".length())));
                    } else if (line.isEmpty()) {
                        event[0] = "";
                    }
                });
            }
        } catch (IOException | IllegalArgumentException | DecodeException failure) {
            throw errors.failed(failure);
        } catch (UncheckedIOException broken) {
            throw new ConfigurationException("the connection to the node at " + address + " was lost");
        }
    }
}
