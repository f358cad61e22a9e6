package io.covey.api.binding;

import io.vertx.core.json.JsonObject;
import java.lang.reflect.Type;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The declaration of one route, from which the server's validation, the client's request and the OpenAPI operation are
 * derived. A component of the request is a path parameter if the path names it, the body if it has {@link Body}, and
 * otherwise a query parameter.
 *
 * @param <Q> the request record, or {@link Void}
 * @param <R> the response record; for a stream, the record of one event
 * @param allowsSlashes whether the path parameter may contain unencoded slashes
 * @param status the status of a successful response
 */
public record Endpoint<Q, R>(
        String method,
        String path,
        boolean allowsSlashes,
        Class<Q> requestType,
        Class<R> responseType,
        int status,
        Documentation documentation) {
    /**
     * What the OpenAPI document says about a route in addition to its records.
     *
     * @param responses the descriptions by status, without the errors that every route has
     * @param streams the descriptions by media type of a response that is not one JSON object
     */
    public record Documentation(
            String id,
            String summary,
            String description,
            boolean requiresOperateRole,
            boolean allowsSupportRole,
            boolean returnsEntityTag,
            Map<Integer, String> responses,
            Map<String, String> streams) {}

    /**
     * The query parameter that holds the value of a route's path parameter, which is then written as {@code -}. HTTP
     * clients and proxies remove the path segments {@code .} and {@code ..}, even if they are percent-encoded.
     */
    public static final String NAME_IN_QUERY = "pathParameter";

    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{\\w+}");

    public static Builder get(String path) {
        return new Builder("GET", path);
    }

    public static Builder post(String path) {
        return new Builder("POST", path);
    }

    public static Builder put(String path) {
        return new Builder("PUT", path);
    }

    public static Builder patch(String path) {
        return new Builder("PATCH", path);
    }

    public static Builder delete(String path) {
        return new Builder("DELETE", path);
    }

    /** Returns the path and query parameters. */
    public List<ApiField> parameters() {
        return requestType.isAnnotationPresent(Body.class)
                ? List.of()
                : ApiField.allOf(requestType).stream()
                        .filter(field -> !field.has(Body.class))
                        .toList();
    }

    /** Returns a pattern for the paths of this route. Its group is the path parameter, if the route has one. */
    public Pattern pathPattern() {
        return Pattern.compile(PATH_PARAMETER.matcher(path).replaceAll(allowsSlashes ? "([^?]+)" : "([^/?]+)"));
    }

    /** Returns the path and query that pass a percent-encoded path parameter as {@link #NAME_IN_QUERY}. */
    public String uriWithNameInQuery(String name) {
        return PATH_PARAMETER.matcher(path).replaceAll("-") + "?" + NAME_IN_QUERY + "=" + name;
    }

    public boolean isInPath(ApiField parameter) {
        return path.contains("{" + parameter.name() + "}");
    }

    /** Returns the component that is the body. Empty if there is no body, or if the whole request is the body. */
    public Optional<ApiField> bodyField() {
        return ApiField.allOf(requestType).stream()
                .filter(field -> field.has(Body.class))
                .findFirst();
    }

    /** Returns the type of the body, or null if the route takes none. */
    public @Nullable Type bodyType() {
        return requestType.isAnnotationPresent(Body.class)
                ? requestType
                : bodyField().map(ApiField::type).orElse(null);
    }

    /** Returns the path and query of a request. Omits parameters that are null, do not apply or have their default. */
    public String uri(Q request) {
        JsonObject values = ApiJson.toJson(request);
        String filled = path;
        StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
        for (ApiField parameter : parameters()) {
            Object value = values.getValue(parameter.name());
            if (isInPath(parameter) && (".".equals(value) || "..".equals(value))) {
                filled = filled.replace("{" + parameter.name() + "}", "-");
                query.add(NAME_IN_QUERY + "=" + value);
            } else if (isInPath(parameter)) {
                filled = filled.replace("{" + parameter.name() + "}", encode(value));
            } else if (value != null && !value.equals(parameter.defaultValue()) && parameter.appliesIn(values)) {
                query.add(parameter.name() + "=" + encode(value));
            }
        }
        return filled + query;
    }

    private static String encode(Object value) {
        return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns the body of a request, or null if the route takes none. */
    public @Nullable JsonObject body(Q request) {
        Type type = bodyType();
        if (type == null) {
            return null;
        }
        JsonObject values = ApiJson.toJson(request);
        JsonObject body =
                bodyField().map(field -> values.getJsonObject(field.name())).orElse(values);
        ApiField.allOf(type).stream()
                .filter(field -> !field.appliesIn(body))
                .forEach(field -> body.remove(field.name()));
        return body;
    }

    @Override
    public String toString() {
        return method + " " + path;
    }

    /** Collects the optional parts of a declaration. */
    public static final class Builder {
        private final String method;
        private final String path;
        private final Map<Integer, String> responses = new HashMap<>();
        private String id = "";
        private String summary = "";
        private String description = "";
        private final Map<String, String> streams = new HashMap<>();
        private int status = 200;
        private boolean requiresOperateRole;
        private boolean allowsSupportRole;
        private boolean returnsEntityTag;
        private boolean allowsSlashes;

        private Builder(String method, String path) {
            this.method = method;
            this.path = path;
        }

        /** Sets the operation id, after which generated clients name their method. */
        public Builder id(String id) {
            this.id = id;
            return this;
        }

        public Builder summary(String summary) {
            this.summary = summary;
            return this;
        }

        public Builder description(String description) {
            this.description = description;
            return this;
        }

        /** Documents that the handler of this GET route rejects the read role. */
        public Builder requiresOperateRole() {
            requiresOperateRole = true;
            return this;
        }

        /** Lets the support role send this request. The handler must reject every variant that deletes data. */
        public Builder allowsSupportRole() {
            allowsSupportRole = true;
            return this;
        }

        /** Documents the ETag header of the response. A route with the error 412 takes it as If-Match. */
        public Builder returnsEntityTag() {
            returnsEntityTag = true;
            return this;
        }

        public Builder allowsSlashes() {
            allowsSlashes = true;
            return this;
        }

        /** Sets the status of a successful response, if it is not 200. */
        public Builder status(int status) {
            this.status = status;
            return this;
        }

        public Builder error(int status, String meaning) {
            responses.put(status, meaning);
            return this;
        }

        public Builder streams(String mediaType, String content) {
            streams.put(mediaType, content);
            return this;
        }

        public <Q, R> Endpoint<Q, R> build(Class<Q> request, Class<R> response) {
            responses.put(status, "Success");
            Documentation documentation = new Documentation(
                    id,
                    summary,
                    description,
                    requiresOperateRole,
                    allowsSupportRole,
                    returnsEntityTag,
                    Map.copyOf(responses),
                    Map.copyOf(streams));
            return new Endpoint<>(method, path, allowsSlashes, request, response, status, documentation);
        }
    }
}
