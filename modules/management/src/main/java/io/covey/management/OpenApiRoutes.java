package io.covey.management;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** Serves the OpenAPI document, which specifies the REST API, and the caller's identity at {@code /api/v1/me}. */
public final class OpenApiRoutes implements Routes {
    static final String PATH = "/api/v1/openapi.json";

    private final String nodeName;
    private final String clusterName;

    public OpenApiRoutes(String nodeName, String clusterName) {
        this.nodeName = nodeName;
        this.clusterName = clusterName;
    }

    /** Reads the OpenAPI document from the classpath. */
    static Buffer document() {
        try (InputStream file = OpenApiRoutes.class.getResourceAsStream("openapi.json")) {
            if (file == null) {
                throw new IllegalStateException("openapi.json is not in the jar");
            }
            return Buffer.buffer(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void mount(Router router) {
        Buffer document = document();
        router.get(PATH).handler(context -> context.response()
                .putHeader("content-type", "application/json")
                .end(document));
        router.get("/api/v1/me")
                .handler(context -> Responses.json(
                        context,
                        new JsonObject()
                                .put("user", AccessGuard.user(context))
                                .put("role", AccessGuard.mayOperate(context) ? "operate" : "read")
                                .put("node", nodeName)
                                .put("cluster", clusterName)
                                .put("localTrustWarning", AccessGuard.needsLocalTrustWarning(context))));
    }
}
