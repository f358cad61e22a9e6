package io.covey.management.access;

import io.covey.auth.oidc.CodeFlow;
import io.covey.auth.oidc.OidcException;
import io.covey.auth.oidc.OidcProvider;
import io.covey.auth.oidc.OidcSettings;
import io.covey.management.http.Responses;
import io.covey.management.http.Routes;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The routes under {@code /auth/}, by which a browser signs in to the dashboard and out again. They need no credentials.
 * Redirects are relative, so that they work behind a proxy with a path prefix.
 */
final class SignInRoutes implements Routes {
    /** Marks the page load after a sign-in. Without a session, it must not start another, or the browser would loop. */
    static final String SIGNED_IN = "signed-in";

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AccessGuard");
    private static final int OK = 200;
    private static final int FOUND = 302;
    private static final int FORBIDDEN = 403;
    private static final int PAGE_CHARS_MAX = 1_000;

    private final OidcSettings settings;
    private final CodeFlow flow;
    private final BiConsumer<RoutingContext, OidcException> failed;

    /** @param failed counts, logs and responds to a failure */
    SignInRoutes(OidcProvider provider, BiConsumer<RoutingContext, OidcException> failed) {
        this.settings = provider.settings();
        this.flow = new CodeFlow(provider);
        this.failed = failed;
    }

    @Override
    public void mount(Router router) {
        router.get("/auth/login").handler(context -> handle(context, this::login));
        router.get(OidcSettings.CALLBACK_PATH).handler(context -> handle(context, this::callback));
        router.get("/auth/signed-out").handler(context -> AccessDeniedPage.SIGNED_OUT.send(context, OK, ""));
        router.post("/auth/*").handler(SignInRoutes::requireDashboard);
        router.post("/auth/refresh").handler(context -> handle(context, this::refresh));
        router.post("/auth/logout").handler(context -> handle(context, this::logout));
    }

    private static void requireDashboard(RoutingContext context) {
        if (CsrfCheck.isFromDashboard(context.request())) {
            context.request().resume();
            context.next();
        } else {
            Responses.error(context, FORBIDDEN, "only the dashboard may send this request");
        }
    }

    private void handle(RoutingContext context, BiConsumer<RoutingContext, SessionCookies> step) {
        context.response().putHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        try {
            step.accept(context, new SessionCookies(context.request(), settings));
        } catch (IllegalArgumentException malformed) {
            reject(context, "the request has a malformed Host header, parameter or cookie");
        }
    }

    private void login(RoutingContext context, SessionCookies cookies) {
        String page = context.request().getParam("page", "");
        CodeFlow.Attempt attempt = CodeFlow.Attempt.create();
        await(context, flow.begin(attempt, cookies.redirect), url -> {
            cookies.storeAttempt(attempt, page.length() <= PAGE_CHARS_MAX ? page : "");
            redirect(context, url.toASCIIString());
        });
    }

    private void callback(RoutingContext context, SessionCookies cookies) {
        SessionCookies.Started started = cookies.takeAttempt(context.request().getParam("state", ""));
        String code = context.request().getParam("code", "");
        if (started == null) {
            reject(
                    context,
                    "this browser has not started the sign-in, or more than 10 minutes ago; open the dashboard at "
                            + cookies.redirect.resolve("../") + ", and allow its cookies");
        } else if (code.isEmpty()) {
            reject(
                    context,
                    "the identity provider has not signed you in: "
                            + context.request().getParam("error", "no code") + " "
                            + context.request().getParam("error_description", ""));
        } else {
            await(context, flow.finish(started.attempt(), code, cookies.redirect), session -> {
                LOG.info(
                        "signed in to the dashboard; user={} role={} address={}",
                        session.user().name(),
                        session.user().role().label(),
                        context.request().remoteAddress());
                cookies.store(session.token(), session.refreshToken(), session.idToken());
                String page = started.page().matches("#[!-~]*") ? started.page() : "";
                redirect(context, "../?" + SIGNED_IN + page);
            });
        }
    }

    private void refresh(RoutingContext context, SessionCookies cookies) {
        String refreshToken = cookies.refreshToken();
        if (refreshToken.isBlank()) {
            reject(context, "the session has expired; sign in again");
            return;
        }
        await(context, flow.refresh(refreshToken), session -> {
            cookies.store(session.token(), session.refreshToken(), session.idToken());
            Responses.json(context, Map.of("role", session.user().role().label()));
        });
    }

    private void logout(RoutingContext context, SessionCookies cookies) {
        cookies.store("", "", "");
        // Signing out of Covey must work while the provider is down. The page then says that its session remains.
        CompletableFuture<String> next = flow.endSessionUrl(cookies.idToken(), cookies.refreshToken())
                .handle((url, unavailable) -> url == null ? "auth/signed-out" : url.toASCIIString());
        await(context, next, url -> Responses.json(context, Map.of("next", url)));
    }

    private void reject(RoutingContext context, String why) {
        failed.accept(context, new OidcException(OidcException.Kind.INVALID, why));
    }

    private <T> void await(RoutingContext context, CompletableFuture<T> step, Consumer<T> then) {
        Future.fromCompletionStage(step, context.vertx().getOrCreateContext()).onComplete(then::accept, failure -> {
            if (Responses.causeOf(failure) instanceof OidcException known) {
                failed.accept(context, known);
            } else {
                context.fail(failure);
            }
        });
    }

    static void redirect(RoutingContext context, String location) {
        context.response()
                .setStatusCode(FOUND)
                .putHeader(HttpHeaders.LOCATION, location)
                .end();
    }
}
