package io.covey.benchmarks.feature;

import io.covey.benchmarks.report.DriverFailure;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;

/** Calls the management port of a node, and fails unless the request succeeds. */
final class RestClient {
    static final String API = "/api/v1";

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final String origin;

    RestClient(String origin) {
        this.origin = origin;
    }

    JsonObject get(String route) throws IOException {
        return new JsonObject(send("GET", API + route, ""));
    }

    JsonObject call(String method, String route, Map<String, ?> body) throws IOException {
        return new JsonObject(send(method, API + route, body.isEmpty() ? "" : Json.encode(body)));
    }

    String send(String method, String path, String body) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(origin + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .timeout(Duration.ofMinutes(5))
                .build();
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
                throw new DriverFailure(
                        method + " " + path + " has status " + response.statusCode() + ": " + response.body());
            }
            return response.body();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }
}
