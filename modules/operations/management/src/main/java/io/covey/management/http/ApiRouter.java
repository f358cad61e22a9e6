package io.covey.management.http;

import io.covey.api.binding.Endpoint;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Connects declared routes to their handlers, which receive a validated request record. */
public final class ApiRouter {
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{(\\w+)}");

    private final Router router;

    public ApiRouter(Router router) {
        this.router = router;
    }

    public <Q, R> ApiRouter on(Endpoint<Q, R> endpoint, BiConsumer<Q, Reply<R>> handler) {
        route(endpoint)
                .handler(context -> handler.accept(
                        ParameterCheck.check(context, endpoint).request(), new Reply<>(context, endpoint.status())));
        return this;
    }

    /** Adds a route that takes neither parameters nor a body. */
    public <R> ApiRouter on(Endpoint<Void, R> endpoint, Consumer<Reply<R>> handler) {
        route(endpoint).handler(context -> {
            ParameterCheck.check(context, endpoint);
            handler.accept(new Reply<>(context, endpoint.status()));
        });
        return this;
    }

    Route route(Endpoint<?, ?> endpoint) {
        HttpMethod method = HttpMethod.valueOf(endpoint.method());
        Matcher path = PATH_PARAMETER.matcher(endpoint.path());
        return endpoint.allowsSlashes()
                ? router.routeWithRegex(method, path.replaceAll("(?<$1>.+)"))
                : router.route(method, path.replaceAll(":$1"));
    }

    /** Returns whether a request's method is one that changes nothing. */
    public static boolean isRead(HttpServerRequest request) {
        return request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
    }
}
