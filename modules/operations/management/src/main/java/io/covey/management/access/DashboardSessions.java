package io.covey.management.access;

import io.covey.api.TokensApi;
import io.covey.api.TokensApi.SignInLink;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Signs a browser in to the dashboard with a token or a sign-in link. After a link, the cookie names a session in this
 * node's memory. After a token, the cookie holds that token, so that it works on every node behind a load balancer.
 */
final class DashboardSessions {
    static final String TOKEN_PATH = "/auth/token";

    private static final Duration LINK_LIFETIME = Duration.ofMinutes(5);
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AccessGuard");
    private static final String LINK_PATH = "/auth/link";
    private static final String SESSION = "s.";
    private static final String TOKEN = "t.";
    private static final int FORBIDDEN = 403;

    /** The routes that can give a node its first user, token or rule. */
    private static final Pattern RESTRICTING =
            Pattern.compile("/api/v1/(users|roles|tokens|configuration|import|reload)(/.*)?");

    private final ExpiringCodes links = new ExpiringCodes(LINK_LIFETIME, System::nanoTime);
    private final ExpiringCodes sessions = new ExpiringCodes(DashboardCookie.LIFETIME, System::nanoTime);

    /** Adds the routes that need no credentials. */
    void mountPublic(Router router, Consumer<RoutingContext> invalidLink) {
        router.get(LINK_PATH).handler(context -> {
            context.response().putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
            Caller caller = links.take(context.request().getParam("code", ""));
            if (caller == null) {
                invalidLink.accept(context);
            } else {
                String key = DashboardCookie.set(context.request(), SESSION + sessions.create(caller));
                logSignIn(context, caller);
                SignInRoutes.redirect(context, "../#key=" + key);
            }
        });
        router.post("/auth/logout").handler(this::signOut);
    }

    /** Adds the routes that follow the access check. */
    void mountGuarded(Router router) {
        router.post(TOKEN_PATH).handler(DashboardSessions::signInWithToken);
        new ApiRouter(router).on(TokensApi.CREATE_LINK, reply -> reply.send(createLink(reply.context())));
    }

    private SignInLink createLink(RoutingContext context) {
        if (AccessGuard.isSignedIn(context)) { // a session could otherwise extend itself indefinitely
            throw new ApiException(FORBIDDEN, "a dashboard session cannot create sign-in links; run `covey dashboard`");
        }
        return new SignInLink(
                LINK_PATH + "?code=" + links.create(AccessGuard.caller(context)),
                Instant.now().plus(LINK_LIFETIME).truncatedTo(ChronoUnit.SECONDS));
    }

    private static void signInWithToken(RoutingContext context) {
        HttpServerRequest request = context.request();
        AuthorizationHeader given =
                AuthorizationHeader.of(Objects.requireNonNullElse(request.getHeader(HttpHeaders.AUTHORIZATION), ""));
        if (given == null || given.user() != null || ProviderToken.isJwt(given)) {
            throw new ApiException("expected an API token; `covey tokens create` creates one");
        }
        Caller caller = AccessGuard.caller(context);
        DashboardCookie.set(
                request, TOKEN + Base64.getUrlEncoder().withoutPadding().encodeToString(given.secret()));
        logSignIn(context, caller);
        Responses.json(context, Map.of("role", caller.grant().role().label()));
    }

    private void signOut(RoutingContext context) {
        HttpServerRequest request = context.request();
        if (DashboardCookie.read(request).isEmpty() || !CsrfCheck.isFromDashboard(request)) {
            context.next(); // single sign-on has the same route
            return;
        }
        sessions.take(cookie(request, SESSION));
        DashboardCookie.delete(request);
        request.resume();
        Responses.json(context, Map.of("next", "auth/signed-out"));
    }

    /** Returns the caller of the request's session, or null if it has none or the session has ended. */
    @Nullable
    Caller session(HttpServerRequest request) {
        String code = cookie(request, SESSION);
        Caller caller = sessions.find(code);
        return caller == null
                ? null
                : new Caller(
                        caller.user(),
                        caller.grant(),
                        () -> caller.recheck().get().thenApply(valid -> valid && caller.equals(sessions.find(code))));
    }

    /** Returns the unverified token in the request's cookie, or null. */
    static @Nullable AuthorizationHeader token(HttpServerRequest request) {
        String encoded = cookie(request, TOKEN);
        try {
            return encoded.isEmpty()
                    ? null
                    : new AuthorizationHeader(null, Base64.getUrlDecoder().decode(encoded));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    /** Signs the dashboard in if its own request makes credentials necessary, so that it does not lock itself out. */
    void keepAccess(RoutingContext context, BooleanSupplier isRestricted) {
        HttpServerRequest request = context.request();
        if (ApiRouter.isRead(request)
                || !CsrfCheck.isFromDashboard(request)
                || !RESTRICTING.matcher(context.normalizedPath()).matches()) {
            return;
        }
        context.addHeadersEndHandler(headers -> {
            if (context.response().getStatusCode() < HttpURLConnection.HTTP_MULT_CHOICE
                    && isRestricted.getAsBoolean()) {
                Caller local = new Caller(
                        "the local dashboard",
                        Grant.of(ManagementRole.OPERATE),
                        () -> CompletableFuture.completedFuture(true));
                DashboardCookie.set(request, SESSION + sessions.create(local));
                logSignIn(context, local);
            }
        });
    }

    private static void logSignIn(RoutingContext context, Caller caller) {
        LOG.info(
                "signed in to the dashboard; user={} role={} address={}",
                caller.user(),
                caller.grant().role().label(),
                context.request().remoteAddress());
    }

    private static String cookie(HttpServerRequest request, String prefix) {
        String value = DashboardCookie.read(request);
        return value.startsWith(prefix) ? value.substring(prefix.length()) : "";
    }
}
