package io.covey.management.http;

import io.covey.api.binding.Alias;
import io.covey.api.binding.ApiField;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.RequestReader;
import io.covey.config.Spelling;
import io.covey.protocol.Utf8;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Validates an HTTP request against its route's declaration. A parameter that was ignored could make a change match
 * more than was meant, or turn a dry run into a real one.
 */
public final class ParameterCheck {
    /** The key of the dashboard's cookie, in requests that cannot have a header: downloads and event streams. */
    public static final String DASHBOARD_KEY = "dashboardKey";

    private static final String DRY_RUN = "dryRun";

    private static final String IS_DRY_RUN = "covey.dryRun";
    private static final int CHANGED_LETTERS_MAX = 3;

    private ParameterCheck() {}

    /** Returns whether the request was accepted as a dry run, so that it has changed nothing. */
    public static boolean isDryRun(RoutingContext context) {
        return context.get(IS_DRY_RUN, false);
    }

    /** Marks a request that never changes anything, although its method is not GET. */
    public static void markDryRun(RoutingContext context) {
        context.put(IS_DRY_RUN, true);
    }

    /** Validates the parameters and the body that a request has, and returns their reader. */
    static <Q> RequestReader<Q> check(RoutingContext context, Endpoint<Q, ?> endpoint) {
        boolean changes = !ApiRouter.isRead(context.request());
        List<String> known = endpoint.parameters().stream()
                .filter(field -> !endpoint.isInPath(field))
                .map(ApiField::name)
                .toList();
        Map<String, String> given = pathParameters(context, endpoint);
        for (Map.Entry<String, String> each : context.queryParams()) {
            String name = canonicalName(each.getKey(), endpoint);
            if (name.equals(Endpoint.NAME_IN_QUERY) || name.equals(DASHBOARD_KEY)) {
                continue;
            }
            if (!known.contains(name)) {
                throw unknown(name, known, changes);
            }
            if (given.put(name, each.getValue()) != null) {
                throw new ApiException("the parameter " + name + " is given more than once");
            }
            // Usually an unset shell variable. An empty cursor asks for the first page.
            if (changes && each.getValue().isEmpty() && !name.equals("after")) {
                throw new ApiException("the parameter " + name + " is empty; give a value or omit it");
            }
        }
        Buffer body = changes ? RequestBodies.of(context) : null;
        if (body != null && !Utf8.isWellFormed(body.getBytes())) { // decoding it would silently change a password
            throw new ApiException("the body is not valid UTF-8; convert it to UTF-8");
        }
        RequestReader<Q> reader = new RequestReader<>(endpoint, given, body == null ? "" : body.toString());
        context.put(IS_DRY_RUN, reader.isDryRun());
        return reader;
    }

    private static String canonicalName(String given, Endpoint<?, ?> endpoint) {
        return endpoint.parameters().stream()
                .filter(field -> field.annotation(Alias.class)
                        .filter(alias -> alias.value().equals(given))
                        .isPresent())
                .map(ApiField::name)
                .findFirst()
                .orElse(given);
    }

    private static Map<String, String> pathParameters(RoutingContext context, Endpoint<?, ?> endpoint) {
        Map<String, String> given = new HashMap<>(context.pathParams());
        List<String> names = context.queryParam(Endpoint.NAME_IN_QUERY);
        if (!names.isEmpty()) {
            String parameter = endpoint.parameters().stream()
                    .filter(endpoint::isInPath)
                    .map(ApiField::name)
                    .findFirst()
                    .orElse("");
            if (names.size() > 1 || names.get(0).isEmpty() || !given.replace(parameter, "-", names.get(0))) {
                throw new ApiException("the parameter " + Endpoint.NAME_IN_QUERY
                        + " takes one name, and needs - in place of that name in the path");
            }
        }
        return given;
    }

    private static ApiException unknown(String name, List<String> known, boolean changes) {
        if (changes && name.equals(DRY_RUN)) {
            return new ApiException("this request has no dry run; nothing was changed");
        }
        String near = Spelling.nearest(name, known, CHANGED_LETTERS_MAX);
        String choices = known.isEmpty() ? "this request takes none" : "valid parameters: " + String.join(", ", known);
        return new ApiException(
                "unknown parameter '" + name + "'; " + (near.isEmpty() ? choices : "did you mean " + near + "?"));
    }
}
