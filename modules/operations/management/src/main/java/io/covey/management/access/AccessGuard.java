package io.covey.management.access;

import io.covey.api.ClusterApi;
import io.covey.api.MessagesApi;
import io.covey.auth.grant.Grant;
import io.covey.auth.grant.ManagementRole;
import io.covey.auth.oidc.OidcException;
import io.covey.auth.oidc.OidcUser;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Responses;
import io.covey.observability.BrokerMetrics;
import io.covey.observability.Metric;
import io.covey.observability.RefusalLog;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates and authorizes requests to the management port. Requests from the node's own host need no credentials
 * unless {@code management.trust-local} is false. Cross-site requests are always denied. Only the management loop uses this.
 */
public final class AccessGuard {
    /** The delay before responding to an invalid token, which slows down guessing. */
    static final long WRONG_TOKEN_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.management.AccessGuard");
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int TOO_MANY = 429;
    private static final int UNAVAILABLE = 503;

    private static final String USER = "covey.user";
    private static final String LOCAL_TRUST_WARNING = "covey.local-trust-warning";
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

    private final ManagementAccess access;
    private final BrokerMetrics metrics;
    private final LoginRateLimiter failures = new LoginRateLimiter();
    private final RefusalLog log = new RefusalLog(LOG::info, System.nanoTime(), Metric.MANAGEMENT_REFUSED.id());

    /** The reason why a request was denied. The lower-case names are metric label values. */
    private enum DenialReason {
        NO_CREDENTIALS,
        WRONG_CREDENTIALS,
        ROLE,
        WAITS,
        BUSY,
        PROVIDER_UNAVAILABLE,
        FOREIGN_PAGE,
        HOST
    }

    public AccessGuard(ManagementAccess access, BrokerMetrics metrics) {
        this.access = access;
        this.metrics = metrics;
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

    /** Checks a caller's credentials again, and completes with whether they still give the same rights. */
    private interface Recheck {
        CompletableFuture<Boolean> isValid();
    }

    /** Ends a streaming response, with the reason, once the caller's credentials have expired or were revoked. */
    public static void endWithCredentials(RoutingContext context, Consumer<String> end) {
        Recheck recheck = context.get(RECHECK);
        if (recheck == null || context.response().ended() || context.response().closed()) {
            return;
        }
        context.vertx().setTimer(RECHECK_MILLIS, timer -> Future.fromCompletionStage(
                        recheck.isValid(), context.vertx().getOrCreateContext())
                .onComplete(checked -> {
                    if (checked.succeeded() && checked.result()) {
                        endWithCredentials(context, end);
                    } else {
                        end.accept("the credentials have expired or were revoked");
                    }
                }));
    }

    private Recheck recheck(AuthorizationHeader given, Grant granted) {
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

    /** Adds the routes by which a browser signs in, if that is configured. They must precede {@link #check}. */
    public void mountSignIn(Router router) {
        if (allowsSignIn()) {
            new SignInRoutes(Objects.requireNonNull(access.oidc()), this::refuse).mount(router);
        }
    }

    private boolean allowsSignIn() {
        return access.oidc() != null && access.oidc().settings().allowsSignIn();
    }

    /** Rejects a read of sensitive data unless the caller has the operate role. */
    public static void requireOperator(RoutingContext context, String because) {
        if (!mayOperate(context)) {
            throw new ApiException(FORBIDDEN, because + ", so it requires the operate role");
        }
        context.put(SENSITIVE_READ, true);
    }

    /** Returns whether the request has passed {@link #requireOperator}. */
    public static boolean isSensitiveRead(RoutingContext context) {
        return context.get(SENSITIVE_READ, false);
    }

    /** Returns whether the dashboard has to warn that {@code management.trust-local} is unset. */
    public static boolean needsLocalTrustWarning(RoutingContext context) {
        return context.get(LOCAL_TRUST_WARNING, false);
    }

    /** Logs the summaries of repeated denials. Call this every few seconds. */
    public void tick() {
        log.tick(System.nanoTime());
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
        boolean checksCredentials = token != null || (authorization != null && access.hasCredentials());
        boolean local = LocalRequest.isFromThisHost(request);
        context.put(LOCAL_TRUST_WARNING, access.needsLocalTrustWarning());
        if (CsrfCheck.isCrossSite(request, access.hosts(), checksCredentials)) {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.FOREIGN_PAGE,
                    "cross-site requests are not allowed; for the dashboard behind a proxy,"
                            + " forward the Host header or add the proxy's name to management.allowed-hosts");
        } else if (local && isLocalToken(given)) {
            context.put(USER, "the local token");
            context.next();
        } else if (token != null) {
            verify(context, token);
        } else if (checksCredentials) {
            authenticate(context, given);
        } else if (access.oidc() != null) {
            requireSignIn(context);
        } else if (!local) {
            requireCredentials(context);
        } else if (access.localTrust() == ManagementAccess.LocalTrust.UNTRUSTED) {
            requireLocalCredentials(context);
        } else if (!LocalRequest.hasNameOfThisHost(request, access.hosts())) {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.HOST,
                    "without credentials, the host must be localhost, an IP address or a name in"
                            + " management.allowed-hosts");
        } else {
            context.next();
        }
    }

    private boolean isLocalToken(@Nullable AuthorizationHeader given) {
        return given != null && given.user() == null && access.operators().isLocalToken(given.secret());
    }

    private void requireLocalCredentials(RoutingContext context) {
        boolean named = access.operators().hasCredentials();
        if (named) {
            challenge(context);
        }
        refuse(
                context,
                named ? UNAUTHORIZED : FORBIDDEN,
                DenialReason.NO_CREDENTIALS,
                "credentials are required, since management.trust-local is false; "
                        + (named ? "send a user or a token" : "set management.users-file or management.tokens-file")
                        + ", or run covey commands as the node's user and with its storage.directory");
    }

    private void requireCredentials(RoutingContext context) {
        if (access.operators().hasCredentials()) {
            challenge(context);
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.NO_CREDENTIALS,
                    "remote requests need a user name and password, or a token");
        } else {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.NO_CREDENTIALS,
                    "remote access is disabled; to enable it, set management.users-file or"
                            + " management.tokens-file");
        }
    }

    /** With a provider, a browser prompts for a password only if the user has asked for that. */
    private void challenge(RoutingContext context) {
        boolean isBasic = access.oidc() == null || (access.operators().hasCredentials() && wantsPassword(context));
        context.response()
                .putHeader(
                        "www-authenticate",
                        isBasic ? "Basic realm=\"covey\", charset=\"UTF-8\"" : "Bearer realm=\"covey\"");
    }

    private static boolean wantsPassword(RoutingContext context) {
        return "login=password".equals(context.request().query());
    }

    private void requireSignIn(RoutingContext context) {
        if (SignInRoutes.SIGNED_IN.equals(context.request().query())) {
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.NO_CREDENTIALS,
                    "the browser has not kept the session cookie; allow cookies, and check management.oidc.redirect-url");
        } else if (!redirectsToSignIn(context)) {
            challenge(context);
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.NO_CREDENTIALS,
                    "credentials are required; send a token of management.oidc.issuer, an API token or a user");
        }
    }

    /** Sends a browser that loads the dashboard to the provider, and returns whether it did. */
    private boolean redirectsToSignIn(RoutingContext context) {
        boolean redirects = allowsSignIn()
                && "/".equals(context.request().path())
                && AccessDeniedPage.isWanted(context.request())
                && !wantsPassword(context)
                && !SignInRoutes.SIGNED_IN.equals(context.request().query());
        if (redirects) {
            SignInRoutes.redirect(context, "auth/login");
        }
        return redirects;
    }

    private void verify(RoutingContext context, ProviderToken token) {
        if (token.isSession()
                && !ApiRouter.isRead(context.request())
                && !CsrfCheck.isFromDashboard(context.request())) {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.FOREIGN_PAGE,
                    "only the dashboard may make changes with its session");
            return;
        }
        CompletableFuture<OidcUser> verified =
                Objects.requireNonNull(access.oidc()).verify(token.text(), token.isSession());
        Recheck unexpired = () -> verified.thenApply(user -> System.currentTimeMillis() < user.expiresAtMillis());
        context.put(RECHECK, unexpired);
        Future.fromCompletionStage(verified, context.vertx().getOrCreateContext())
                .onComplete(
                        user -> authorize(
                                context.put(SIGNED_IN, token.isSession()), user.name(), Grant.of(user.role())),
                        failure -> {
                            if (!(Responses.causeOf(failure) instanceof OidcException known)) {
                                context.fail(failure);
                            } else if (!token.isSession() || !redirectsToSignIn(context)) {
                                refuse(context, known);
                            }
                        });
    }

    private void refuse(RoutingContext context, OidcException failure) {
        String why = String.valueOf(failure.getMessage());
        switch (failure.kind()) {
            case INVALID -> refuseWrong(context, why);
            case NO_ROLE -> refuse(context, FORBIDDEN, DenialReason.ROLE, why);
            case UNAVAILABLE -> refuse(context, UNAVAILABLE, DenialReason.PROVIDER_UNAVAILABLE, why);
        }
    }

    /** Passes an authenticated request on, if its role allows it. */
    private void authorize(RoutingContext context, String user, Grant grant) {
        context.put(USER, user).put(GRANT, grant);
        String request = context.request().method() + " " + context.normalizedPath();
        if (grant.role() == ManagementRole.MONITOR) {
            Responses.hidePayloads(context);
        }
        if (grant.role() == ManagementRole.PUBLISH && !PUBLISHER_REQUESTS.contains(request)) {
            refuse(context, FORBIDDEN, DenialReason.ROLE, "this token can only publish");
        } else if (grant.role() == ManagementRole.PUBLISH
                || mayOperate(context)
                || ApiRouter.isRead(context.request())) {
            context.next();
        } else {
            refuse(
                    context,
                    FORBIDDEN,
                    DenialReason.ROLE,
                    "these credentials are read-only; add the user to management.operators, or use a token"
                            + " with the operate role in management.tokens-file"
                            + (access.oidc() == null ? "" : " or management.oidc.operate"));
        }
    }

    private void authenticate(RoutingContext context, @Nullable AuthorizationHeader given) {
        if (given == null) {
            challenge(context);
            refuse(
                    context,
                    UNAUTHORIZED,
                    DenialReason.WRONG_CREDENTIALS,
                    "the Authorization header must use the Basic or Bearer scheme");
            return;
        }
        String who = address(context.request()) + " " + given.user();
        long waitMillis = given.user() == null ? 0 : failures.waitMillis(who, nowMillis());
        if (waitMillis > 0) {
            long seconds = TimeUnit.MILLISECONDS.toSeconds(waitMillis) + 1;
            context.response().putHeader(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
            refuse(
                    context,
                    TOO_MANY,
                    DenialReason.WAITS,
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
            refuse(
                    context,
                    UNAVAILABLE,
                    DenialReason.BUSY,
                    "too many password checks are in progress; try again in a second");
        } else if (given.user() == null) {
            context.vertx().setTimer(WRONG_TOKEN_MILLIS, late -> refuseWrong(context, "wrong token"));
        } else {
            failures.failed(who, nowMillis());
            refuseWrong(context, "wrong user name or password");
        }
    }

    private void refuseWrong(RoutingContext context, String why) {
        if (!context.response().closed()) {
            challenge(context);
            refuse(context, UNAUTHORIZED, DenialReason.WRONG_CREDENTIALS, why);
        }
    }

    private void refuse(RoutingContext context, int status, DenialReason reason, String why) {
        metrics.meters()
                .counter(Metric.MANAGEMENT_REFUSED, reason.name().toLowerCase(Locale.ROOT))
                .increment();
        String address = address(context.request());
        log.log(
                address + " " + reason,
                "denied a management request; reason=" + reason.name().toLowerCase(Locale.ROOT),
                "denied a management request; address=" + address + " reason="
                        + reason.name().toLowerCase(Locale.ROOT) + ": " + why,
                System.nanoTime());
        if (AccessDeniedPage.isWanted(context.request())) {
            if (access.oidc() == null || reason == DenialReason.FOREIGN_PAGE) {
                page(status, reason).send(context, status, "");
            } else {
                (allowsSignIn() ? AccessDeniedPage.SIGN_IN_FAILED : AccessDeniedPage.TOKEN).send(context, status, why);
            }
        } else {
            Responses.error(context, status, why);
        }
    }

    private AccessDeniedPage page(int status, DenialReason reason) {
        return switch (reason) {
            case NO_CREDENTIALS ->
                status == UNAUTHORIZED
                        ? AccessDeniedPage.CREDENTIALS
                        : access.localTrust() == ManagementAccess.LocalTrust.UNTRUSTED
                                ? AccessDeniedPage.NO_USERS
                                : AccessDeniedPage.CLOSED;
            case WRONG_CREDENTIALS, ROLE -> AccessDeniedPage.CREDENTIALS;
            case WAITS, BUSY, PROVIDER_UNAVAILABLE -> AccessDeniedPage.LATER;
            case FOREIGN_PAGE -> AccessDeniedPage.FOREIGN;
            case HOST -> AccessDeniedPage.NAME;
        };
    }

    private static String address(HttpServerRequest request) {
        return request.remoteAddress() == null
                ? ""
                : String.valueOf(request.remoteAddress().hostAddress());
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
