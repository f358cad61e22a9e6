package io.covey.management.dashboard;

import io.covey.management.dashboard.DashboardFiles.Content;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves the dashboard at {@code /}, a single-page application that uses the REST API. The files are loaded on the
 * first request.
 */
public final class DashboardRoutes implements Routes {
    private static final int NOT_MODIFIED = 304;
    private static final int NOT_FOUND = 404;

    /**
     * The Content Security Policy. It blocks external resources and inline scripts, so client ids and payloads cannot
     * inject code. The page allows its one inline script by hash.
     */
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self' data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private @Nullable Future<DashboardFiles> files;

    @Override
    public void mount(Router router) {
        router.route("/")
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .handler(context -> read(context, all -> page(context, all)));
        router.route(DashboardFiles.PATH + ":hash/:name")
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .handler(context -> read(context, all -> file(context, all)));
    }

    private void read(RoutingContext context, Consumer<DashboardFiles> use) {
        Future<DashboardFiles> reading = files;
        if (reading == null) {
            reading = context.vertx().executeBlocking(DashboardFiles::read).map(Objects::requireNonNull);
            files = reading;
        }
        reading.onSuccess(use::accept).onFailure(context::fail);
    }

    private static void page(RoutingContext context, DashboardFiles all) {
        String tag = "W/\"" + all.hash() + "\"";
        String scripts = "script-src 'self'";
        secure(context.response(), POLICY.replace(scripts, scripts + " 'sha256-" + all.loaderDigest() + "'"))
                .putHeader(HttpHeaders.CACHE_CONTROL, "no-cache") // the browser revalidates on every load
                .putHeader(HttpHeaders.ETAG, tag);
        if (tag.equals(context.request().getHeader(HttpHeaders.IF_NONE_MATCH))) {
            context.response().setStatusCode(NOT_MODIFIED).end();
        } else {
            send(context, all.page());
        }
    }

    private static void file(RoutingContext context, DashboardFiles all) {
        String name = context.pathParam("name");
        Content file = name == null ? null : all.file(name);
        if (file == null) {
            Responses.error(context, NOT_FOUND, "no such path");
            return;
        }
        // Behind a load balancer, the page may have come from a node of another release. Serve this node's file, but
        // forbid caching.
        boolean lasting = all.hash().equals(context.pathParam("hash"));
        secure(context.response())
                .putHeader(HttpHeaders.CACHE_CONTROL, lasting ? "private, max-age=31536000, immutable" : "no-store");
        send(context, file);
    }

    private static void send(RoutingContext context, Content content) {
        String accepted = context.request().getHeader(HttpHeaders.ACCEPT_ENCODING);
        boolean compressed =
                accepted != null && accepted.toLowerCase(Locale.ROOT).contains("gzip");
        HttpServerResponse response = context.response()
                .putHeader(HttpHeaders.CONTENT_TYPE, content.type())
                .putHeader(HttpHeaders.VARY, "accept-encoding");
        if (compressed) {
            response.putHeader(HttpHeaders.CONTENT_ENCODING, "gzip");
        }
        response.end(compressed ? content.compressed() : content.plain());
    }

    /** Adds the security headers that protect against cross-site scripting, clickjacking and cross-origin embedding. */
    static HttpServerResponse secure(HttpServerResponse response) {
        return secure(response, POLICY);
    }

    public static HttpServerResponse secure(HttpServerResponse response, String policy) {
        return response.putHeader("content-security-policy", policy)
                .putHeader("x-frame-options", "DENY")
                .putHeader("x-content-type-options", "nosniff")
                .putHeader("referrer-policy", "no-referrer")
                .putHeader("cross-origin-resource-policy", "same-origin");
    }
}
