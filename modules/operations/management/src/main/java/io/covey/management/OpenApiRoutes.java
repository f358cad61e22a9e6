package io.covey.management;

import io.covey.api.ClusterApi;
import io.covey.api.ClusterApi.Caller;
import io.covey.api.openapi.OpenApiGenerator;
import io.covey.management.access.AccessGuard;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Routes;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Serves the OpenAPI document, which specifies the REST API, and the caller's identity at {@code /api/v1/me}. */
public final class OpenApiRoutes implements Routes {

    private final String nodeName;
    private final String clusterName;
    private @Nullable Future<Buffer> generated;

    public OpenApiRoutes(String nodeName, String clusterName) {
        this.nodeName = nodeName;
        this.clusterName = clusterName;
    }

    /** Generates the OpenAPI document. Blocks. */
    public static Buffer document() {
        return Buffer.buffer(OpenApiGenerator.generate());
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(ClusterApi.OPENAPI, reply -> sendDocument(reply.context()))
                .on(ClusterApi.ME, reply -> reply.send(caller(reply.context())));
    }

    /** Generates the document on the first request, so that it costs most nodes neither startup time nor heap. */
    private void sendDocument(RoutingContext context) {
        if (generated == null) {
            generated = context.vertx()
                    .executeBlocking(OpenApiRoutes::document, false)
                    .map(Objects::requireNonNull);
        }
        generated
                .onFailure(context::fail)
                .onSuccess(document -> context.response()
                        .putHeader("content-type", "application/json")
                        .end(document));
    }

    private Caller caller(RoutingContext context) {
        return new Caller(
                AccessGuard.user(context),
                AccessGuard.grant(context).role().label(),
                AccessGuard.isSignedIn(context),
                nodeName,
                clusterName);
    }
}
