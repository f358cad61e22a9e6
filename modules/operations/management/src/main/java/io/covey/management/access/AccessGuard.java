package io.covey.management.access;

import static io.covey.management.access.Denials.FORBIDDEN;
import static io.covey.management.access.Denials.UNAUTHORIZED;
import static io.covey.management.access.Denials.UNAVAILABLE;

import io.covey.api.ClusterApi;
import io.covey.api.MessagesApi;
import io.covey.api.RestApi;
import io.covey.api.TokensApi;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.oidc.OidcException;
import io.covey.auth.oidc.OidcUser;
import io.covey.management.access.Denials.Reason;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.covey.observability.BrokerMetrics;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates and authorizes requests to the management port. Requests from the node's own host need no credentials
 * while the node has no authentication and no ACL. Cross-site requests are always denied. Only the management loop uses
 * this.
 */
public final class AccessGuard {
    /** The delay before responding to an invalid token, which slows down guessing. */
    static final long WRONG_TOKEN_MILLIS = 1_000;

    private static final int OK = 200;
    private static final int TOO_MANY = 429;

    private static final String USER = "covey.user";
    private static final String SENSITIVE_READ = "covey.sensitive-read";
    private static final String GRANT = "covey.grant";
    private static final String SIGNED_IN = "covey.signed-in";
    private static final String RECHECK = "covey.recheck";
    private static final long RECHECK_MILLIS = 1_000;
    private static final Grant ALL = Grant.of(ManagementRole.OPERATE);

    /** The requests that the publish role may send. */
    private static final Set<String> PUBLISHER_REQUESTS = Set.of(
            MessagesApi.PUBLISH.toString(),
            MessagesApi.PUBLISH_BATCH.toString(),
            MessagesApi.PUBLISH_AND_WAIT.toString(),
            ClusterApi.ME.toString());

    /** The requests other than reads that the roles read, monitor and support may send. */
    private static final Set<String> SIGN_IN_REQUESTS =
            Set.of(TokensApi.CREATE_LINK.toString(), "POST " + DashboardSessions.TOKEN_PATH);

    /** The static files. A browser loads them without the key of its cookie, and they are the same for everybody. */
    private static final Pattern STATIC_FILES = Pattern.compile("/|/(ui|manual)/.*");

    /** The error for a change that the support role must not make. */
    public static final String SUPPORT_LIMITS =
            "the support role can only disconnect and ban clients; this change requires the operate role";

    /** Loaded at its first use, because reflection over all routes would delay the start. */
    private static final class SupportRoutes {
        static final Pattern REQUESTS = Pattern.compile(RestApi.endpoints().stream()
                .filter(endpoint -> endpoint.documentation().allowsSupportRole())
                .map(endpoint -> endpoint.method() + " " + endpoint.pathPattern())
                .collect(Collectors.joining("|")));
    }

    private final ManagementAccess access;
    private final Denials denials;
    private final DashboardSessions sessions = new DashboardSessions();
    private final LoginRateLimiter failures = new LoginRateLimiter();

    public AccessGuard(ManagementAccess access, BrokerMetrics metrics) {
        this.access = access;
        this.denials = new Denials(access, metrics);
    }

    /**
     * Returns the authenticated user's name, or a description of the token. Returns null for an unauthenticated local
     * request.
     */
    public static @Nullable String user(RoutingContext context) {
        return context.get(USER);
    }

    /** Returns whether the authenticated caller has the operate role, which allows changes. */
    public static boolean mayOperate(RoutingContext context) {
        return grant(context).role() == ManagementRole.OPERATE;
    }

    /** Returns the rights of the authenticated caller. */
    public static Grant grant(RoutingContext context) {
        return context.get(GRANT, ALL);
    }

    /** Returns whether the caller has signed in through the dashboard. */
    public static boolean isSignedIn(RoutingContext context) {
        return context.get(SIGNED_IN, false);
    }

    /** Returns the caller of a request that has passed {@link #check}. */
    static Caller caller(RoutingContext context) {
        return new Caller(
                Objects.requireNonNullElse(user(context), "the local dashboard"),
                grant(context),
                context.get(RECHECK, () -> CompletableFuture.completedFuture(true)));
    }

    /** Ends a streaming response, with the reason, once the caller's credentials have expired or were revoked. */
    public static void endWithCredentials(RoutingContext context, Consumer<String> end) {
        Supplier<CompletableFuture<Boolean>> recheck = context.get(RECHECK);
        if (recheck == null || context.response().ended() || context.response().closed()) {
            return;
        }
        context.vertx()
                .setTimer(
                        RECHECK_MILLIS,
                        timer -> Future.fromCompletionStage(
                                        recheck.get(), context.vertx().getOrCreateContext())
                                .onComplete(checked -> {
                                    if (checked.succeeded() && checked.result()) {
                                        endWithCredentials(context, end);
                                    } else {
                                        end.accept("the credentials have expired or were revoked");
                                    }
                                }));
    }

    private Supplier<CompletableFuture<Boolean>> recheck(AuthorizationHeader given, Grant granted) {
        return () -> {
            CompletableFuture<Boolean> valid = new CompletableFuture<>();
            access.operators()
                    .authenticate(
                            given.user(),
                            given.secret(),
                            now -> valid.complete(now.isBusy() || granted.equals(now.grant())));
            return valid;
        };
    }

    /** Adds the routes by which a browser signs in and out without credentials. They must precede {@link #check}. */
    public void mountSignIn(Router router) {
        sessions.mountPublic(
                router,
                context -> denials.refuse(
                        context,
                        FORBIDDEN,
                        Reason.WRONG_CREDENTIALS,
                        "this sign-in link was used, has expired, or is for another node; run `covey dashboard` again"));
        if (access.allowsSignIn()) {
            new SignInRoutes(Objects.requireNonNull(access.oidc()), denials::refuse).mount(router);
        } else {
            router.get("/auth/signed-out").handler(context -> AccessDeniedPage.CREDENTIALS.send(context, OK, ""));
        }
    }

    /** Adds the routes that turn credentials into a dashboard session. They must follow {@link #check}. */
    public void mountSessions(Router router) {
        sessions.mountGuarded(router);
    }

    /** Rejects a read of sensitive data unless the caller has the operate role. */
    public static void requireOperator(RoutingContext context, String because) {
        if (!mayOperate(context)) {
            throw new ApiException(FORBIDDEN, because + ", so it requires the operate role");
        }
        context.put(SENSITIVE_READ, true);
    }

    /** Like {@link #requireOperator}, for data without payloads and secrets, which the support role may read too. */
    public static void requireSupport(RoutingContext context, String because) {
        if (!mayOperate(context) && grant(context).role() != ManagementRole.SUPPORT) {
            throw new ApiException(FORBIDDEN, because + ", so it requires the support or operate role");
        }
        context.put(SENSITIVE_READ, true);
    }

    /** Returns whether the request has passed {@link #requireOperator} or {@link #requireSupport}. */
    public static boolean isSensitiveRead(RoutingContext context) {
        return context.get(SENSITIVE_READ, false);
    }

    /** Logs the summaries of repeated denials. Call this every few seconds. */
    public void tick() {
        denials.tick();
    }

    public void checkMetrics(RoutingContext context) {
        if (access.metricsOpen()) {
            context.next();
        } else {
            check(context);
        }
    }

    public void check(RoutingContext context) {
        HttpServerRequest request = context.request();
        context.response().putHeader("cache-control", "no-store").putHeader("x-content-type-options", "nosniff");
        String authorization = request.getHeader(HttpHeaders.AUTHORIZATION);
        AuthorizationHeader given = authorization == null ? null : AuthorizationHeader.of(authorization);
        ProviderToken token = ProviderToken.of(request, given, access.oidc());
        boolean hasCookieOnly = authorization == null && (token == null || token.isSession());
        Caller session = hasCookieOnly ? sessions.session(request) : null;
        AuthorizationHeader ofCookie = hasCookieOnly ? DashboardSessions.token(request) : null;
        AuthorizationHeader credentials = ofCookie == null ? given : ofCookie;
        boolean local = LocalRequest.isFromThisHost(request);
        boolean hasLocalToken = local && isLocalToken(credentials);
        boolean verifies = (authorization != null || ofCookie != null) && access.hasCredentials();
        boolean hasCookie = session != null || (ofCookie != null && (verifies || hasLocalToken));
        Path tokenFile = access.operators().localTokenFile();
        context.put(SIGNED_IN, hasCookie || (token != null && token.isSession()));
        if (hasCookieOnly && !hasCookie && CsrfCheck.isFromDashboard(request)) {
            DashboardCookie.delete(request); // so that the browser gets the sign-in page
        }
        if (CsrfCheck.isCrossSite(request, access.hosts(), token != null || verifies || hasCookie)) {
            denials.refuse(
                    context,
                    FORBIDDEN,
                    Reason.FOREIGN_PAGE,
                    "cross-site requests are not allowed; for the dashboard behind a proxy,"
                            + " forward the Host header or add the proxy's name to management.allowed-hosts");
        } else if (isSignedIn(context) && !ApiRouter.isRead(request) && !CsrfCheck.isFromDashboard(request)) {
            denials.refuse(
                    context, FORBIDDEN, Reason.FOREIGN_PAGE, "only the dashboard may make changes with its session");
        } else if (hasLocalToken) {
            if (!access.localRestriction().isEmpty()) { // otherwise it is a local request like any other
                context.put(USER, "the local token");
            }
            context.next();
        } else if (local
                && tokenFile != null
                && request.headers().contains(TokensApi.FIND_TOKEN_HEADER)
                && (verifies || !access.localRestriction().isEmpty())) {
            Denials.sendTokenFile(context, tokenFile);
        } else if (hasCookieOnly
                && DashboardCookie.isPresent(request)
                && ApiRouter.isRead(request)
                && STATIC_FILES.matcher(context.normalizedPath()).matches()) {
            context.next();
        } else if (session != null) {
            resume(context, session);
        } else if (token != null && !hasCookie) {
            verify(context, token);
        } else if (verifies) {
            authenticate(context, credentials);
        } else {
            checkWithoutCredentials(context, local);
        }
    }

    private void checkWithoutCredentials(RoutingContext context, boolean local) {
        String restriction = access.localRestriction();
        if (access.oidc() != null) {
            requireSignIn(context);
        } else if (!local) {
            denials.requireCredentials(context);
        } else if (!restriction.isEmpty()) {
            denials.requireLocalCredentials(context, restriction);
        } else if (!LocalRequest.hasNameOfThisHost(context.request(), access.hosts())) {
            denials.refuse(
                    context,
                    FORBIDDEN,
                    Reason.HOST,
                    "without credentials, the host must be localhost, an IP address or a name in"
                            + " management.allowed-hosts");
        } else {
            Supplier<CompletableFuture<Boolean>> stillOpen = () ->
                    CompletableFuture.completedFuture(access.localRestriction().isEmpty());
            sessions.keepAccess(context, () -> !access.localRestriction().isEmpty());
            context.put(RECHECK, stillOpen).next();
        }
    }

    private boolean isLocalToken(@Nullable AuthorizationHeader given) {
        return given != null && given.user() == null && access.operators().isLocalToken(given.secret());
    }

    /** Passes the request of a session on, if the credentials that created its sign-in link are still valid. */
    private void resume(RoutingContext context, Caller session) {
        Future.fromCompletionStage(session.recheck().get(), context.vertx().getOrCreateContext())
                .onComplete(
                        valid -> {
                            if (valid) {
                                authorize(context.put(RECHECK, session.recheck()), session.user(), session.grant());
                            } else {
                                refuseWrong(context, "the credentials have expired or were revoked");
                            }
                        },
                        context::fail);
    }

    private void requireSignIn(RoutingContext context) {
        if (SignInRoutes.SIGNED_IN.equals(context.request().query())) {
            denials.refuse(
                    context,
                    UNAUTHORIZED,
                    Reason.NO_CREDENTIALS,
                    "the browser has not kept the session cookie; allow cookies, and check management.oidc.redirect-url");
        } else if (!redirectsToSignIn(context)) {
            denials.unauthorized(
                    context,
                    Reason.NO_CREDENTIALS,
                    "credentials are required; send a token of management.oidc.issuer, an API token or a user");
        }
    }

    /** Sends a browser that loads the dashboard to the provider, and returns whether it did. */
    private boolean redirectsToSignIn(RoutingContext context) {
        boolean redirects = access.allowsSignIn()
                && "/".equals(context.request().path())
                && AccessDeniedPage.isWanted(context.request())
                && !Denials.wantsPassword(context.request())
                && !SignInRoutes.SIGNED_IN.equals(context.request().query());
        if (redirects) {
            SignInRoutes.redirect(context, "auth/login");
        }
        return redirects;
    }

    private void verify(RoutingContext context, ProviderToken token) {
        CompletableFuture<OidcUser> verified =
                Objects.requireNonNull(access.oidc()).verify(token.text(), token.isSession());
        Supplier<CompletableFuture<Boolean>> unexpired =
                () -> verified.thenApply(user -> System.currentTimeMillis() < user.expiresAtMillis());
        context.put(RECHECK, unexpired);
        Future.fromCompletionStage(verified, context.vertx().getOrCreateContext())
                .onComplete(user -> authorize(context, user.name(), Grant.of(user.role())), failure -> {
                    if (!(Responses.causeOf(failure) instanceof OidcException known)) {
                        context.fail(failure);
                    } else if (!token.isSession() || !redirectsToSignIn(context)) {
                        denials.refuse(context, known);
                    }
                });
    }

    /** Passes an authenticated request on, if its role allows it. */
    private void authorize(RoutingContext context, String user, Grant grant) {
        context.put(USER, user).put(GRANT, grant);
        String request = context.request().method() + " " + context.normalizedPath();
        if (grant.role() == ManagementRole.MONITOR || grant.role() == ManagementRole.SUPPORT) {
            Responses.hidePayloads(context);
        }
        if (grant.role() == ManagementRole.PUBLISH && !PUBLISHER_REQUESTS.contains(request)) {
            denials.refuse(context, FORBIDDEN, Reason.ROLE, "this token can only publish");
        } else if (grant.role() == ManagementRole.PUBLISH
                || mayOperate(context)
                || ApiRouter.isRead(context.request())
                || SIGN_IN_REQUESTS.contains(request)
                || (grant.role() == ManagementRole.SUPPORT
                        && SupportRoutes.REQUESTS.matcher(request).matches())) {
            context.next();
        } else if (grant.role() == ManagementRole.SUPPORT) {
            denials.refuse(context, FORBIDDEN, Reason.ROLE, SUPPORT_LIMITS);
        } else {
            denials.refuse(
                    context,
                    FORBIDDEN,
                    Reason.ROLE,
                    "these credentials are read-only; add the user to management.operators, or use a token"
                            + " with the operate role, which `covey tokens create NAME --operate` creates"
                            + (access.oidc() == null ? "" : ", or see management.oidc.operate"));
        }
    }

    private void authenticate(RoutingContext context, @Nullable AuthorizationHeader given) {
        if (given == null) {
            refuseWrong(context, "the Authorization header must use the Basic or Bearer scheme");
            return;
        }
        String who = Denials.address(context.request()) + " " + given.user();
        long waitMillis = given.user() == null ? 0 : failures.waitMillis(who, nowMillis());
        if (waitMillis > 0) {
            long seconds = TimeUnit.MILLISECONDS.toSeconds(waitMillis) + 1;
            context.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
            denials.refuse(
                    context,
                    TOO_MANY,
                    Reason.WAITS,
                    "too many wrong passwords for this user; try again in " + seconds + " s");
            return;
        }
        Context own = context.vertx().getOrCreateContext();
        access.operators()
                .authenticate(
                        given.user(),
                        given.secret(),
                        answer -> own.runOnContext(back -> authenticated(context, given, who, answer)));
    }

    private void authenticated(
            RoutingContext context, AuthorizationHeader given, String who, ManagementAuthenticator.Result answer) {
        if (answer.grant() != null) {
            failures.succeeded(who);
            String user = given.user() == null ? access.operators().describeToken(given.secret()) : given.user();
            authorize(context.put(RECHECK, recheck(given, answer.grant())), user, answer.grant());
        } else if (answer.isBusy()) {
            denials.refuse(
                    context,
                    UNAVAILABLE,
                    Reason.BUSY,
                    "too many password checks are in progress; try again in a second");
        } else if (given.user() == null) {
            context.vertx()
                    .setTimer(
                            WRONG_TOKEN_MILLIS,
                            late -> refuseWrong(context, access.operators().describeRejection(given.secret())));
        } else {
            failures.failed(who, nowMillis());
            refuseWrong(context, "wrong user name or password");
        }
    }

    private void refuseWrong(RoutingContext context, String why) {
        if (!context.response().closed()) {
            DashboardCookie.delete(context.request());
            denials.unauthorized(context, Reason.WRONG_CREDENTIALS, why);
        }
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
