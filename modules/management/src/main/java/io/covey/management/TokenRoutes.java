package io.covey.management;

import io.covey.admin.ApiTokens;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The routes that list, create and revoke named API tokens. */
public final class TokenRoutes implements Routes {
    private static final String PATH = "/api/v1/tokens";
    private static final String NAME = "name";
    private static final String ROLE = "role";
    private static final String READ = "read";
    private static final String OPERATE = "operate";

    private final AdminRequests requests;
    private final ApiTokens tokens;

    public TokenRoutes(AdminRequests requests) {
        this.requests = requests;
        this.tokens = requests.state.tokens();
    }

    @Override
    public void mount(Router router) {
        router.get(PATH).handler(context -> requests.read(context, () -> list(tokens)));
        router.post(PATH).handler(this::create);
        router.delete(PATH + "/:name").handler(this::revoke);
    }

    private static JsonObject list(ApiTokens tokens) {
        return new JsonObject()
                .put(
                        "tokens",
                        new JsonArray(
                                tokens.list().stream().map(TokenRoutes::json).toList()));
    }

    static JsonObject json(ApiTokens.Token token) {
        return new JsonObject().put(NAME, token.name()).put(ROLE, roleOf(token)).put("createdAt", token.createdAt());
    }

    private static String roleOf(ApiTokens.Token token) {
        return token.operates() ? OPERATE : READ;
    }

    /** Reads the name and role of a token. */
    static ApiTokens.Token parse(JsonObject json, Instant createdAt) {
        String role = MessageJson.text(json, ROLE, READ);
        if (!role.equals(READ) && !role.equals(OPERATE)) {
            throw new ApiException("role must be one of read, operate, not '" + role + "'");
        }
        return new ApiTokens.Token(
                MessageJson.text(json, NAME, ""),
                role.equals(OPERATE),
                createdAt.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private void create(RoutingContext context) {
        ApiTokens.Token token = parse(AdminRequests.body(context), Instant.now());
        String name = token.name();
        requests.change(context, notes -> {
            if (tokens.named(name) != null) {
                throw new ApiException(AdminRequests.CONFLICT, "the token '" + name + "' exists; delete it first");
            }
            String secret = tokens.create(token);
            notes.setWhat("creates the token " + name);
            notes.addValue(ROLE, null, roleOf(token));
            return json(token).put("token", secret);
        });
    }

    private void revoke(RoutingContext context) {
        String name = AdminRequests.pathParameter(context, NAME);
        requests.change(context, notes -> {
            ApiTokens.Token before = tokens.named(name);
            if (before == null) {
                throw new ApiException(AdminRequests.NOT_FOUND, "there is no token '" + name + "'");
            }
            tokens.delete(name);
            notes.addValue(ROLE, roleOf(before), null);
            return new JsonObject();
        });
    }
}
