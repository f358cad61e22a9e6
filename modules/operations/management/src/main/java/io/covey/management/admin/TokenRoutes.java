package io.covey.management.admin;

import io.covey.admin.ApiTokens;
import io.covey.api.ChangeStatus;
import io.covey.api.TokensApi;
import io.covey.api.TokensApi.Token;
import io.covey.api.TokensApi.TokenCreated;
import io.covey.api.TokensApi.TokenList;
import io.covey.api.TokensApi.TokenPath;
import io.covey.api.TokensApi.TokenRequest;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.vertx.ext.web.Router;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The routes that list, create and revoke named API tokens. */
public final class TokenRoutes implements Routes {
    private static final String ROLE = "role";

    private final AdminRequests requests;
    private final ApiTokens tokens;

    public TokenRoutes(AdminRequests requests) {
        this.requests = requests;
        this.tokens = requests.state.tokens();
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(TokensApi.LIST, reply -> requests.read(reply, this::list))
                .on(TokensApi.CREATE, this::create)
                .on(TokensApi.REVOKE, this::revoke);
    }

    private TokenList list() {
        return new TokenList(tokens.list().stream()
                .map(token -> view(token, tokens.lastUse(token)))
                .toList());
    }

    static Token view(ApiTokens.Token token, @Nullable Instant lastUsedAt) {
        List<String> topics = token.grant().topics();
        return new Token(
                token.name(),
                token.grant().role().label(),
                topics.isEmpty() ? null : topics,
                Instant.parse(token.createdAt()),
                token.expiresAt(),
                lastUsedAt);
    }

    private static String roleOf(ApiTokens.Token token) {
        return (token.grant().role().label() + " "
                        + String.join(" ", token.grant().topics()))
                .strip();
    }

    /** Returns a token in the form in which it is stored. */
    static ApiTokens.Token stored(
            String name, String role, List<String> topics, Instant createdAt, @Nullable Instant expiresAt) {
        try {
            return new ApiTokens.Token(
                    name,
                    new Grant(ManagementRole.named(role).orElseThrow(), topics),
                    createdAt.truncatedTo(ChronoUnit.SECONDS).toString(),
                    expiresAt);
        } catch (IllegalArgumentException invalid) {
            throw new ApiException("the token '" + name + "': " + invalid.getMessage());
        }
    }

    private void create(TokenRequest request, Reply<TokenCreated> reply) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        Long lifetime = request.expiresInSeconds();
        ApiTokens.Token token = stored(
                request.name(),
                request.role(),
                Objects.requireNonNullElse(request.topics(), List.of()),
                now,
                lifetime == null ? null : now.plusSeconds(lifetime));
        String name = token.name();
        requests.change(
                reply,
                notes -> {
                    if (tokens.named(name) != null) {
                        throw new ApiException(
                                AdminRequests.CONFLICT, "the token '" + name + "' exists; delete it first");
                    }
                    String secret = tokens.create(token);
                    notes.setWhat("creates the token " + name
                            + (lifetime == null ? "" : ", which expires at " + token.expiresAt()));
                    notes.addValue(ROLE, null, roleOf(token));
                    return secret;
                },
                (secret, status) -> new TokenCreated(view(token, null), secret, status));
    }

    private void revoke(TokenPath path, Reply<ChangeStatus> reply) {
        String name = path.name();
        requests.change(reply, notes -> {
            ApiTokens.Token before = tokens.named(name);
            if (before == null) {
                throw new ApiException(AdminRequests.NOT_FOUND, "there is no token '" + name + "'");
            }
            tokens.delete(name);
            notes.addValue(ROLE, roleOf(before), null);
        });
    }
}
