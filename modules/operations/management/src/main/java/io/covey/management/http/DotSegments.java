package io.covey.management.http;

import io.covey.api.RestApi;
import io.covey.api.binding.Endpoint;
import io.vertx.ext.web.RoutingContext;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the router from normalizing a name in the path of a request. That would make {@code DELETE /sessions/.} the
 * deletion of all sessions, and {@code DELETE /sessions/a/../b} that of the session {@code b}.
 */
public final class DotSegments {
    private static final Pattern DOT_SEGMENT = Pattern.compile("(?i)/(\\.|%2e){1,2}(/|$)");

    private DotSegments() {}

    /** Moves a name that normalization would change into the query, and rejects any other dot segment of the API. */
    public static void handle(RoutingContext context) {
        String path = String.valueOf(context.request().path());
        boolean hasDotSegment = DOT_SEGMENT.matcher(path).find();
        if (!path.startsWith("/api/") || !(hasDotSegment || path.contains("//"))) {
            context.next();
            return;
        }
        for (Endpoint<?, ?> endpoint : RestApi.endpoints()) {
            Matcher match = endpoint.pathPattern().matcher(path);
            if (endpoint.method().equals(context.request().method().name())
                    && match.matches()
                    && match.groupCount() == 1) {
                String name =
                        match.group(1).replace("+", "%2B").replace("&", "%26").replace(";", "%3B");
                String query = context.request().query();
                context.reroute(endpoint.uriWithNameInQuery(name) + (query == null ? "" : "&" + query));
                return;
            }
        }
        if (hasDotSegment) {
            throw new ApiException("the path must not contain the segment . or .., except as a name");
        }
        context.next();
    }
}
